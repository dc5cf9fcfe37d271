package table

import (
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

// receiver has the methods of traffic.Rows.
type receiver interface {
	Selects(e *traffic.Event, repeats bool) bool
	Add(e *traffic.Event, run *row.Run) bool
}

// rows passes the exchanges of the current batch to a receiver, until it wants no more.
func (r *reader) rows(to receiver) error {
	x, s := r.exchanges.columns, &r.saved
	rows, err := r.weigh()
	r.filter.begin(x, rows)
	r.keys.begin(x, rows)
	r.viewExchanges()
	for i := 0; i < rows; {
		s.fill(x, i, r.exchanges.version)
		if err := r.join(i); err != nil {
			return err
		}
		s.complete()
		next, run := i+1, (*row.Run)(nil)
		if r.isCopy(i) {
			r.copied++
			r.filter.skip(i)
			i = next
			continue
		}
		selected := to.Selects(&s.Event, r.filter.repeats(i, &s.Row))
		if r.keys != nil && r.extend(i, rows, selected) {
			next, run = r.run.To, &r.run
		}
		if !to.Add(&s.Event, run) {
			return nil
		}
		i = next
	}
	return err
}

// weigh returns the number of rows in the current batch before the first one with an invalid weight.
// Sums of bytes would otherwise overflow without a sign.
func (r *reader) weigh() (rows int, err error) {
	x := r.exchanges.columns
	for i, weight := range x.weight[:r.exchanges.rows] {
		size := float64(x.sent[i]) + float64(x.received[i])
		if size < 1 {
			size = 1
		}
		if r.total += float64(weight) * size; weight < 1 || r.total > 1<<62 {
			return i, fmt.Errorf("%s: row %d: expected a positive weight, and less than 4 EB in all rows, found the weight %d", r.exchanges.name, r.row+int64(i)+1, weight)
		}
	}
	r.row += int64(r.exchanges.rows)
	return r.exchanges.rows, nil
}

func (r *reader) isCopy(i int) bool {
	return r.copies != nil && r.copies.has(&r.exchanges.columns.sightings, i)
}

// join adds the partitions of an exchange in the current batch to saved, and sets the first part of run,
// which is negative if they are in several batches.
func (r *reader) join(i int) error {
	x, p := r.exchanges.columns, &r.partitions
	counted := r.exchanges.version > 1
	r.run.Part = r.part
	for n := int64(0); !counted || n < x.partitions[i]; n++ {
		if r.part == p.rows && !p.last {
			if err := p.next(); err != nil {
				return err
			}
			r.part, r.run.Part = 0, -1
			r.viewPartitions()
		}
		switch ended := r.part == p.rows; {
		case !counted && (ended || !x.same(i, &p.columns.identities, r.part)):
			return nil
		case ended || counted && r.checks && !x.same(i, &p.columns.identities, r.part):
			return r.mismatch()
		}
		r.saved.addPart(p.columns, r.part)
		r.part++
	}
	return nil
}

// extend sets run to row i, which was joined, and the similar rows after it. It returns false if
// that row cannot be in a run. Rows that are not selected only have to be the same for the filter.
func (r *reader) extend(i, rows int, selected bool) bool {
	if r.run.Part < 0 || !r.fitsRun(i, r.run.Part, r.part, selected) {
		return false
	}
	counts := r.run.Parts
	r.run.From, counts[i] = i, int64(r.part-r.run.Part)
	for i++; i < rows && !(selected && r.keys.changed[i]) && r.filter.continues(i) && !r.isCopy(i); i++ {
		end, ok := r.partsEnd(i)
		if !ok || !r.fitsRun(i, r.part, end, selected) {
			break
		}
		counts[i], r.part = int64(end-r.part), end
	}
	r.run.To = i
	return true
}

// partsEnd returns the index after the last partition of row i, if that is in the current batch.
func (r *reader) partsEnd(i int) (end int, ok bool) {
	x, p := r.exchanges.columns, &r.partitions
	if r.exchanges.version > 1 {
		return r.part + int(x.partitions[i]), uint64(x.partitions[i]) <= uint64(p.rows-r.part)
	}
	for end = r.part; end < p.rows && x.same(i, &p.columns.identities, end); {
		end++
	}
	return end, end < p.rows || p.last
}

// fitsRun reports whether row i with a range of partitions meets the conditions of row.Run.
func (r *reader) fitsRun(i, from, to int, selected bool) bool {
	x, p := r.exchanges.columns, r.partitions.columns
	if x.error[i] != "" || x.failure[i] != "" || slices.ContainsFunc(p.error[from:to], func(name string) bool { return name != "" }) {
		return false
	}
	if !selected || !r.saved.hasParts {
		return true
	}
	if to-from > row.MaxRunParts || x.codec[i] != "" && x.codec[i] != record.None.String() && codecOf(x.codec[i]) == record.None {
		return false
	}
	for j := from; j < to; j++ {
		for k := from; k < j; k++ {
			if p.index[j] == p.index[k] && p.topic[j] == p.topic[k] {
				return false
			}
		}
	}
	return true
}

// viewExchanges sets the columns of run to those of the current batch.
func (r *reader) viewExchanges() {
	x, c := r.exchanges.columns, r.run.Columns
	c.Weight, c.At, c.Sent, c.Received, c.Missing, c.Service, c.Throttle = x.weight, x.time, x.sent, x.received, x.missing, x.latency, x.throttle
	c.Records, c.Batches, c.BatchBytes, c.API, c.Codec, c.Wait, c.Outcome = x.records, x.batches, x.recordBytes, x.api, x.codec, x.wait, x.outcome
}

// viewPartitions is like viewExchanges.
func (r *reader) viewPartitions() {
	p, c := r.partitions.columns, r.run.Columns
	c.Topic, c.Partition, c.PartRecords, c.PartBatches, c.PartBytes = p.topic, p.index, p.records, p.batches, p.recordBytes
}
