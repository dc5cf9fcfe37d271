package survey

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/source/journal"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	// earlierRecords are read before the beginning of a history that the user has asked for, in all partitions together. They have
	// the members and offsets that groups had then.
	earlierRecords = 100_000
	// leastEarlier records before the beginning are read in each partition of any history.
	leastEarlier = 2000
	// namedRecords are the newest records that are read for a named group whatever their age, because the group can be a
	// daily job.
	namedRecords = 20_000
	// easyRecords take a few megabytes. If the logs of the suspects have more, only their essential parts are read.
	easyRecords = 100_000

	usualOffsetBytes = 128     // more than a commit takes
	trialBytes       = 4 << 10 // the size of a trial read, which measures the bytes per offset of a log that may be too long
)

// stretch is the part of the log of a coordinator that is read.
type stretch struct {
	partition
	from, end int64 // the range of offsets that is left to read
	start     int64 // the log start offset
	budget    *budget
	reader    *journal.Reader
	why       *obstacle

	perOffset float64 // the bytes in the last piece; 0 before the first one
	bytes     int64   // the bytes that the reader has got
	isCut     bool    // the budget was too small for the older records
	isPartial bool    // the older records were not wanted
	needsRoom bool    // the log's next batch can be larger than a piece
	// pieces are the bytes that the reader has got, if a check will need them again. It is nil otherwise.
	pieces [][]byte
}

func (x *stretch) length() int64 { return max(x.end-x.from, 0) }

func (x *stretch) isOpen() bool { return x.why == nil && x.length() > 0 }

// need estimates the bytes that are left.
func (x *stretch) need() int64 {
	return int64(min(cmp.Or(x.perOffset, usualOffsetBytes)*float64(x.length()), 1<<50)) + 1
}

func (x *stretch) add(data []byte) {
	for b := range batchesIn(data) {
		if b.BaseOffset < x.end {
			x.reader.Add(b)
		}
	}
	x.bytes += int64(len(data))
	if x.pieces != nil {
		x.pieces = append(x.pieces, slices.Clone(data))
	}
}

// claim is a request to read a coordinator's log for a history.
type claim struct {
	partition
	budget *budget
	// essential is the age of the records that its suspects cannot do without, or 0.
	essential time.Duration
}

// stretches returns the parts of some logs that have records.
func (q *inquiry) stretches(ctx context.Context, claims []claim) (all []*stretch) {
	times := map[partition][]int64{}
	for _, c := range claims {
		q.tried = append(q.tried, c.partition)
		times[c.partition] = []int64{earliest, q.result.From.UnixMilli(), q.result.To.Add(-c.essential).UnixMilli(), latest}
	}
	found := q.lookUp(times)
	cuts := map[*stretch]int64{}
	length := int64(0)
	for _, c := range claims {
		v := found[c.partition]
		if v == nil {
			reason := "some partitions of " + c.topic + " have no leader that responds"
			q.miss(ctx, c.partition, obstacle{kind: traffic.Unreachable, node: -1, reason: reason})
			continue
		}
		x := &stretch{partition: c.partition, start: v[0].Offset, end: v[3].Offset, budget: c.budget, reader: q.options.Reader(c.topic)}
		for i := range v {
			if v[i].Offset < 0 { // no record is that late
				v[i].Offset = x.end
			}
		}
		x.from = max(q.beginning(v[1].Offset, x.end, len(claims)), x.start)
		x.isPartial = x.from > x.start
		if c.essential > 0 {
			cuts[x] = min(v[2].Offset, x.end-leastEarlier)
			length = length + x.length()
		}
		if x.start < x.end {
			all = append(all, x)
		}
	}
	for x, from := range cuts {
		if length > easyRecords && from > x.from {
			x.from = from
			x.isCut = true
		}
	}
	return all
}

// beginning returns the offset from which a log is read. first is the log's first offset in the time of the history, and
// logs is the number of logs to read.
func (q *inquiry) beginning(first, end int64, logs int) int64 {
	switch {
	case !q.result.Background:
		return first - max(earlierRecords/int64(logs), leastEarlier)
	case len(q.Groups) > 0:
		return min(first-leastEarlier, end-namedRecords)
	}
	return first - leastEarlier
}

// resume gives a stretch the records that an earlier reading of a check has kept, and lets it keep its own.
func (q *inquiry) resume(x *stretch) {
	x.pieces = [][]byte{}
	old := q.recall.kept[x.partition]
	hasKeptRecords := old != nil && old.why == nil && len(old.pieces) > 0
	if hasKeptRecords && x.start <= old.from && old.end <= x.end {
		for _, data := range old.pieces {
			x.add(data)
		}
		x.from = x.reader.Next
		x.perOffset = old.perOffset
		x.isCut = old.isCut
	}
	q.recall.kept[x.partition] = x
}

// readJournals adds some stretches to the history.
func (q *inquiry) readJournals(ctx context.Context, all []*stretch) {
	q.readStretches(ctx, all)
	for _, x := range all {
		if x.why != nil { // without the end of the log, all groups would seem to have stopped
			q.miss(ctx, x.partition, *x.why)
		} else {
			q.keep(x)
			q.parts = append(q.parts, &part{partition: x.partition, start: x.start, first: x.reader.First, groups: x.reader.Groups})
		}
		x.reader = nil
	}
}

// keep adds the contents of a log to the history.
func (q *inquiry) keep(x *stretch) {
	h := q.result
	r := x.reader
	for _, g := range r.Groups {
		g.Complete = r.Complete
		if !h.IsJudged() { // otherwise the closer probes keep searching the commits
			for _, u := range g.Cursors {
				u.Pack()
			}
		}
	}
	h.Groups = append(h.Groups, r.Groups...)
	h.Aborts = append(h.Aborts, r.Aborts...)
	h.Holds = append(h.Holds, r.Holds...)
	switch {
	case r.Complete <= h.From.UnixMilli():
	case r.Err != nil:
		q.addGap("a record of %s/%d cannot be read: %v", x.topic, x.index, r.Err)
	case x.isCut:
		q.addGap("the older records of %s exceed --max-fetch; raise it, or select a group", x.topic)
		q.incomplete[x.partition] = traffic.NotSent
	case x.topic == journal.Offsets && len(r.Groups) == 0: // compaction would have left a record of each group
	default:
		q.addGap("compaction has removed older records of %s", x.topic)
	}
}

// readStretches reads some stretches up to their ends, with a piece of each in one wave. The budgets of the first stretches
// go first.
func (q *inquiry) readStretches(ctx context.Context, all []*stretch) {
	total := lists.Total(all, (*stretch).length)
	for open := lists.Where(all, (*stretch).isOpen); len(open) > 0; open = lists.Where(open, (*stretch).isOpen) {
		if !q.result.Background {
			q.progress.refine(fmt.Sprintf("reading the history, %d %%", 100-100*lists.Total(open, (*stretch).length)/total))
		}
		pl, planned := q.planPieces(open)
		q.fetch(pl)
		for i, p := range pl.pieces {
			q.takePiece(planned[i], p)
		}
		reason := "the history is larger than --max-fetch"
		if ctx.Err() != nil {
			reason = "the check was stopped"
		} else if len(planned) > 0 {
			continue
		}
		for _, x := range lists.Where(open, (*stretch).isOpen) {
			x.why = &obstacle{kind: traffic.NotSent, node: -1, reason: reason}
		}
	}
}

// planPieces returns the next pieces with their stretches. Each stretch gets an equal share of what the shorter stretches
// leave of its budget.
func (q *inquiry) planPieces(open []*stretch) (pl *plan, planned []*stretch) {
	shares := map[*stretch]int64{}
	for _, same := range lists.GroupBy(open, func(x *stretch) *budget { return x.budget }) {
		slices.SortStableFunc(same, func(a, b *stretch) int { return cmp.Compare(a.need(), b.need()) })
		for i, x := range same {
			shares[x] = q.allot(x, x.budget.left()/int64(len(same)-i))
			x.budget.spend(shares[x])
		}
	}
	for x, share := range shares {
		x.budget.spend(-share)
	}
	pl = &plan{}
	open = lists.Where(open, func(x *stretch) bool { return shares[x] > 0 })
	slices.SortStableFunc(open, func(a, b *stretch) int { return cmp.Compare(shares[a], shares[b]) })
	for i, x := range open {
		size := min(shares[x], max((waveBytes-pl.bytes)/int64(len(open)-i), firstBytes))
		if pl.add(&piece{partition: x.partition, from: x.from, size: size, budget: x.budget, isFirst: x.needsRoom}) {
			planned = append(planned, x)
		}
	}
	return pl, planned
}

// allot returns the bytes for a stretch out of a share. If the share is too small, the stretch leaves out its older records.
func (q *inquiry) allot(x *stretch, share int64) int64 {
	if isMostlyRead := x.bytes > x.need(); isMostlyRead && x.budget.of != nil && share < 2*x.need() {
		// Finish the stretch with bytes of the parent budget. Starting again at a later offset would discard more bytes than
		// are left to read.
		x.budget = x.budget.of
		share = min(2*x.need()+trialBytes, x.budget.left())
	}
	switch need := x.need(); {
	case share <= 0:
		return 0 // wait, because the other stretches can leave some of the budget
	case need <= share:
		return min(need+need/8+trialBytes, share)
	case x.perOffset == 0:
		return min(trialBytes, share)
	}
	// The margin saves a second cut if later records are larger.
	fit := int64(float64(share) / x.perOffset)
	x.reader = q.options.Reader(x.topic)
	x.from = x.end - max(fit*7/8, 1)
	x.bytes = 0
	x.isCut = true
	x.pieces = x.pieces[:0]
	return share
}

func (q *inquiry) takePiece(x *stretch, p *piece) {
	x.why = p.why
	if x.why != nil {
		return
	}
	x.add(p.records())
	switch next := x.reader.Next; {
	case next > x.from:
		x.perOffset = float64(len(p.records())) / float64(next-x.from)
		x.from = next
		x.needsRoom = false
	case !p.isFirst:
		x.needsRoom = true
	case next > 0 && q.options.HidesBatches:
		x.end = x.from // the log ends with hidden batches
	default:
		x.why = &obstacle{kind: traffic.NotSent, node: -1, reason: fmt.Sprintf("%s/%d returns no record at offset %d", x.topic, x.index, x.from)}
	}
}
