package guarantees

import (
	"slices"
	"time"

	"github.com/kscope/kscope/record"
)

// A record is prompt if it passes a stage within Prompt of its timestamp, and late if the stage takes LateAfter.
const (
	Prompt    = time.Second
	LateAfter = 3 * time.Second
)

// Late is records that have passed a stage late, although an earlier one was prompt. That shows that
// the client is no batch job, and that the timestamps are not copied from older records.
type Late struct {
	Damage
	Longest time.Duration // from a timestamp
	// InRequest is the part of Longest that the last request of a producer took.
	InRequest time.Duration
	// Upstream is the number of those that a consumer got soon after they became visible.
	Upstream int64
	// FromArrival reports that the times count from the arrival in the log, because the topic has event times.
	FromArrival bool
}

func (l *Late) add(offsets Range, made time.Time, x *exchange) {
	l.Damage.add(Ranges{offsets}, x.client, x.end)
	l.First = slices.MinFunc([]time.Time{l.First, made.In(x.At.Location())}, time.Time.Compare)
	if age := x.end.At.Sub(made); age > l.Longest {
		l.Longest, l.InRequest = age, min(x.end.At.Sub(x.At), age)
	}
}

// age adds a batch that the broker has acknowledged for a production.
func (l *Log) age(f *Production, b *Batch, x *exchange) {
	switch millis := x.end.At.UnixMilli() - b.first; {
	case max(millis, -millis) < Prompt.Milliseconds():
		f.WasPrompt = true
	case x.client.SetsEventTimes:
	case millis >= LateAfter.Milliseconds() && f.WasPrompt && b.first > f.First.UnixMilli():
		if l.LateRecords().Records == 0 {
			l.own().Late = Late{}
		}
		l.own().Late.add(b.Range, time.UnixMilli(b.first), x)
	}
}

// age adds a batch that the consumer gets for the first time.
func (r *Reading) age(h *record.Batch, got Range, x *exchange) {
	made, p := time.UnixMilli(h.MaxTimestamp), r.Log.Partition
	if p.HasEventTimes() {
		age, isKnown := p.Age(got.To-1, x.end.At)
		if !isKnown {
			return
		}
		made = x.end.At.Add(-age)
	}
	switch age := x.end.At.Sub(made); {
	case age.Abs() < Prompt:
		r.WasPrompt = true
	case age < LateAfter, !r.WasPrompt, !made.After(r.FirstReceived.At):
	case r.AwaitsCommits() && r.Log.aborted.Has(got.From): // its library drops them
	case r.Log.Duplicated.Offsets.Has(got.From): // a copy has the timestamp of its original
	case r.Log.isNew(got.From, x): // an earlier stage has taken the time
	default:
		if r.Late.FromArrival != p.HasEventTimes() {
			r.own().Late = Late{FromArrival: p.HasEventTimes()}
		}
		r.own().Late.add(got, made, x)
		if r.Log.visible.hid(got.From, x.end.At) {
			r.Late.Upstream += got.Len()
		}
	}
}

// LateRecords returns the records in Late, unless their timestamps have since turned out to be event times.
func (l *Log) LateRecords() Damage {
	if c := l.Late.Client; c != nil && c.SetsEventTimes {
		return Damage{}
	}
	return l.Late.Damage
}

// LateRecords returns the records in Late, unless their timestamps have since turned out to be event times.
func (r *Reading) LateRecords() Damage {
	if r.Log.Partition.HasEventTimes() && !r.Late.FromArrival {
		return Damage{}
	}
	return r.Late.Damage
}

// isNew reports whether the record at an offset was acknowledged less than LateAfter before an exchange, and late.
func (l *Log) isNew(offset int64, x *exchange) bool {
	age, _ := l.Partition.Age(offset, x.end.At)
	return age < LateAfter && l.Late.Offsets.Has(offset)
}

// WasPrompt reports whether the record at an offset is known to have been acknowledged promptly, before its replication.
func (l *Log) WasPrompt(offset int64) bool {
	_, b := l.Around(offset)
	return b != nil && b.acks == 1 && b.known/int64(time.Millisecond)-b.last < Prompt.Milliseconds()
}

// Waiting returns the records in the log that the consumer has neither got nor passed.
func (r *Reading) Waiting() Ranges {
	return r.Log.stored.Within(Range{r.Frontier(), beyond}).without(r.Log.aborted)
}

// Frontier returns the first offset that the consumer has neither got nor passed.
func (r *Reading) Frontier() int64 { return max(r.frontier, r.Position.V, r.Commits.Offset.V) }

// Reached returns the first offset that the consumer has neither got nor asked for.
func (r *Reading) Reached() int64 { return max(r.delivered.End(), r.Position.V) }

// IsConnected reports whether the connection of the last Fetch is still open.
func (r *Reading) IsConnected() bool { return r.stream != nil && !r.stream.conn.closed }

// Polled returns the time of the last Fetch on that connection, for any partition.
func (r *Reading) Polled() time.Time { return r.stream.conn.lastFetch }

// IsAttached reports whether the consumer has an open connection to the broker that has served it.
func (r *Reading) IsAttached() bool { return r.stream.isOpen() }

// IsRedirected reports whether the last response has sent the consumer to another broker.
func (r *Reading) IsRedirected() bool { return r.stream != nil && r.stream.left }

// DropsLast reports whether the last record that the consumer got is aborted, so that its library drops it.
func (r *Reading) DropsLast() bool { return r.AwaitsCommits() && r.Log.aborted.Has(r.lastRecord-1) }

// AwaitsCommits reports whether the consumer reads only committed records.
func (r *Reading) AwaitsCommits() bool { return !r.uncommitted }
