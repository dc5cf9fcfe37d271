package exam

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/interop/apps"
)

// Position is the place of a record in the topic.
type Position struct {
	Partition int32
	Offset    int64
}

// Entry is what happened to a record.
type Entry struct {
	Partition                    int32
	Sent, Acknowledged, Received []time.Time `json:",omitempty"` // by the applications, without the retries of libraries
	Aborted                      time.Time   `json:",omitzero"`
	Failed                       bool        `json:",omitzero"`  // its transaction ended with an error
	Forwarded                    bool        `json:",omitzero"`  // a consumer wrote it again, with a new timestamp
	Offsets                      []int64     `json:",omitempty"` // in the log, at the end or before it was deleted
	ReceivedAt                   []int64     `json:",omitempty"` // its different offsets in the deliveries
	Deleted                      bool        `json:",omitzero"`
}

// lostCopies returns the number of its copies that the group has received and that the log no longer has, apart from its only one.
func (e Entry) lostCopies() int {
	gone := slices.DeleteFunc(slices.Clone(e.ReceivedAt), func(offset int64) bool { return slices.Contains(e.Offsets, offset) })
	if len(e.Offsets) == 0 {
		return max(len(gone)-1, 0)
	}
	return len(gone)
}

// Journal is what the applications have written down.
type Journal struct {
	Records   []Entry         // by their numbers
	Committed map[int32]int64 // the last offset of each partition
	LastError string          `json:",omitzero"`
}

// journal is a Journal that is safe for concurrent use.
type journal struct {
	mu sync.Mutex
	Journal
}

func (j *journal) lock() (unlock func()) {
	j.mu.Lock()
	return j.mu.Unlock
}

// next returns the number of the next record.
func (j *journal) next() int {
	defer j.lock()()
	return len(j.Records)
}

func (j *journal) add(partition int32) {
	defer j.lock()()
	j.Records = append(j.Records, Entry{Partition: partition})
}

// update changes the entries of those records that have a number.
func (j *journal) update(records []apps.Record, change func(*Entry)) {
	defer j.lock()()
	for _, r := range records {
		if id := idOf(r.Value); id >= 0 {
			change(&j.Records[id])
		}
	}
}

// receive adds a delivery of some records.
func (j *journal) receive(records []apps.Record) {
	for i, r := range records {
		j.update(records[i:i+1], func(e *Entry) {
			e.Received = append(e.Received, time.Now())
			if !slices.Contains(e.ReceivedAt, r.Offset) {
				e.ReceivedAt = append(e.ReceivedAt, r.Offset)
			}
		})
	}
}

func (j *journal) commit(positions []apps.Record) {
	defer j.lock()()
	if j.Committed == nil {
		j.Committed = map[int32]int64{}
	}
	for _, p := range positions {
		j.Committed[p.Partition] = p.Offset
	}
}

func (j *journal) note(err error) {
	defer j.lock()()
	j.LastError = err.Error()
}

func (j *journal) lastError() string {
	defer j.lock()()
	return j.LastError
}

// store adds the offsets of the records in a log.
func (j *journal) store(log map[int][]Position) { j.remove(log, func(Position) bool { return false }) }

// remove is like store, and marks the records that are about to be deleted.
func (j *journal) remove(log map[int][]Position, doomed func(Position) bool) {
	defer j.lock()()
	for id, all := range log {
		e := &j.Records[id]
		e.Offsets, e.Deleted = nil, e.Deleted || doomed(all[0])
		for _, p := range all {
			e.Offsets = append(e.Offsets, p.Offset)
		}
	}
}

// partitionsReadFrom returns the number of partitions from which the group has a record with a number or a later one.
func (j *journal) partitionsReadFrom(id int) int {
	defer j.lock()()
	read := map[int32]bool{}
	for _, e := range j.Records[id:] {
		if len(e.Received) > 0 {
			read[e.Partition] = true
		}
	}
	return len(read)
}

// isDrained reports whether the group has received the last record of each partition.
func (j *journal) isDrained() bool {
	defer j.lock()()
	waiting := map[int32]bool{}
	for _, e := range j.Records {
		waiting[e.Partition] = len(e.Received) == 0
	}
	return !slices.Contains(slices.Collect(maps.Values(waiting)), true)
}

func (j *journal) copy() Journal {
	defer j.lock()()
	return Journal{slices.Clone(j.Records), maps.Clone(j.Committed), j.LastError}
}
