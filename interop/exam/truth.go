package exam

import (
	"fmt"
	"slices"
	"time"
)

// class is a kind of damage.
type class string

// The classes, which the documentation of the package defines.
const (
	lost       class = "lost"
	notStored  class = "not stored"
	skipped    class = "skipped"
	deleted    class = "deleted"
	duplicated class = "duplicated"
	aborted    class = "aborted"
)

// Count is a number of records: those that the capture shows, and all.
type Count struct{ Least, Most int64 }

// String returns the number, or the range.
func (c Count) String() string {
	if c.Least == c.Most {
		return fmt.Sprint(c.Most)
	}
	return fmt.Sprintf("%d to %d", c.Least, c.Most)
}

// Broker is a node as the clients see it.
type Broker struct {
	ID   int
	Addr string
}

// Sheet is the truth about a capture.
type Sheet struct {
	Case
	Topic, Group      string
	Brokers           []Broker // the leaders of the partitions, at first
	Watched           int      // the index of the broker in a capture at one broker
	Start, Onset, End time.Time
	Journal           Journal
}

// Truth returns the numbers of damaged records.
func (s *Sheet) Truth() map[class]Count {
	f, _ := findFault(s.Fault)
	counts := map[class]Count{}
	add := func(c class, all, shown int) {
		counts[c] = Count{counts[c].Least + int64(shown), counts[c].Most + int64(all)}
	}
	for id, e := range s.Journal.Records {
		written, read := s.shown(f, writer, e, e.Acknowledged), s.shown(f, reader, e, e.Received)
		if s.isPending(e) {
			add(notStored, 1, 0)
		}
		gone := e.lostCopies()
		add(lost, gone, min(gone, max(written, 1)-1))
		add(duplicated, gone, min(gone, max(read, 1)-1))
		switch copies := len(e.Offsets) - 1; {
		case len(e.Sent) == 0:
		case e.Failed: // a report can call it anything, because the application cannot know either
			add(notStored, 1, 0)
			add(lost, 1, 0)
		case copies < 0 && len(e.Acknowledged) > 0:
			add(lost, 1, min(written, 1))
		case copies < 0:
			add(notStored, 1, 0) // a library can reject a record without sending it
		case !e.Aborted.IsZero():
			add(aborted, min(len(e.Received), 1), min(read, s.shown(f, writer, e, []time.Time{e.Aborted})))
		case e.Forwarded:
			add(duplicated, copies, 0)
		case len(e.Received) > 0:
			add(duplicated, copies, min(copies, max(written, read, 1)-1))
		default:
			add(duplicated, copies, 0)
			c, passed, shown := s.missing(f, id)
			add(c, passed, shown)
		}
	}
	return counts
}

// isPending reports whether a record of the log was still on its way when the capture ended.
func (s *Sheet) isPending(e Entry) bool {
	if len(e.Offsets) == 0 || e.Sent[0].After(s.End) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(e.Acknowledged, e.Received), s.End.After)
}

// shown returns how many events of a record are in the capture. The events belong to the clients with a role.
func (s *Sheet) shown(f fault, role string, e Entry, events []time.Time) (n int) {
	elsewhere := s.Place == AtOneBroker && int(e.Partition) != s.Watched
	otherClient := s.Place == AtClient && f.role != "" && f.role != role
	if elsewhere || otherClient || len(e.Sent) == 0 || e.Sent[0].Before(s.Start) {
		return 0
	}
	for _, at := range events {
		if at.Before(s.End) {
			n++
		}
	}
	return n
}

// missing judges a record of the log that the group has not received. Its numbers are 0 or 1. The
// capture shows the gap if it has the deliveries before and after it.
func (s *Sheet) missing(f fault, id int) (c class, passed, shown int) {
	all, e := s.Journal.Records, s.Journal.Records[id]
	received := func(other Entry) bool { return other.Partition == e.Partition && len(other.Received) > 0 }
	inCapture := func(other Entry) bool { return received(other) && s.shown(f, reader, other, other.Received) > 0 }
	if c = skipped; e.Deleted {
		c = deleted
	}
	if e.Deleted || slices.ContainsFunc(all[id:], received) || s.Journal.Committed[e.Partition] > e.Offsets[0] {
		passed = 1
	}
	if slices.ContainsFunc(all[:id], inCapture) && slices.ContainsFunc(all[id:], inCapture) {
		shown = 1
	}
	return c, passed, shown
}

// slowestSend returns the longest time that the producer waited for an acknowledgment during the capture.
func (s *Sheet) slowestSend() (slowest time.Duration) {
	for _, e := range s.Journal.Records {
		if len(e.Acknowledged) > 0 && e.Acknowledged[0].After(s.Start) && e.Sent[0].Before(s.End) {
			slowest = max(slowest, e.Acknowledged[0].Sub(e.Sent[0]))
		}
	}
	return slowest
}
