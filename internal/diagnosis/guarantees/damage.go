package guarantees

import (
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Damage is a number of records with the same fate. It is zero if there are none.
type Damage struct {
	model.Evidence // the exchanges that show it
	Records        int64
	Offsets        Ranges        // the first ones; none for records without an offset
	Unlisted       int64         // records with an offset that Offsets has no room for
	Client         *model.Client // the last one that wrote or read them; nil if unknown
	Other          *model.Client // another one that did; nil if there is none

	spells spells
}

// maxExamples is the number of ranges in a Damage. It is high, because the trails of records look up their offsets.
const maxExamples = 4096

// add adds the records at some offsets. The client may be nil.
func (d *Damage) add(offsets Ranges, client *model.Client, s model.Seen) {
	d.addSince(s.At.UnixNano(), offsets, client, s)
}

// addSince is add for records whose trouble began at another time than that of the evidence, in nanoseconds.
func (d *Damage) addSince(began int64, offsets Ranges, client *model.Client, s model.Seen) {
	for _, r := range offsets {
		if len(d.Offsets) < maxExamples {
			d.Offsets.add(r)
		} else {
			d.Unlisted += r.Len()
		}
	}
	d.countIn(&spells{last: Spell{Records: offsets.Len(), from: began, to: began}}, offsets.Len(), client, s)
}

// remove takes back the records at some offsets.
func (d *Damage) remove(offsets Ranges) {
	d.Records, d.Offsets = d.Records-d.Offsets.both(offsets).Len(), d.Offsets.without(offsets)
}

// count adds records without offsets.
func (d *Damage) count(records int64, client *model.Client, s model.Seen) {
	at := s.At.UnixNano()
	d.countIn(&spells{last: Spell{Records: records, from: at, to: at}}, records, client, s)
}

// countIn is count for the records of some spells.
func (d *Damage) countIn(began *spells, records int64, client *model.Client, s model.Seen) {
	if records == 0 {
		return
	}
	d.spells.joinAt(began, s.Exchange)
	d.Records += records
	d.Add(s, 1)
	d.involve(client)
}

// involve adds a client, which may be nil.
func (d *Damage) involve(c *model.Client) {
	if c != nil && c != d.Client {
		d.Client, d.Other = c, d.Client
	}
}

// Join adds other damage.
func (d *Damage) Join(o *Damage) {
	for _, r := range o.Offsets {
		d.Offsets.add(r)
	}
	d.Merge(&o.Evidence)
	d.spells.join(&o.spells)
	d.Unlisted += o.Unlisted
	d.Records += o.Records
	d.involve(o.Other)
	d.involve(o.Client)
}

// clone returns a Damage that can be added to without changing the original.
func (d Damage) clone() Damage {
	d.Offsets = append(Ranges(nil), d.Offsets...)
	return d
}

// Totals are the records that have reached each stage.
type Totals struct {
	Acknowledged int64
	Unconfirmed  int64 // sent with acks=0
	Aborted      int64 // acknowledged, in transactions that were aborted
	Delivered    int64 // once for each group or single consumer
	Again        int64 // delivered to the same one before
	Committed    int64 // offsets by which members have moved their groups forward
	// Indistinct are records without sequence numbers whose writes have failed, and whose contents recur. Their fate is unknown.
	Indistinct int64
}
