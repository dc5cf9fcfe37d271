package guarantees

import (
	"cmp"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// This file has the records whose keys and values come again with new timestamps.

// Loop is records that a client has written to their topic again after they were delivered.
type Loop struct {
	Damage
	Contents int64 // that have come back at least LeastHops times
	Foreign  int64 // the same for those whose first producer the traffic lacks
	Hops     int   // the highest number of times
	// Periodic reports that their first producer repeats contents too, so that these can recur by themselves.
	Periodic bool
	periodic *model.Client // that producer; nil if there are several
}

// repeats notes a producer that has written one of its own contents again.
func (o *Loop) repeats(known *content) {
	switch {
	case known.doubted:
	case !o.Periodic:
		o.Periodic, o.periodic = true, known.author
	case o.periodic != known.author:
		o.periodic = nil
	}
}

// MayRecur is Periodic without the client of the loop. In a late capture, that seems to be the author of the older records.
func (o *Loop) MayRecur() bool { return o.Periodic && o.periodic != o.Client }

// LeastHops is how often a record must come back to be in a loop, and not only retried.
const LeastHops = 5

// meets notes that a content is stored again. A consumer can show that before its producer gets the response.
func (o *Loop) meets(known *content, b *Batch) {
	known.returned = known.log.delivered.Has(known.offset)
	if b.Writer != nil && b.Writer == known.author && !known.foreign {
		o.repeats(known)
	}
}

// add adds the writer of a content that has returned.
func (o *Loop) add(known *content, b *Batch, x *exchange) {
	known.returned = false
	switch {
	case known.author == nil && !known.foreign:
	case b.Writer == known.author && !known.foreign:
		o.repeats(known)
	case b.Writer != cmp.Or(known.repeater, b.Writer):
		known.hops = 0 // many producers send the same
	default:
		known.repeater = b.Writer
		known.hops++
		o.count(1, b.Writer, x.end)
		o.Hops = max(o.Hops, int(known.hops))
		if known.hops == LeastHops && known.foreign {
			o.Foreign++
		} else if known.hops == LeastHops {
			o.Contents++
		}
	}
}

// Rewritten is records with the key and value of an earlier one in their log, but not its timestamp. Heartbeats and
// measurements recur too. They do so in no order, or without new contents between them.
type Rewritten struct {
	Damage
	// InOrder is the number of those whose original is the one after that of the last one.
	InOrder int64
	// Same is the number of those with the same original as the last one.
	Same int64
	// Copied is the number of those whose originals another client has written. Copier and Author are the last such pair.
	Copied         int64
	Copier, Author *model.Client
	// Anonymous is the number of those that a consumer has shown first.
	Anonymous int64
	// Relabeled is the number of those with other headers than their originals.
	Relabeled int64
	// Rounds is the number of times that they began again after new contents.
	Rounds int

	first, last       int64 // the number of different contents in the log, at the first and the last one
	serial            int32 // of the last original
	dated, identified int64 // see Events
}

func (w *Rewritten) add(known *content, l *Log, here Ranges, b *Batch, x *exchange) {
	contents := l.contents
	if w.Records == 0 {
		w.first = contents
	}
	if b.Writer != nil && known.author != nil && b.Writer != known.author {
		w.Copied, w.Copier, w.Author = w.Copied+1, b.Writer, known.author
	}
	if b.Writer == nil {
		w.Anonymous++
	}
	if known.serial == w.serial+1 && known.log == l {
		w.InOrder++
	}
	if known.serial == w.serial {
		w.Same++
	}
	if contents > w.last {
		w.Rounds++
	}
	w.last, w.serial = contents, known.serial
	w.Damage.add(here, b.Writer, x.end)
}

// compare adds how a copy is like its original.
func (w *Rewritten) compare(known *content, e summary) {
	switch {
	case known.headers != e.headers:
		w.Relabeled++
	case known.common: // each original counts once
	case known.isDated:
		w.dated++
	case e.repeatsID:
		w.identified++
	}
}

// Events returns the number of originals in Rewritten whose values have their time or an id of their own, so that they
// do not recur by chance.
func (l *Log) Events() int64 {
	if l.Topic.ids.areShared {
		return l.Rewritten.dated
	}
	return l.Rewritten.dated + l.Rewritten.identified
}

// Novel returns the number of different contents that the log has got since the first one came again, and of all.
func (l *Log) Novel() (since, all int64) { return l.contents - l.Rewritten.first, l.contents }

// HasOneWriter reports whether one connection has written all records of the log that the traffic has.
func (l *Log) HasOneWriter() bool {
	return l.writes.last.conn != nil && !l.writes.rivals && !l.writes.shared
}
