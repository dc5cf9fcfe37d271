package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/tape"
)

// All is the Partition and the Count of a Query without a limit.
const All = -1

// Query is a part of some topics.
type Query struct {
	Topic     string // a name, or names and patterns with commas between them
	Partition int32
	Window    batch.Window
	// Ranges limits the query to some offsets of some partitions, unless it is empty.
	Ranges map[int32]batch.Range
	// Group limits the query to the records after the committed offsets of a group, unless it is "".
	Group string
	// Ends leaves out the records that have arrived since another Read; see Result.LogEnds. It may be nil.
	Ends    map[string]map[int32]int64
	FromEnd bool // only records that arrive later
	// Count limits the records that the sink selects, to the newest ones or else to the Oldest.
	Count      int
	Oldest     bool
	CountsEach bool  // partition for itself
	MaxBytes   int64 // of batches, after which the rest stays unread; 0 for no limit
	Committed  bool  // leave out what a consumer with read_committed does not get
	Follow     bool  // wait for new records until the context ends
	// Progress receives the number of offsets that were read, and of all. It may be nil.
	Progress func(done, total int64)
	// Following receives Result.Unstable when the waiting for new records begins. It may be nil.
	Following func([]Gap)
}

// Gap is a range of offsets in a partition that was not read. It is empty if even that is unknown.
type Gap struct {
	Topic     string
	Partition int32
	Offsets   batch.Range
	Err       error // nil if the partition has not failed
}

// Result is what a Read has covered.
type Result struct {
	Topics      []string
	Logs        []Gap // the offsets that each partition had at the start
	Done, Total int64 // offsets of the query
	// Queried is the number of offsets of the query without its Count. HasMore reports that Count has left out a
	// record, and Unsearched is the number of offsets that can have further ones.
	Queried, Unsearched int64
	HasMore             bool
	// Markers and Aborted count the offsets of control records, and of records that Committed has left out.
	Markers, Aborted int64
	Unstable         []Gap // what is behind an open transaction
	Removed          []Gap // by retention, before it was read
	Unread           []Gap // after an error or an interrupt
}

// LogEnds returns the ends of Logs, by topic and partition.
func (r *Result) LogEnds() map[string]map[int32]int64 {
	ends := map[string]map[int32]int64{}
	for _, g := range r.Logs {
		if ends[g.Topic] == nil {
			ends[g.Topic] = map[int32]int64{}
		}
		ends[g.Topic][g.Partition] = g.Offsets.To
	}
	return ends
}

// reader is one Read.
type reader struct {
	*Cluster
	Query
	Result
	selected         []*topic
	partitions       []*partition
	times            batch.Range
	commits          map[string]map[int32]Commit // of Group
	sink             batch.Sink
	fetched, offsets int64 // the bytes and the offsets of the batches so far
}

// Read passes a part of a topic to a sink. The result is valid also with an error.
func (c *Cluster) Read(ctx context.Context, q Query, sink batch.Sink) (Result, error) {
	all, err := c.open(ctx, q.Topic)
	if err != nil {
		return Result{}, err
	}
	r := &reader{Cluster: c, Query: q, selected: all, times: q.Window.Times, sink: sink}
	if q.Group != "" {
		if err := r.selectGroup(ctx); err != nil {
			return Result{}, err
		}
	}
	for _, t := range r.selected {
		if err := r.include(t); err != nil {
			return Result{}, err
		}
	}
	err = r.read(ctx)
	for _, p := range r.partitions {
		if p.err != nil || p.want.Len() > 0 {
			r.Unread = append(r.Unread, Gap{p.topic.name, p.index, p.want, p.err})
		}
	}
	return r.Result, err
}

// include adds the partitions of a topic that the query selects.
func (r *reader) include(t *topic) error {
	if err := t.check(append(slices.Sorted(maps.Keys(r.Ranges)), r.Partition)); err != nil {
		return err
	}
	some := t.partitions
	if r.Partition != All {
		some = some[r.Partition : r.Partition+1]
	}
	r.Result.Topics, r.partitions = append(r.Result.Topics, t.name), append(r.partitions, some...)
	return nil
}

// check returns an error if a topic lacks one of some partitions.
func (t *topic) check(indexes []int32) error {
	for _, index := range indexes {
		if index != All && t.partition(int64(index)) == nil {
			return fmt.Errorf("topic %q has no partition %d: it has %s, from 0", t.name, index, prose.Count(len(t.partitions), "partition"))
		}
	}
	return nil
}

func (r *reader) partitionAt(topic string, index int32) *partition {
	return r.topics[topic].partitions[index]
}

func (r *reader) read(ctx context.Context) error {
	if err := r.locate(ctx); err != nil {
		return err
	}
	ends := make([]int64, len(r.partitions))
	for i, p := range r.partitions {
		ends[i] = p.want.To
	}
	if r.Queried = r.Total; r.Count != All {
		if err := r.limit(ctx); errors.Is(err, context.Canceled) { // what was found is only some offsets, and quick to read
			return cmp.Or(r.deliver(context.WithoutCancel(ctx)), err)
		} else if err != nil {
			return err
		}
	}
	if err := r.deliver(ctx); err != nil || !r.Follow {
		return err
	}
	for i, p := range r.partitions {
		p.rest = batch.Range{From: max(ends[i], r.Window.Offsets.From), To: math.MaxInt64}
		if p.rest.From != p.log.To {
			p.endEpoch = -1
		}
		if p.rest.From > p.log.To && p.err == nil { // a broker refuses to fetch there
			p.awaited, p.rest.From = p.rest.From, p.log.To
			r.noteOnce("awaited", fmt.Sprintf("%s ends at offset %d; waiting for offset %d", p, p.log.To, p.awaited))
		}
	}
	return r.follow(ctx)
}

// locate sets the offsets that are wanted of each partition.
func (r *reader) locate(ctx context.Context) error {
	// In this order, a record that arrives between the requests does not look like a transaction.
	lookups := append(logLookups(), lookup{latest, committed, func(p *partition, entry tape.Value) { p.stable = min(offsetIn(entry), p.log.To) }})
	starts := map[*partition]int64{}
	if r.times.From > 0 {
		lookups = append(lookups, lookup{r.times.From, uncommitted, func(p *partition, entry tape.Value) { starts[p] = offsetIn(entry) }})
	}
	if err := r.listOffsets(ctx, r.partitions, lookups...); err != nil {
		return err
	}
	for _, p := range r.partitions {
		if p.err != nil {
			continue
		}
		r.Logs = append(r.Logs, p.gap(p.log))
		p.want = batch.Range{From: max(p.log.From, r.Window.Offsets.From, starts[p]), To: min(p.log.To, r.Window.Offsets.To)}
		if r.Group != "" {
			r.skipConsumed(p)
		}
		if end, ok := r.Ends[p.topic.name][p.index]; ok {
			p.want.To = min(p.want.To, end)
		}
		if only := r.Ranges[p.index]; len(r.Ranges) > 0 {
			p.want = batch.Range{From: max(p.want.From, only.From), To: min(p.want.To, only.To)}
			if only.To = min(only.To, p.log.From); only.Len() > 0 {
				r.remove(p, only)
			}
		}
		if r.FromEnd || starts[p] < 0 {
			p.want.From = p.want.To
		}
		if behind := (batch.Range{From: max(p.stable, p.want.From), To: p.want.To}); behind.Len() > 0 {
			r.Unstable = append(r.Unstable, p.gap(batch.Range{From: p.stable, To: p.log.To}))
		}
		if r.Committed && !r.FromEnd {
			p.want.To = min(p.want.To, p.stable)
		}
		r.Total += p.want.Len()
	}
	r.noteCommits()
	return nil
}

func (r *reader) isolation() int {
	if r.Committed {
		return committed
	}
	return uncommitted
}

// deliver passes the offsets that are wanted to the sink.
func (r *reader) deliver(ctx context.Context) error {
	r.Done, r.Total = 0, 0
	for _, p := range r.partitions {
		r.Total, p.rest = r.Total+p.want.Len(), batch.Range{From: p.want.From, To: min(p.want.To, p.stable)}
	}
	if err := r.pass(ctx, &scan{reader: r, isolation: committed, take: r.add}); err != nil {
		return err
	}
	for _, p := range r.partitions {
		if p.rest = p.want; p.want.Len() > 0 {
			p.rest.To = p.log.To
		}
	}
	if err := (&scan{reader: r, take: r.observe}).run(ctx, r.partitions); err != nil {
		return err
	}
	for _, p := range r.partitions {
		p.rest = p.want
	}
	return r.pass(ctx, &scan{reader: r, take: r.addUnstable})
}

// pass runs a scan, and removes what it has read from the offsets that are wanted.
func (r *reader) pass(ctx context.Context, s *scan) error {
	err := s.run(ctx, r.partitions)
	for _, p := range r.partitions {
		p.want.From = max(p.want.From, p.rest.From)
	}
	return err
}

// remove notes offsets that have left the log. Several scans can come across the same ones.
func (r *reader) remove(p *partition, offsets batch.Range) {
	for i := range r.Removed {
		if g := &r.Removed[i]; g.Topic == p.topic.name && g.Partition == p.index && offsets.From <= g.Offsets.To {
			g.Offsets = batch.Range{From: min(g.Offsets.From, offsets.From), To: max(g.Offsets.To, offsets.To)}
			return
		}
	}
	r.Removed = append(r.Removed, p.gap(offsets))
}

// visible returns the batches that can have records of the query, and counts the others.
func (r *reader) visible(all []batch.Batch) []batch.Batch {
	kept := all[:0]
	for _, b := range all {
		offsets := batch.Range{From: max(b.FirstOffset(), b.Window.Offsets.From), To: min(b.LastOffset+1, b.Window.Offsets.To)}.Len()
		switch r.Done += offsets; {
		case b.Control:
			r.Markers += offsets
		case b.Fate == batch.Aborted && r.Committed:
			r.Aborted += offsets
		default:
			kept = append(kept, b)
		}
	}
	if r.Progress != nil {
		r.Progress(min(r.Done, r.Total), r.Total)
	}
	return kept
}

func (r *reader) add(all []batch.Batch) error { return r.sink.Add(r.visible(all)) }

func (r *reader) observe(all []batch.Batch) error {
	for i := range all {
		r.partitionAt(all[i].Topic, all[i].Partition).fates.Observe(&all[i].Batch)
	}
	return nil
}

// addUnstable adds batches that were observed.
func (r *reader) addUnstable(all []batch.Batch) error {
	for i := range all {
		all[i].Fate = r.partitionAt(all[i].Topic, all[i].Partition).fates.Of(&all[i].Batch)
	}
	return r.add(all)
}

// lookAround is how often a reader that follows asks for new partitions.
const lookAround = 5 * time.Second

// follow passes new records to the sink. A partition that fails is tried for ever.
func (r *reader) follow(ctx context.Context) error {
	r.Patience, r.Progress = math.MaxInt64, nil
	s := &scan{reader: r, isolation: r.isolation(), follows: true, take: r.addNew}
	err := r.sink.Flush()
	if r.Following != nil {
		r.Following(r.Unstable)
	}
	for !slices.ContainsFunc(r.partitions, func(p *partition) bool { return p.err != nil }) {
		if s.until = time.Now().Add(lookAround); err == nil {
			err = s.run(ctx, r.partitions)
		}
		if err != nil {
			return err
		}
		_ = r.refresh(ctx, requested(r.Topic)) // the partitions have errors of their own
		r.includeNew()
	}
	return nil
}

// includeNew adds the topics and partitions that were created since the start.
func (r *reader) includeNew() {
	known := map[*topic]int{}
	for _, p := range r.partitions {
		known[p.topic]++
	}
	for _, name := range slices.Sorted(maps.Keys(r.topics)) {
		if t := r.topics[name]; r.Group == "" && t.code == "" && Selects(r.Topic, name) && !slices.Contains(r.selected, t) {
			r.selected, r.Result.Topics = append(r.selected, t), append(r.Result.Topics, name)
		}
	}
	for _, t := range r.selected {
		if t.code == unknown {
			r.noteOnce(t.name, "the topic does not exist any more")
		}
		if r.Partition != All {
			continue
		}
		for _, added := range t.partitions[known[t]:] {
			added.rest = batch.Range{To: math.MaxInt64}
			r.partitions, r.Logs = append(r.partitions, added), append(r.Logs, added.gap(batch.Range{}))
		}
	}
}

// addNew adds batches that have just arrived, so their transactions can still be open.
func (r *reader) addNew(all []batch.Batch) error {
	for i := range all {
		b, p := &all[i], r.partitionAt(all[i].Topic, all[i].Partition)
		if first, aborts := p.fates.Observe(&b.Batch); aborts && !r.Committed && first < b.Window.Offsets.From {
			r.Note(fmt.Sprintf("the transaction that was open in %s from offset %d on is aborted", p, first))
		}
		b.Window.Offsets.From = max(b.Window.Offsets.From, p.awaited)
	}
	add := r.addUnstable
	if r.Committed {
		add = r.add
	}
	if err := add(all); err != nil {
		return err
	}
	for _, p := range r.partitions {
		p.fates.Forget()
	}
	return r.sink.Flush()
}
