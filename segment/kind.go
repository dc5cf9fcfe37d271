package segment

import (
	"path/filepath"
	"strconv"
	"strings"
)

// Kind is the kind of a file in a log directory.
type Kind string

// The kinds of files.
const (
	Log               Kind = "log"                // batches: a segment or a snapshot of metadata
	OffsetIndex       Kind = "offset index"       // .index: positions of offsets in the log
	TimeIndex         Kind = "time index"         // .timeindex: offsets by timestamp
	TxnIndex          Kind = "transaction index"  // .txnindex: aborted transactions
	ProducerSnapshot  Kind = "producer snapshot"  // .snapshot: state of producers
	EpochCheckpoint   Kind = "leader epochs"      // leader-epoch-checkpoint
	OffsetCheckpoint  Kind = "offset checkpoint"  // replication-offset-checkpoint and similar files
	MetaProperties    Kind = "meta.properties"    // node and cluster of the log directory
	PartitionMetadata Kind = "partition.metadata" // id of the topic
	QuorumState       Kind = "quorum state"       // epoch, leader and vote of a KRaft node
	CleanShutdown     Kind = "clean shutdown"     // .kafka_cleanshutdown
	Empty             Kind = "empty"              // no bytes, and an unknown name
	Other             Kind = "other"              // anything else
)

// epochFile is the name of the checkpoint of leader epochs.
const epochFile = "leader-epoch-checkpoint"

// Digits in names of files.
const (
	offsetDigits = 20 // of a base offset
	epochDigits  = 10 // of the epoch after it, in the name of a snapshot
	idLen        = 22 // of an id in Kafka's form
)

// Text reports whether files of the kind are text.
func (k Kind) Text() bool {
	switch k {
	case EpochCheckpoint, OffsetCheckpoint, MetaProperties, PartitionMetadata, QuorumState, CleanShutdown:
		return true
	}
	return false
}

// JSON reports whether files of the kind are text that consists of one JSON object.
func (k Kind) JSON() bool { return k == QuorumState || k == CleanShutdown }

// Index reports whether files of the kind are indexes of a segment.
func (k Kind) Index() bool { return k == OffsetIndex || k == TimeIndex || k == TxnIndex }

// Name is a parsed file name.
type Name struct {
	Kind   Kind   // "" if unknown
	Base   int64  // base offset of the segment, or end offset of a snapshot; -1 for none
	Stem   string // name without extensions, which all files of a segment share
	Ending string // deleted, cleaned, swap or part; "" for files in use
}

// ParseName parses the last element of a path. It ignores the extension of a compression. In
// tiered storage, the id of the copy follows the base offset.
func ParseName(path string) Name {
	base := withoutCompression(filepath.Base(path))
	n := Name{Base: -1}
	for {
		cut := strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(strings.TrimSuffix(base, ".deleted"), ".cleaned"), ".swap"), ".part")
		if cut == base || cut == "" {
			break
		}
		n.Ending, base = base[len(cut)+1:], cut
	}
	n.Kind = kindOfName(base)
	stem := base
	if i := strings.LastIndexByte(base, '.'); i > 0 {
		stem = base[:i]
	}
	n.Stem = stem
	digits, rest, more := strings.Cut(stem, "-")
	offset, err := strconv.ParseInt(digits, 10, 64)
	if err == nil && len(digits) == offsetDigits && offset >= 0 && (!more || len(rest) == epochDigits || len(rest) >= idLen) {
		n.Base = offset
	}
	return n
}

// Snapshot reports whether the name is that of a metadata snapshot.
func (n Name) Snapshot() bool { return n.Base >= 0 && len(n.Stem) == offsetDigits+1+epochDigits }

// Remote reports whether the name is that of a copy in tiered storage.
func (n Name) Remote() bool { return n.Base >= 0 && len(n.Stem) > offsetDigits+idLen }

func kindOfName(base string) Kind {
	switch base {
	case epochFile:
		return EpochCheckpoint
	case "replication-offset-checkpoint", "recovery-point-offset-checkpoint", "log-start-offset-checkpoint", "cleaner-offset-checkpoint":
		return OffsetCheckpoint
	case "meta.properties":
		return MetaProperties
	case "partition.metadata":
		return PartitionMetadata
	case "quorum-state":
		return QuorumState
	case ".kafka_cleanshutdown":
		return CleanShutdown
	}
	switch filepath.Ext(base) {
	case ".log", ".checkpoint":
		return Log
	case ".index":
		return OffsetIndex
	case ".timeindex":
		return TimeIndex
	case ".txnindex":
		return TxnIndex
	case ".snapshot":
		return ProducerSnapshot
	case ".leader_epoch_checkpoint": // in tiered storage
		return EpochCheckpoint
	}
	return ""
}

// Partition is the parsed name of a partition's directory.
type Partition struct {
	Topic  string
	Number int
	Ending string // delete, future or stray; "" for directories in use
}

// ParsePartition parses the name of a directory, such as orders-12 or
// orders-12.<id>-delete. It returns false if it is not that of a partition.
func ParsePartition(path string) (p Partition, ok bool) {
	name := filepath.Base(path)
	for _, ending := range []string{"delete", "future", "stray"} {
		cut, has := strings.CutSuffix(name, "-"+ending)
		dot := strings.LastIndexByte(cut, '.')
		if has && dot > 0 && len(cut)-dot > 32 { // a dot and 32 digits
			name, p.Ending = cut[:dot], ending
		}
	}
	dash := strings.LastIndexByte(name, '-')
	if dash <= 0 || dash > 249 { // the maximum length of a topic name
		return Partition{}, false
	}
	number, err := strconv.ParseUint(name[dash+1:], 10, 31)
	if err != nil {
		return Partition{}, false
	}
	p.Topic, p.Number = name[:dash], int(number)
	return p, true
}
