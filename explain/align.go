package explain

import (
	"cmp"
	"container/heap"
	"math"
	"slices"

	"github.com/kscope/kscope/layout"
)

// An alignment reads bytes with a layout, and lets each op deviate from it at a cost. Unlike a
// single repair, it needs no exact fit after the first mistake, and goes on to the next one.
//
// The search is a beam over offsets: readings that have reached the same offset have explained
// the same bytes, so their evidence can be compared, and only the best ones continue.

const (
	maxAligned     = 4 << 10 // size of the largest input
	maxMistakes    = 4       // in one alignment, without the repetitions of habits
	leastPadding   = 5       // fewer zeros after a body are a surplus or its tagged fields
	beamBudget     = 30000   // readings that continue, over all offsets
	widestBeam     = 1500    // and at one offset
	narrowBeam     = 40
	beamDistance   = 70 // in bits: readings further behind the best one at an offset end
	resultDistance = 16 // and complete ones further behind the best are not kept
)

// aligner aligns a body with its layout.
type aligner struct {
	x          *Explainer
	layout     *layout.Layout
	profile    profile
	data       []byte
	isCut      bool          // the frame size announces more bytes
	deviations [][]deviation // that can begin at each op
	specified  deviation     // stands for none
	gaveUp     deviation

	beams   []beam    // by offset
	leaders []float64 // the most evidence at each offset
	rest    []float64 // evidence of the bytes from each offset on, without a layout
	weights map[span]float64
	best    float64                  // the most evidence of a result
	results map[deviation]*alignment // by their first deviation
}

// walk is a reading of the bytes up to an offset.
type walk struct {
	pc, pos  int
	bits     float64
	array    *openArray
	last     *use       // the latest deviation
	adopted  *deviation // becomes last if the walk continues, so that most walks allocate nothing
	from     int        // the offset of adopted
	mistakes int
	inserted bool // the bytes before the op were read
	wasNull  bool // the field before the op is null
}

// openArray is an array whose elements are being read.
type openArray struct {
	op, left int
	isLater  bool // this element or an enclosing one is not the first
	outer    *openArray
}

// use is a deviation with the offset at which it occurs first.
type use struct {
	*deviation
	at       int
	previous *use
}

// alignment is a reading of all bytes.
type alignment struct {
	bits     float64
	all      float64 // evidence of all alignments with the same first deviation
	uses     []*use  // in the order of the bytes
	mistakes int
}

// beam is a heap of walks, the best first.
type beam []*walk

func (b beam) Len() int           { return len(b) }
func (b beam) Less(i, j int) bool { return b[i].bits > b[j].bits }
func (b beam) Swap(i, j int)      { b[i], b[j] = b[j], b[i] }
func (b *beam) Push(w any)        { *b = append(*b, w.(*walk)) }
func (b *beam) Pop() any {
	w := (*b)[len(*b)-1]
	*b = (*b)[:len(*b)-1]
	return w
}

func (x *Explainer) newAligner(l *layout.Layout, data []byte, isCut bool) *aligner {
	a := &aligner{
		x: x, layout: l, profile: x.profile(l), data: data, isCut: isCut, best: math.Inf(-1), deviations: deviationsOf(l),
		beams: make([]beam, len(data)+1), leaders: slices.Repeat([]float64{math.Inf(-1)}, len(data)+1),
		rest: make([]float64, len(data)+1), weights: map[span]float64{}, results: map[deviation]*alignment{},
	}
	a.gaveUp = deviation{kind: unexplained, op: none, before: none}
	for i, c := range slices.Backward(data) {
		a.rest[i] = a.rest[i+1] + looseBits(c)
	}
	return a
}

// startAtHeader begins at the place of the tagged fields of a header, which it has or not.
func (a *aligner) startAtHeader(hasTags bool) {
	without, with := walk{}, walk{}
	if hasTags {
		without = a.adopt(without, &deviation{kind: headerMissing, op: none, before: none})
	} else {
		with = a.adopt(with, &deviation{kind: headerExtra, op: none, before: none})
	}
	a.push(without)
	if end, bits, ok := a.tags(0); ok && (hasTags || end == 1) {
		a.advance(with, 0, end, bits)
	}
}

// run returns the best alignment for each first deviation, the most likely first. The budget is
// the number of walks that continue, over all offsets.
func (a *aligner) run(budget int) []*alignment {
	width := min(max(budget/(len(a.data)+1), narrowBeam), widestBeam)
	for pos := range a.beams {
		for n := 0; n < width && len(a.beams[pos]) > 0; n++ {
			a.step(*heap.Pop(&a.beams[pos]).(*walk))
		}
		a.beams[pos] = nil
	}
	var all []*alignment
	for _, r := range a.results {
		all = append(all, r)
	}
	slices.SortFunc(all, func(r, o *alignment) int {
		d, e := r.first(), o.first()
		return cmp.Or(cmp.Compare(o.all, r.all), cmp.Compare(d.kind, e.kind), d.op-e.op, d.before-e.before, d.size-e.size, d.n-e.n)
	})
	return all
}

// first returns the first deviation, which is the zero one if there is none.
func (r *alignment) first() deviation {
	if len(r.uses) == 0 {
		return deviation{}
	}
	return *r.uses[0].deviation
}

// advance continues a walk at another op and offset, with the evidence of the bytes between.
func (a *aligner) advance(w walk, pc, pos int, bits float64) {
	w.pc, w.pos, w.bits, w.inserted, w.wasNull = pc, pos, w.bits+bits, false, false
	a.push(w)
}

// skipNull is like advance, for an op that is null.
func (a *aligner) skipNull(w walk, pos int, bits float64) {
	w.pc, w.pos, w.bits, w.inserted, w.wasNull = int(a.layout.Ops[w.pc].End), pos, w.bits+bits, false, true
	a.push(w)
}

func (a *aligner) push(w walk) {
	if w.bits < a.leaders[w.pos]-beamDistance {
		return
	}
	a.leaders[w.pos] = max(a.leaders[w.pos], w.bits)
	heap.Push(&a.beams[w.pos], new(w))
}

// step continues a walk in all possible ways.
func (a *aligner) step(w walk) {
	w.record()
	a.enter(&w)
	if w.pc == len(a.layout.Ops) {
		a.endBody(w)
		return
	}
	own, before := w.habits()
	if before != nil && !w.inserted {
		a.insert(w, before)
		return
	}
	a.giveUp(w)
	a.endEarly(w)
	a.read(w, cmp.Or(own, &a.specified))
	for i := range a.deviations[w.pc] {
		d := &a.deviations[w.pc][i]
		isInsertion := d.before == w.pc
		if isInsertion && w.inserted || !isInsertion && own != nil || w.mistakes == maxMistakes && !w.last.isRepeatedBy(d) {
			continue
		}
		switch next := a.adopt(w, d); {
		case next.bits < a.leaders[w.pos]-beamDistance:
		case isInsertion:
			a.insert(next, d)
		default:
			a.read(next, d)
		}
	}
}

// record adds the adopted deviation to the list.
func (w *walk) record() {
	if w.adopted != nil {
		w.last, w.adopted = &use{w.adopted, w.from, w.last}, nil
	}
}

// enter moves a walk past the ops that have no bytes and no deviations.
func (a *aligner) enter(w *walk) {
	ops := a.layout.Ops
	for w.pc < len(ops) {
		open, k := w.array, ops[w.pc].Kind
		isAfterElement := open != nil && (k == layout.Next || w.pc == int(ops[open.op].End))
		switch {
		case isAfterElement && open.left > 1:
			w.pc, w.array = open.op+1, &openArray{open.op, open.left - 1, true, open.outer}
		case isAfterElement:
			w.pc, w.array = int(ops[open.op].End), open.outer
		case (k == layout.Struct || k == layout.End) && len(a.deviations[w.pc]) == 0:
			w.pc++
		default:
			return
		}
	}
}

// habits returns the deviations of earlier elements that apply to the op, and to the place before it.
func (w *walk) habits() (own, before *deviation) {
	for u := w.last; u != nil; u = u.previous {
		if u.op == w.pc && !deviationKinds[u.kind].isOnce {
			own = u.deviation
		}
		if u.before == w.pc {
			before = u.deviation
		}
	}
	return own, before
}

// adopt returns the walk with another deviation, and without its cost.
func (a *aligner) adopt(w walk, d *deviation) walk {
	w.adopted, w.from = d, w.pos
	cost := d.cost(a.layout)
	switch {
	case w.last.isRepeatedBy(d):
		cost += habitCost - deviationKinds[d.kind].cost
	case w.last != nil && d.follows(w.last.deviation, a.layout):
		cost = neighborCost
	default:
		w.mistakes++
	}
	if w.array != nil && w.array.isLater && a.isLate(d) {
		cost += lateCost
	}
	w.bits -= cost
	return w
}

// isRepeatedBy reports whether d repeats u or a use before it.
func (u *use) isRepeatedBy(d *deviation) bool {
	return u != nil && (d.repeats(u.deviation) || u.previous.isRepeatedBy(d))
}

// endBody ends a walk that has read all ops.
func (a *aligner) endBody(w walk) {
	switch rest := a.data[w.pos:]; {
	case len(rest) == 0:
		a.finish(w)
	case len(rest) >= leastPadding && isBlank(rest):
		w.bits += surplusBits(rest)
		a.finish(a.adopt(w, &deviation{kind: padded, op: none, before: none, size: len(rest)}))
	default:
		a.giveUp(w)
	}
}

// endEarly ends a walk if the bytes end before its op or inside it.
func (a *aligner) endEarly(w walk) {
	k, left := a.layout.Ops[w.pc].Kind, len(a.data)-w.pos
	n, size, ok := lengthAt(a.data, w.pos, k)
	switch {
	case k == layout.End:
		return
	case left == 0:
	case k.Fixed() && left < k.Width(), k.IsBytes() && ok && a.isCut && size+n > left:
		w.bits -= rareCost
	default:
		return
	}
	w = a.adopt(w, &deviation{kind: endsEarly, op: w.pc, before: none, size: left})
	w.bits += a.rest[w.pos]
	if a.isCut {
		w.bits += deviationKinds[endsEarly].cost - cutOffCost
		w.mistakes--
	} else if w.array != nil {
		w.bits -= lateCost // a writer that stops early has rarely begun an element
	}
	a.finish(w)
}

// giveUp ends a walk without reading the remaining bytes.
func (a *aligner) giveUp(w walk) {
	if w.pos < len(a.data) {
		w.bits += a.rest[w.pos] - unreadCost*float64(len(a.data)-w.pos)
		a.finish(a.adopt(w, &a.gaveUp))
	}
}

// finish adds a walk to the results.
func (a *aligner) finish(w walk) {
	a.best = max(a.best, w.bits)
	if w.bits < a.best-resultDistance {
		return
	}
	first := w.adopted
	for u := w.last; u != nil; u = u.previous {
		first = u.deviation
	}
	key := *cmp.Or(first, &a.specified)
	r := a.results[key]
	if r == nil {
		r = &alignment{bits: math.Inf(-1), all: math.Inf(-1)}
		a.results[key] = r
	}
	if w.adopted != &a.gaveUp { // a walk can give up at each of its ops, which is no further evidence
		r.all = either(r.all, w.bits)
	}
	r.all = max(r.all, w.bits)
	if w.bits <= r.bits {
		return
	}
	w.record()
	r.bits, r.mistakes, r.uses = w.bits, w.mistakes, r.uses[:0]
	for u := w.last; u != nil; u = u.previous {
		r.uses = append(r.uses, u)
	}
	slices.Reverse(r.uses)
}

// either returns the evidence that one of two readings is right.
func either(a, b float64) float64 {
	return max(a, b) + math.Log2(1+math.Exp2(-math.Abs(a-b)))
}

// isLate reports whether earlier elements of an array would have shown a deviation.
func (a *aligner) isLate(d *deviation) bool {
	switch d.kind {
	case countWrong, endsEarly, unexplained, tagsAfterNull:
		return false
	case countAsN, countOff:
		return !a.layout.Ops[d.op].Nullable // they may have been null
	}
	return true
}
