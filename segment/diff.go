package segment

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// Divergence is the first difference between two logs.
type Divergence struct {
	Offset    int64     // of the batch that differs
	Files     [2]string // paths
	Positions [2]int64  // in Files, of the first byte that differs
	Epochs    [2]int32  // of the batches; -1 for none
	Text      string
}

// Diff compares two logs, such as the segments of two replicas.
type Diff struct {
	Nester tape.Nester // indexes batches, to find the field of a byte

	Batches int64  // number of equal batches
	Last    int64  // last offset of those; -1 for none
	Note    string // which offsets were skipped, if any

	walkers [2]*record.Walker // nil until they are needed
}

// Logs compares two logs, each of which consists of segments in order. It returns
// nil if they are equal. Offsets at the beginning that only one log has are
// skipped, and so are the delete horizons that compaction sets.
func (d *Diff) Logs(a, b []*File) (*Divergence, error) {
	d.Last = -1
	x, y := &side{rest: a}, &side{rest: b}
	x.next()
	y.next()
	d.align(x, y)
	for x.step == AtBatch && y.step == AtBatch {
		if !bytes.Equal(x.Batch.Bytes, y.Batch.Bytes) || x.Batch.Bytes == nil {
			if diverged := d.batches(&x.Batch, &y.Batch); diverged != nil {
				diverged.Files = [2]string{x.file, y.file}
				return diverged, nil
			}
		}
		d.Batches++
		d.Last = x.Batch.LastOffset
		x.next()
		y.next()
	}
	if err := errors.Join(x.err, y.err); err != nil {
		return nil, err
	}
	return d.ends(x, y), nil
}

// side is one of the two logs.
type side struct {
	*Reader
	rest []*File // segments after the current one
	file string
	step Step
	err  error
}

func (s *side) next() {
	if s.step = AtEnd; s.Reader != nil {
		s.step = s.Reader.Next()
	}
	for s.step == AtEnd && s.err == nil && len(s.rest) > 0 {
		s.Reader, s.file = NewReader(s.rest[0], s.rest[0].Size), s.rest[0].Path
		s.rest = s.rest[1:]
		s.step = s.Reader.Next()
		s.err = s.Reader.Err()
	}
}

// align skips the batches of one log that end before the first one of the other.
func (d *Diff) align(x, y *side) {
	if x.step != AtBatch || y.step != AtBatch || x.Batch.FirstOffset() == y.Batch.FirstOffset() {
		return
	}
	first, late, other := x, &y.Batch, "the first log"
	if x.Batch.FirstOffset() > y.Batch.FirstOffset() {
		first, late, other = y, &x.Batch, "the second log"
	}
	from, start := first.Batch.FirstOffset(), late.FirstOffset()
	for first.step == AtBatch && first.Batch.LastOffset < start {
		first.next()
	}
	if first.step != AtBatch {
		return
	}
	d.Note = fmt.Sprintf("%s begins at offset %d; the comparison begins at offset %d, like the other log", other, from, start)
}

// batches returns the first difference between two batches, or nil.
func (d *Diff) batches(a, b *record.Batch) *Divergence {
	v := &Divergence{Offset: a.FirstOffset(), Positions: [2]int64{a.Position, b.Position}, Epochs: [2]int32{a.LeaderEpoch, b.LeaderEpoch}}
	switch {
	case a.FirstOffset() != b.FirstOffset():
		v.Offset = min(a.FirstOffset(), b.FirstOffset())
		v.Text = fmt.Sprintf("offsets: the first log continues with offset %d, the second with %d", a.FirstOffset(), b.FirstOffset())
	case a.LeaderEpoch != b.LeaderEpoch:
		v.Text = fmt.Sprintf("epochs: the batch has leader epoch %d in the first log, %d in the second", a.LeaderEpoch, b.LeaderEpoch)
	case a.LastOffset != b.LastOffset:
		v.Text = fmt.Sprintf("offsets: the batch ends with offset %d in the first log, with %d in the second", a.LastOffset, b.LastOffset)
	case a.Bytes == nil || b.Bytes == nil:
		if a.Size == b.Size && a.CRC == b.CRC && a.Computed == b.Computed {
			return nil
		}
		v.Text = "bytes: the batches differ; they are too large to find out where"
	case max(a.DeleteHorizon, b.DeleteHorizon) >= 0 && d.differOnlyInHorizon(a, b):
		return nil
	default:
		at := firstDifference(a.Bytes, b.Bytes)
		const afterCRC = 21
		if a.Magic == 2 && b.Magic == 2 && a.CRC == a.Computed && b.CRC == b.Computed && at < afterCRC { // they follow from the rest
			at = afterCRC + firstDifference(a.Bytes[afterCRC:], b.Bytes[afterCRC:])
		}
		v.Positions[0] += int64(at)
		v.Positions[1] += int64(at)
		v.Text = "bytes: " + d.bytes(a.Bytes, b.Bytes, at)
	}
	return v
}

// differOnlyInHorizon reports whether two intact batches have the same contents. The cleaner of each replica writes its own time
// into a batch with a tombstone or a marker, and the timestamps of the records are relative to that.
func (d *Diff) differOnlyInHorizon(a, b *record.Batch) bool {
	type header struct {
		producer               int64
		epoch                  int16
		sequence               int32
		transactional, control bool
	}
	headerOf := func(b *record.Batch) header {
		return header{b.ProducerID, b.ProducerEpoch, b.BaseSequence, b.Transactional, b.Control}
	}
	if a.CRC != a.Computed || b.CRC != b.Computed || headerOf(a) != headerOf(b) {
		return false
	}
	if d.walkers[0] == nil {
		d.walkers = [2]*record.Walker{record.NewWalker(&record.NewLayouts().Codecs), record.NewWalker(&record.NewLayouts().Codecs)}
	}
	x, y := d.walkers[0], d.walkers[1]
	x.Start(a)
	y.Start(b)
	for x.Next() {
		if !y.Next() || !isSameRecord(x.Record, y.Record) {
			return false
		}
	}
	return !y.Next() && x.Err() == nil && y.Err() == nil
}

func isSameRecord(a, b record.Record) bool {
	isSame := func(a, b []byte) bool { return bytes.Equal(a, b) && (a == nil) == (b == nil) }
	if a.Offset != b.Offset || a.Timestamp != b.Timestamp || !isSame(a.Key, b.Key) || !isSame(a.Value, b.Value) || a.Headers.Count != b.Headers.Count {
		return false
	}
	for name, text, ok := a.Headers.Next(); ok; name, text, ok = a.Headers.Next() {
		if otherName, otherText, _ := b.Headers.Next(); !isSame(name, otherName) || !isSame(text, otherText) {
			return false
		}
	}
	return true
}

func firstDifference(a, b []byte) int {
	n := min(len(a), len(b))
	for i := range n {
		if a[i] != b[i] {
			return i
		}
	}
	return n
}

// bytes describes the first byte that differs and its field.
func (d *Diff) bytes(a, b []byte, at int) string {
	found := func(b []byte) string {
		if at >= len(b) {
			return "the end of the batch"
		}
		return fmt.Sprintf("0x%02x", b[at])
	}
	text := fmt.Sprintf("%s in the first log, %s in the second", found(a), found(b))
	if at < len(a) {
		if path := d.field(a, at); path != "" {
			text += ", in " + path
		}
	}
	return text
}

// field returns the path of the field that contains a byte of a batch.
func (d *Diff) field(batch []byte, at int) string {
	if d.Nester == nil {
		return ""
	}
	var t tape.Tape
	t.Read(batch, d.Nester, func(b tape.Builder) { b.Nest(tape.RecordsField) })
	return t.PathAt(at)
}

// ends compares two logs that are equal up to the end of one, or up to damage.
func (d *Diff) ends(x, y *side) *Divergence {
	if x.step == AtEnd && y.step == AtEnd {
		return nil
	}
	v := &Divergence{Offset: d.Last + 1, Files: [2]string{x.file, y.file}, Positions: [2]int64{x.position(), y.position()}, Epochs: [2]int32{x.epoch(), y.epoch()}}
	v.Text = fmt.Sprintf("the first log %s, the second %s", x.state(), y.state())
	return v
}

func (s *side) position() int64 {
	switch s.step {
	case AtBatch:
		return s.Batch.Position
	case AtGap:
		return s.Gap.From
	}
	if s.Reader == nil {
		return 0
	}
	return s.Position()
}

func (s *side) epoch() int32 {
	if s.step == AtBatch {
		return s.Batch.LeaderEpoch
	}
	return -1
}

func (s *side) state() string {
	switch s.step {
	case AtBatch:
		return fmt.Sprintf("continues with offset %d", s.Batch.FirstOffset())
	case AtGap:
		return fmt.Sprintf("has a gap of %s (%s)", bytesOf(s.Gap.Bytes()), s.Gap.Text)
	}
	return "ends"
}
