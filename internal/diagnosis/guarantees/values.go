package guarantees

import (
	"bytes"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/record"
)

// Variety is how the values of a topic differ from one record to the next, among those that were read.
type Variety struct {
	// Equal is the number of the last records with one value, and Different that of those before them without two equal ones in a row.
	Equal, Different int64
	// Since and Client are the time and the producer of the first equal record. The client is nil if it is unknown.
	Since  model.Seen
	Client *model.Client
	// HasKeys reports that the equal ones have different keys.
	HasKeys bool

	first summary
}

func (v *Variety) add(e summary, b *Batch, x *exchange) {
	switch {
	case e.deletes:
	case e.value == v.first.value:
		v.Equal++
		v.HasKeys = v.HasKeys || e.hash != v.first.hash
	case v.Equal > 1:
		*v = Variety{Equal: 1, Since: x.end, Client: b.Writer, first: e}
	default:
		*v = Variety{Equal: 1, Different: v.Different + v.Equal, Since: x.end, Client: b.Writer, first: e}
	}
}

// Keying is whether the values of a topic contain their keys, among those that were read.
type Keying struct {
	// Own is the number of records with their key in their value, before the first one without it.
	Own int64
	// Foreign are the records without it that have the value of a nearby one with it, and Others counts the rest.
	Foreign *Damage
	Others  int64

	recent []summary // since the first one without its key, and the one before that
}

const (
	// LeastKeyed is the number of records that make a habit.
	LeastKeyed = 50
	// nearby is the number of records among which a value is looked for.
	nearby = 64
)

func (k *Keying) add(e summary, b *Batch, x *exchange) {
	switch isUnbroken := k.Others+k.Foreign.Records == 0; {
	case e.deletes, !isUnbroken && k.Own < LeastKeyed:
		return
	case isUnbroken && e.hasKey:
		k.Own, k.recent = k.Own+1, append(k.recent[:0], e)
		return
	case !e.hasKey:
		k.Others++
	}
	k.recent = append(k.recent[max(len(k.recent)-nearby, 0):], e)
	if slices.ContainsFunc(k.recent, func(o summary) bool { return o.value == e.value && o.hasKey }) {
		before := len(k.recent)
		k.recent = slices.DeleteFunc(k.recent, func(o summary) bool { return o.value == e.value && !o.hasKey })
		n := int64(before - len(k.recent))
		if k.Foreign.Count == 0 { // topics share the empty one
			k.Foreign = &Damage{}
		}
		k.Foreign.count(n, b.Writer, x.end)
		k.Others -= n
	}
}

// ids tracks whether the random ids in the values of a topic identify events. The id of a device or a customer
// comes again with other values.
type ids struct {
	recent    []summary // the last nearby ones that differ
	areShared bool
}

// add reports whether a record repeats a nearby event.
func (d *ids) add(e summary) bool {
	if e.id == 0 || d.areShared {
		return false
	}
	i := slices.IndexFunc(d.recent, func(o summary) bool { return o.id == e.id })
	if i < 0 {
		d.recent = append(d.recent[max(len(d.recent)-nearby, 0):], e)
		return false
	}
	d.areShared = d.recent[i].hash != e.hash
	return !d.areShared
}

// idIn returns the first UUID in a value, with or without its dashes, or nil.
func idIn(value []byte) []byte {
	const digits = 32
	from, n := 0, 0
	for i, c := range value[:min(len(value), datedWithin)] {
		switch letter := c | ' '; {
		case '0' <= c && c <= '9', 'a' <= letter && letter <= 'f':
			n++
		case c != '-' || n == 0:
			from, n = i+1, 0
		}
		if n == digits {
			return value[from : i+1]
		}
	}
	return nil
}

// hasOwnKey reports whether a value contains a key that is too long to be there by chance.
func hasOwnKey(value, key []byte) bool {
	const shortest = 4
	return len(key) >= shortest && bytes.Contains(value[:min(len(value), datedWithin)], key)
}

// datedWithin is the number of bytes of a value in which its time and its key are looked for.
const datedWithin = 1024

// hasOwnTime reports whether a value has the second of its timestamp, or the one before, with a fraction. That is a number
// since 1970, or a time of day in any zone with full hours.
func hasOwnTime(value []byte, millis int64) bool {
	value = value[:min(len(value), datedWithin)]
	if millis <= 0 || len(value) < len("00:00:00.000") {
		return false
	}
	var buffer [20]byte
	for _, second := range [...]int64{millis / 1000, millis/1000 - 1} {
		if hasFraction(value, strconv.AppendInt(buffer[:0], second, 10)) {
			return true
		}
		if bytes.IndexByte(value, '.') >= 0 && hasFraction(value, time.Unix(second, 0).UTC().AppendFormat(buffer[:0], ":04:05")) {
			return true
		}
	}
	return false
}

// hasFraction reports whether milliseconds follow a second in a value. Those of a window are 000.
func hasFraction(value, second []byte) bool {
	const digits = 3
	_, rest, _ := bytes.Cut(value, second)
	rest = bytes.TrimPrefix(rest, []byte("."))
	if len(rest) < digits {
		return false
	}
	n, err := strconv.ParseUint(string(rest[:digits]), 10, 16)
	return err == nil && n > 0
}

// IsDated reports whether the value of a record contains the time at which it was made.
func IsDated(r *record.Record) bool { return hasOwnTime(r.Value, r.Timestamp) }
