package episode

import (
	"cmp"
	"slices"
)

// Range are the offsets from From up to, but not including, To.
type Range struct{ From, To int64 }

// Len returns the number of offsets.
func (r Range) Len() int64 { return max(r.To-r.From, 0) }

// Jump is the effect of some moves on a partition. Moves in one absence of the members make one jump, because no consumer has used
// the offsets between them.
type Jump struct {
	Moves    []Episode
	From, To int64
	// Unread are the offsets that a jump forward has passed, and that the group has neither read at another time nor still has
	// ahead.
	Unread []Range
	// Fillers is the number of offsets from From on that are known to have no record, such as markers.
	Fillers int64

	next *Jump // nil for the last one
}

// First returns the move with which the jump begins.
func (j *Jump) First() *Episode { return &j.Moves[0] }

// Last returns the move with which the jump ends.
func (j *Jump) Last() *Episode { return &j.Moves[len(j.Moves)-1] }

// BeginAt notes that the first record which a jump forward can have passed is at an offset.
func (j *Jump) BeginAt(first int64) {
	fillers := Range{j.From, min(first, j.To)}
	j.Fillers = fillers.Len()
	var unread []Range
	for _, r := range j.Unread {
		unread = append(unread, r.without([]Range{fillers})...)
	}
	j.Unread = unread
}

// Skipped returns the number of offsets that a jump has kept from its group.
func (j *Jump) Skipped() (n Count) {
	var unread int64
	for _, r := range j.Unread {
		unread += r.Len()
	}
	// A move discards what a share group has finished, so only the first move has that count.
	return Count{max(unread-j.First().Next.Finished.Most, 0), min(unread, j.Passed().Most)}
}

// Part returns the effect of one of the moves of a jump, as far as the later moves have left it.
func (j *Jump) Part(move Episode) *Jump {
	part := &Jump{Moves: []Episode{move}, From: move.Offset, To: move.Next.Offset}
	if part.From == j.From {
		part.Fillers = min(j.Fillers, Range{part.From, part.To}.Len())
	}
	for _, r := range j.Unread {
		part.Unread = append(part.Unread, Range{max(r.From, part.From), min(r.To, part.To)})
	}
	return part
}

// Passed returns the number of offsets that a jump has skipped at its time, whatever later moves have done.
func (j *Jump) Passed() Count {
	passed, finished := max(j.To-j.From-j.Fillers, 0), j.First().Next.Finished
	return Count{max(passed-finished.Most, 0), max(passed-finished.Least, 0)}
}

// Repeated returns how many of the offsets that a jump back has passed the group has read since, up to its next jump or its present
// offset.
func (j *Jump) Repeated(present int64) int64 {
	if j.next != nil {
		present = j.next.From
	}
	return Range{j.To, min(present, j.From)}.Len()
}

// Net returns the jumps of one partition, given its episodes in their order. Moves that undo each other are left out. A move
// only joins an earlier one that is in the view, so that it is never told as a part of a move that has been told before.
func Net(all []Episode, isInView func(*Episode) bool) (jumps []*Jump) {
	for _, e := range all {
		switch n := len(jumps); {
		case !e.IsMove():
		case n > 0 && jumps[n-1].isContinuedBy(&e) && isInView(jumps[n-1].Last()):
			jumps[n-1].Moves = append(jumps[n-1].Moves, e)
			jumps[n-1].To = e.Next.Offset
		default:
			jumps = append(jumps, &Jump{Moves: []Episode{e}, From: e.Offset, To: e.Next.Offset})
		}
	}
	jumps = slices.DeleteFunc(jumps, func(j *Jump) bool { return j.From == j.To })
	for i, j := range jumps {
		j.Unread = unread(jumps, i)
		if i > 0 {
			jumps[i-1].next = j
		}
	}
	return jumps
}

func (j *Jump) isContinuedBy(e *Episode) bool {
	last := j.Last()
	areSet := last.Next.Origin != ByConsumer && e.Next.Origin != ByConsumer
	return areSet && e.Offset == j.To && e.SharesAbsence(last)
}

// unread returns the offsets that the jump with an index passes, without those that the group reads between any two jumps. An
// offset that several jumps pass counts for the first one.
func unread(jumps []*Jump, index int) []Range {
	own := Range{jumps[index].From, jumps[index].To}
	spared := []Range{{jumps[len(jumps)-1].To, own.To}}
	position := int64(0)
	for i, j := range jumps {
		spared = append(spared, Range{position, j.From})
		if i < index {
			spared = append(spared, Range{j.From, j.To})
		}
		position = j.To
	}
	return own.without(spared)
}

// without returns the parts of a range that lie in none of some others.
func (r Range) without(others []Range) (parts []Range) {
	others = slices.DeleteFunc(others, func(o Range) bool { return o.Len() == 0 })
	slices.SortFunc(others, func(a, b Range) int { return cmp.Compare(a.From, b.From) })
	for _, o := range append(others, Range{r.To, r.To}) {
		if part := (Range{r.From, min(o.From, r.To)}); part.Len() > 0 {
			parts = append(parts, part)
		}
		r.From = max(r.From, o.To)
	}
	return parts
}
