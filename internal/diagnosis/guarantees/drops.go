package guarantees

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Drop is the pattern of the records that a Relay has no output for. A filter leaves them out here and there from the
// beginning, or by their keys, and has none of these.
type Drop int

// The patterns.
const (
	Onward     Drop = iota + 1 // all from some record on
	ForAWhile                  // all between two records
	Wholly                     // all of some partitions
	AtAnEnd                    // the last ones that a consumer got before it ended or lost their partition
	Aborted                    // those whose outputs were in aborted transactions
	Lately                     // some here and there, but none at first
	ByContent                  // several runs of records that a word tells from all others
	AtFailures                 // only those that it was working on when requests failed
	drops
)

// isFault reports whether no filter has the pattern.
func (d Drop) isFault() bool { return d != 0 && d != Lately && d != ByContent }

const (
	// LeastDropped is the length of a gap that is no chance.
	LeastDropped = 5
	// OutputDue is the time, beyond twice the longest one so far, after which an output is missing.
	OutputDue = 5 * time.Second
	// passedPerGap is the least number of records with an output for each long gap. A filter that leaves out most has some too.
	passedPerGap = 15
	// leastUnfiltered is the number of gaps that the first records would have had with the later share.
	leastUnfiltered = 15
	// fewKeys can have their own partitions by chance.
	fewKeys = 4
)

// gap is consecutive records of a partition without an output.
type gap struct {
	records       []*traced
	before, after *traced // with an output; nil if there is none
}

// pattern returns 0 for a gap that a filter would leave.
func (g *gap) pattern() Drop {
	last := g.records[len(g.records)-1].stream
	switch {
	case g.records[0].aborted, g.records[0].undone != 0:
		return Aborted
	case g.after != nil && g.after.stream != last:
		return AtAnEnd
	case g.after != nil && last.conn.closed && g.after.outputs[0].At.After(last.conn.last): // its successor has read that record again
		return AtAnEnd
	case len(g.records) < LeastDropped:
		return 0
	case g.after != nil:
		return ForAWhile
	case g.before == nil:
		return Wholly
	}
	return Onward
}

// findAbort marks the records of a gap if their program has aborted a transaction between the outputs around it.
// A library drops the records of that transaction which it has not sent yet, so the traffic can lack them.
func (j *journal) findAbort(g *gap, writers []*model.Client) {
	if g.before == nil || g.after == nil {
		return
	}
	from, to := model.Later(g.records[0].At, g.before.outputs[0].At), g.after.outputs[0].At
	for _, c := range writers {
		all := j.aborts[c]
		i, _ := slices.BinarySearchFunc(all, from, time.Time.Compare)
		if i == len(all) || all[i].After(to) {
			continue
		}
		for _, in := range g.records {
			in.undone = all[i].UnixNano()
		}
	}
}

// findDrops counts the records without an output. See lineage for the strays.
func (b *Book) findDrops(t *tally, strays map[*model.Client][]*output) {
	var missing, solid []*traced
	var sizes [drops]int
	var long int64 // gaps with a pattern
	gaps := slices.DeleteFunc(b.gapsOf(t), func(g *gap) bool {
		b.journal.findAbort(g, t.Writers)
		isOpen := !b.isCertain(t, g)
		if isOpen {
			t.Open += int64(len(g.records))
		}
		return isOpen
	})
	for _, g := range gaps {
		missing = append(missing, g.records...)
		if p := g.pattern(); p != 0 {
			solid, sizes[p] = append(solid, g.records...), sizes[p]+len(g.records)
			long++
		}
	}
	isSolid := len(solid) >= LeastDropped && 5*len(solid) >= 4*len(missing) && t.Passed >= passedPerGap*long
	mayBeRedone := func(g *gap) bool { return t.hasStrayIn(g, strays) }
	switch {
	case missing == nil:
		return
	case sizes[Aborted] == len(missing) && !slices.ContainsFunc(gaps, mayBeRedone):
		t.Drop = Aborted
	case t.disguised(strays, missing[0].At)*noise > len(missing):
		return
	case sizes[Aborted] == len(missing):
		t.Drop = Aborted
	case t.filtersKeys(missing):
	case isSolid && recur(gaps) && t.differ(missing):
		t.Drop = ByContent
	case isSolid:
		missing = t.since(solid[0].At.Add(-Prompt), missing)
		t.Drop = Drop(slices.Index(sizes[:], slices.Max(sizes[:])))
	case t.beganToFilter(len(missing)):
		t.Drop = Lately
	}
	b.countDrops(t, missing, strays)
	if b.IsOfOneProgram {
		t.listUnclear(gaps)
	}
}

// countDrops adds the records without an output to those that are dropped or filtered.
func (b *Book) countDrops(t *tally, missing []*traced, strays map[*model.Client][]*output) {
	undone := slices.DeleteFunc(slices.Clone(missing), func(in *traced) bool { return !in.aborted })
	if t.Drop == 0 && len(undone) > 0 && t.disguised(strays, undone[0].At) == 0 { // these have passed its filter
		t.Drop, t.Filtered, missing = Aborted, int64(len(missing)-len(undone)), undone
	}
	if t.Drop == 0 {
		var isCertain bool
		t.blamed, isCertain = b.journal.blameFailures(t, missing)
		t.Failure = t.blamed[missing[0]]
		if isCertain {
			t.Drop = AtFailures
		}
	}
	if t.Drop == 0 {
		t.Filtered = int64(len(missing))
		return
	}
	for _, in := range missing {
		began := cmp.Or(in.undone, t.troubleOf(in).UnixNano())
		t.Dropped.in(in.reading().Log).addSince(began, Ranges{{in.offset, in.offset + 1}}, in.client, in.Seen)
	}
}

// troubleOf returns the time of the failure that can explain why a record has no output, or else that of its delivery.
func (t *tally) troubleOf(in *traced) time.Time { return model.Later(in.At, t.blamed[in].At) }

// listUnclear sets Relay.Unclear.
func (t *tally) listUnclear(gaps []*gap) {
	for _, g := range gaps {
		for _, in := range g.records {
			dropped := t.Dropped[in.reading().Log]
			if !t.Drop.isFault() || dropped == nil || !dropped.Offsets.Has(in.offset) {
				t.Unclear = append(t.Unclear, t.troubleOf(in))
			}
		}
	}
}

// since returns the records without an output from a time on. The earlier ones count as filtered.
func (t *tally) since(from time.Time, missing []*traced) []*traced {
	later := slices.DeleteFunc(slices.Clone(missing), func(in *traced) bool { return in.At.Before(from) })
	t.Filtered = int64(len(missing) - len(later))
	return later
}

// disguised returns the number of strays from a time on that can be outputs in another form. Those in a topic that has had
// strays before, such as metrics, are something else.
func (t *tally) disguised(strays map[*model.Client][]*output, from time.Time) (n int) {
	unrelated := map[*Topic]bool{}
	for _, c := range t.Writers {
		for _, o := range strays[c] {
			if topic := o.log.Topic; o.At.Before(from) {
				unrelated[topic] = topic != t.Output
			} else if !unrelated[topic] {
				n++
			}
		}
	}
	return n
}

// hasStrayIn reports whether a stray was written during a gap, or right after it.
func (t *tally) hasStrayIn(g *gap, strays map[*model.Client][]*output) bool {
	return slices.ContainsFunc(t.Writers, func(c *model.Client) bool {
		all := strays[c]
		i, _ := slices.BinarySearchFunc(all, g.records[0].At, func(o *output, at time.Time) int { return o.At.Compare(at) })
		return i < len(all) && (g.after == nil || all[i].At.Sub(g.after.outputs[0].At) < Prompt)
	})
}

// gapsOf returns the committed records without an output.
func (b *Book) gapsOf(t *tally) (all []*gap) {
	open, passed, seen := map[*Reading]*gap{}, map[*Reading]*traced{}, map[[maxMarks]uint32]bool{}
	for _, in := range t.records {
		r, isRepeat := in.reading(), seen[in.marks]
		seen[in.marks] = true
		switch g := open[r]; {
		case in.outputs != nil:
			if g != nil {
				g.after = in
			}
			open[r], passed[r] = nil, in
		case in.unclear, isRepeat, in.offset >= r.Commits.Offset.V:
		case r.Log.Transactional && (r.Log.aborted.Has(in.offset) || !r.Log.acked.Has(in.offset)): // libraries drop aborted records
		case g == nil:
			open[r] = &gap{records: []*traced{in}, before: passed[r]}
			all = append(all, open[r])
		default:
			g.records = append(g.records, in)
		}
	}
	return all
}

// isCertain reports whether the outputs for a gap cannot be elsewhere, earlier or later.
func (b *Book) isCertain(t *tally, g *gap) bool {
	first, due := g.records[0], OutputDue+2*t.longest
	switch {
	case g.pattern() == AtAnEnd:
		due = OutputDue
	case g.after == nil:
	case g.before == nil:
		return false // a program can pass over what it has done before its start
	default: // later records have overtaken them
		due = Prompt + 2*t.longest
	}
	during := model.Period{From: first.At, To: g.records[len(g.records)-1].At.Add(t.longest)}
	isHidden := func(c *model.Client) bool { return b.journal.opaque[c] || !b.sawAll(c, during) }
	canWrite := func(c *model.Client) bool { return !b.hasEnded(c, first.At) }
	isOver := g.pattern() != 0 && !slices.ContainsFunc(t.Writers, canWrite)
	isDue := isOver || b.cluster.Now.Sub(first.At) >= due
	return isDue && !isHidden(first.client) && !slices.ContainsFunc(t.Writers, isHidden)
}

// filtersKeys reports whether the keys explain which records have no output: they have a few keys that never pass, or
// only the first record of each key passes.
func (t *tally) filtersKeys(missing []*traced) bool {
	passing, blocked, repeats := map[uint32]bool{}, map[uint32]bool{}, 0
	for _, in := range t.records {
		passing[in.key] = passing[in.key] || in.outputs != nil
	}
	for _, in := range missing {
		if passing[in.key] {
			repeats++
		} else {
			blocked[in.key] = true
		}
	}
	blocksFew := repeats == 0 && len(blocked) <= fewKeys
	passesFirst := repeats == len(missing) && int64(len(passing)) >= t.Passed
	return blocksFew || passesFirst
}

// recur reports whether a partition has several gaps.
func recur(gaps []*gap) bool {
	readings := lists.SetOf(gaps, func(g *gap) *Reading { return g.records[0].reading() })
	return len(readings) < len(gaps)
}

// differ reports whether a word is in all records without an output and in none with one, or the other way round.
func (t *tally) differ(missing []*traced) bool {
	passed := slices.DeleteFunc(slices.Clone(t.records), func(in *traced) bool { return in.outputs == nil })
	return ownWords(missing, passed)|ownWords(passed, missing) != 0
}

// ownWords returns the words that all of some records have, and none of the others.
func ownWords(all, others []*traced) uint64 {
	words := ^uint64(0)
	for _, in := range all {
		words &= in.words
	}
	for _, in := range others {
		words &^= in.words
	}
	return words
}

// beganToFilter reports whether too many of the first records have passed for a filter that leaves out some of the others.
func (t *tally) beganToFilter(missing int) bool {
	first := slices.IndexFunc(t.records, func(in *traced) bool { return in.outputs == nil && !in.unclear })
	return first >= LeastPassed && missing >= LeastPassed && first*missing >= leastUnfiltered*(len(t.records)-first)
}
