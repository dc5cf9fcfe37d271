package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/tape"
)

// Directory is a log directory of a broker at one time.
type Directory struct {
	Seen
	Path  string
	Error string // the name of its error code; "" if it works
	// Total and Usable are the bytes of its volume, which others can share. They are 0 before Kafka 3.3.
	Total, Usable int64
	Size          int64 // of all Replicas
	Replicas      map[Place]Replica
	// IsCordoned reports that it takes no new replicas.
	IsCordoned bool
	// Before is an earlier state in which it worked, for trends. It is nil if there is none.
	Before *Directory
}

// Replica is the copy of a partition in a Directory.
type Replica struct {
	Size     int64 // in bytes
	IsFuture bool  // it will replace the copy in another directory of the broker
}

// Added returns the bytes by which replicas have grown since Before, which must not be nil. Replicas that have shrunk do not
// count, because the files of deleted segments stay for a while.
func (d *Directory) Added() (bytes int64) {
	for p, r := range d.Replicas {
		bytes += max(r.Size-d.Before.Replicas[p].Size, 0)
	}
	return bytes
}

// IsOffline reports whether the broker has stopped using the directory after an I/O error.
func (d *Directory) IsOffline() bool { return d.Error == "KAFKA_STORAGE_ERROR" }

// DirectoryOf returns the directory with the current copy of a partition, or nil. The node may be nil.
func (n *Node) DirectoryOf(p Place) *Directory {
	if n == nil {
		return nil
	}
	return lists.Find(n.Directories, func(d *Directory) bool {
		r, ok := d.Replicas[p]
		return ok && !r.IsFuture
	})
}

// SizeOf returns the bytes of a partition on its leader, and whether they are known.
func (c *Cluster) SizeOf(p *Partition) (int64, bool) {
	d := c.Node(p.Leader.V).DirectoryOf(p.Place)
	if d == nil {
		return 0, false
	}
	return d.Replicas[p.Place].Size, true
}

func (c *Cluster) describeLogDirs(x *exchange) {
	n := c.responder(x)
	if n == nil {
		return
	}
	earlier := lists.ByKey(n.Directories, func(d *Directory) string { return d.Path })
	n.Directories = nil
	for v := range x.response().Get("Results").Elements() {
		d := c.directory(x, v)
		if strings.Contains(d.Path, "://") { // an object store, which all brokers share
			continue
		}
		d.follow(earlier[d.Path])
		n.Directories = append(n.Directories, d)
	}
	slices.SortStableFunc(n.Directories, func(a, b *Directory) int { return cmp.Compare(a.Path, b.Path) })
}

func (c *Cluster) directory(x *exchange, v tape.Value) *Directory {
	d := &Directory{
		Seen: x.Seen, Path: validText(v.Get("LogDir")), Error: c.codec.Catalog.ErrorName(int16(v.Get("ErrorCode").Int())),
		Total: max(v.Get("TotalBytes").Int(), 0), Usable: max(v.Get("UsableBytes").Int(), 0),
		Replicas:   make(map[Place]Replica, v.Get("Topics").Len()),
		IsCordoned: v.Get("IsCordoned").Bool(),
	}
	for t := range v.Get("Topics").Elements() {
		topic := x.topicName(t)
		for p := range t.Get("Partitions").Elements() {
			r := Replica{max(p.Get("PartitionSize").Int(), 0), p.Get("IsFutureKey").Bool()}
			d.Replicas[places.Of(topic, int32(p.Get("PartitionIndex").Int()))] = r
			d.Size += r.Size
		}
	}
	return d
}

// A trend begins again at the last state when it is older than trendAge, unless that leaves less than leastTrend.
const trendAge, leastTrend = 10 * time.Minute, 10 * time.Second

// follow sets Before from the last state, which may be nil.
func (d *Directory) follow(last *Directory) {
	if last == nil {
		return
	}
	d.Before = last.Before
	isDue := d.Before == nil || last.At.Sub(d.Before.At) >= trendAge && d.At.Sub(last.At) >= leastTrend
	if isDue && last.Error == "" {
		d.Before, last.Before = last, nil
	}
}
