package recordlist

import (
	"cmp"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// AddDumped writes a record of a dump if the filter selects it. The output JSON repeats the line of the dump unchanged, so that
// its checksum still reveals an edit.
func (s *Scan) AddDumped(d *content.Dumped) error {
	w := s.scanners[0]
	b := &batch.Batch{Topic: d.Topic, Partition: d.Partition, Fate: batch.Fate(d.Remark)}
	w.enter(b)
	r := &w.record
	r.Record = d.Record
	r.Timestamp = d.Timestamp
	r.Steps = []*Step{{Kind: Produced, At: d.Time}}
	if s.o.Output == JSON && s.o.Decoder.IsCurrent(d) {
		r.line = d.Line
	}
	w.count(d.Timestamp)
	s.Coverage.Add(&r.Record)
	w.take(b)
	err := cmp.Or(w.pass(), w.err)
	w.Tally = Tally{}
	w.hits = w.hits[:0]
	w.text = w.text[:0]
	return err
}
