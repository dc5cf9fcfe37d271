package explain

import (
	"slices"

	"github.com/kscope/kscope/layout"
)

// deviation is a way in which a writer can depart from a layout at one op.
type deviation struct {
	kind   deviationKind
	op     int // the op that is written differently, or none
	before int // the op before which other bytes are written, or none
	size   int // in bytes: of the number, prefix or surplus as it is written; 0 for a varint
	n      int // a count, or what is added to one
}

// none stands for no op.
const none = -1

type deviationKind uint8

const (
	asSpecified   deviationKind = iota
	headerMissing               // the header lacks its tagged fields
	headerExtra                 // it has them, but should not
	tagsMissing
	tagsAfterNull // they are missing only after a field that is null
	tagsWide      // their count is a number of size bytes
	tagsPlusOne   // their count is n+1
	tagsExtra     // a byte 00 before an op
	tagsAfter     // a byte 00 after each number in an array
	countAsN      // a compact length is n instead of n+1
	countOff      // the true length is the written one plus n
	countWrong    // the true count is n, or the length belongs to the name after it
	countAbsent   // n elements follow without a count, or a name without its length
	otherLength   // a length has size bytes, and is too high by n
	otherNull     // null is ff instead of 00 or the reverse, or is not allowed
	fieldMissing
	restMissing // op and the fields after it in its struct, up to the op n
	fieldWidth  // a number has size bytes
	fieldMoved  // op is written at the place of before
	surplus     // size bytes that belong to no field
	padded      // zeros follow the body
	endsEarly
	unexplained // the rest fits no combination of the others
)

// deviationKinds has the cause that describes each kind, and its cost: the surprise in bits
// that a writer makes this mistake at a given op. Mistakes of a habit are cheap after the first,
// because a writer who has misunderstood an encoding gets it wrong in other fields too.
var deviationKinds = [...]struct {
	cause   string
	cost    float64
	isHabit bool
	isOnce  bool // concerns a value, and is not repeated in the other elements of an array
}{
	headerMissing: {cause: "header-tag-missing", cost: 7},
	headerExtra:   {cause: "header-tag-extra", cost: 8},
	tagsMissing:   {cause: "tags-missing", cost: 11, isHabit: true},
	tagsAfterNull: {cause: "tags-missing", cost: 10, isHabit: true},
	tagsWide:      {cause: "tags-extra", cost: 13, isHabit: true},
	tagsPlusOne:   {cause: "tag-count", cost: 14, isHabit: true},
	tagsExtra:     {cause: "tags-extra", cost: 16},
	tagsAfter:     {cause: "tags-extra", cost: 14, isHabit: true},
	countAsN:      {cause: "count", cost: 11, isHabit: true},
	countOff:      {cause: "count", cost: 14},
	countWrong:    {cause: "count", cost: 21, isOnce: true},
	countAbsent:   {cause: "counts-missing", cost: 19},
	otherLength:   {cause: "encoding", cost: 12, isHabit: true},
	otherNull:     {cause: "null", cost: 13, isHabit: true},
	fieldMissing:  {cause: "field-missing", cost: 14},
	restMissing:   {cause: "field-missing", cost: 19},
	padded:        {cause: "surplus", cost: 20},
	fieldWidth:    {cause: "field-width", cost: 17},
	fieldMoved:    {cause: "field-order", cost: 17},
	surplus:       {cause: "surplus", cost: 18},
	endsEarly:     {cause: "ends-early", cost: 16},
	unexplained:   {cause: "several", cost: 36},
}

// Other costs, in bits.
const (
	habitCost    = 3   // of a habit in another field
	neighborCost = 6   // of a missing field directly after another one
	lateCost     = 8   // is added if earlier elements of an array do not have the mistake
	rareCost     = 4   // is added for the rare variants of a kind
	unreadCost   = 0.5 // of each byte that no mistake explains
	cutOffCost   = 4   // of an early end if the frame size announces more bytes
)

// maxGuessed is the number of elements up to which a wrong or missing count is guessed.
const maxGuessed = 4

// integerSizes are the sizes of integers in bytes.
var integerSizes = []int{1, 2, 4, 8}

// deviationsOf returns the deviations that can begin at each op of a layout.
func deviationsOf(l *layout.Layout) [][]deviation {
	all := make([][]deviation, len(l.Ops))
	for i := 1; i < len(l.Ops); i++ {
		all[i] = append(all[i], slices.Concat(additions(l, i), encodings(l, i))...)
		if l.Ops[i-1].Kind.IsStruct() {
			for _, d := range moves(l, i) {
				first := min(d.op, d.before)
				all[first] = append(all[first], d)
			}
		}
	}
	return all
}

// additions returns the ways to write extra bytes before an op.
func additions(l *layout.Layout, op int) (all []deviation) {
	k := l.Ops[op].Kind
	isLast := k == layout.End && !endsWithTags(l, op)
	if k != layout.Tags && !isLast && !isOrdinaryField(l, op) {
		return nil
	}
	if k != layout.Tags {
		all = append(all, deviation{kind: tagsExtra, op: none, before: op, size: 1})
	}
	for _, size := range integerSizes {
		all = append(all, deviation{kind: surplus, op: none, before: op, size: size})
	}
	return all
}

// endsWithTags reports whether the struct with an End op has tagged fields.
func endsWithTags(l *layout.Layout, end int) bool {
	return slices.ContainsFunc(l.Ops[:end], func(o layout.Op) bool { return o.Kind == layout.Tags && int(o.End) == end })
}

// isOrdinaryField reports whether an op is a field of a struct, and not a tagged one.
func isOrdinaryField(l *layout.Layout, op int) bool {
	k := l.Ops[op].Kind
	return l.Info[op].Field != nil && !l.Info[op].Element && k < layout.Tags && l.Ops[op-1].Kind != layout.Tagged
}

// encodings returns the wrong ways to write an op.
func encodings(l *layout.Layout, op int) (all []deviation) {
	add := func(kind deviationKind, size, n int) { all = append(all, deviation{kind, op, none, size, n}) }
	k := l.Ops[op].Kind
	if isOrdinaryField(l, op) {
		add(fieldMissing, 0, 0)
		if places := placesFrom(l, op); len(places) > 3 { // fewer fields are found one by one
			add(restMissing, 0, places[len(places)-1])
		}
	}
	switch {
	case k == layout.Tags:
		add(tagsMissing, 0, 0)
		if followsNullable(l, op) {
			add(tagsAfterNull, 0, 0)
		}
		add(tagsPlusOne, 1, 0)
		add(tagsWide, 2, 0)
		add(tagsWide, 4, 0)
	case k == layout.NullableStruct:
		add(otherNull, 1, 0)
	case k.IsArray() || k.IsBytes():
		all = append(all, prefixes(k, op)...)
	case k.Fixed() && k != layout.UUID && k != layout.Float64:
		for _, size := range integerSizes {
			if size != k.Width() {
				add(fieldWidth, size, 0)
			}
		}
	}
	if k.Fixed() && l.Info[op].Element {
		add(tagsAfter, k.Width(), 0)
	}
	return all
}

// followsNullable reports whether the field before an op can be null. Writers have a branch of its own for
// null, which can skip the end of the struct.
func followsNullable(l *layout.Layout, op int) bool {
	for i, o := range l.Ops[:op] {
		if int(o.End) == op && o.Nullable && isOrdinaryField(l, i) {
			return true
		}
	}
	return false
}

// prefixes returns the wrong ways to write the length or count of an op.
func prefixes(k layout.Kind, op int) (all []deviation) {
	own := k.Prefix().Width()
	add := func(kind deviationKind, size, n int) { all = append(all, deviation{kind, op, none, size, n}) }
	add(otherNull, own, 0)
	add(countOff, own, -1)
	add(countOff, own, 1)
	for _, size := range []int{2, 4} {
		if size != own {
			add(otherLength, size, 0)
		}
		if k.Compact() {
			add(otherLength, size, 1)
		}
	}
	if k.Compact() {
		add(countAsN, 0, 0)
	} else {
		add(otherLength, 0, 1)
	}
	if k.IsString() {
		add(countAbsent, 0, 0)
		add(countWrong, own, 0)
	}
	for n := 1; n <= maxGuessed && k.IsArray(); n++ {
		add(countWrong, own, n)
		add(countAbsent, 0, n)
	}
	return all
}

// placesFrom returns the ops of the fields of a struct from the first on, and the op after them.
func placesFrom(l *layout.Layout, first int) []int {
	places := []int{first}
	for op := first; isOrdinaryField(l, op); {
		op = int(l.Ops[op].End)
		places = append(places, op)
	}
	return places
}

// moves returns the wrong places for the numbers in the struct that begins with an op: on the
// other side of a neighbor, or at the other end of the struct.
func moves(l *layout.Layout, first int) (all []deviation) {
	places := placesFrom(l, first)
	last := len(places) - 2
	for i, op := range places[:last+1] {
		if !l.Ops[op].Kind.Fixed() {
			continue
		}
		for to, before := range places {
			passesNext := to == i+2
			passesPrevious := to == i-1 && !l.Ops[before].Kind.Fixed() // otherwise, that one passes this one
			isOtherEnd := i == last && to == 0 && i > 1 || i == 0 && to == last+1 && to > 2
			if passesNext || passesPrevious || isOtherEnd {
				all = append(all, deviation{kind: fieldMoved, op: op, before: before})
			}
		}
	}
	return all
}

// repeats reports whether d is the habit of an earlier mistake.
func (d *deviation) repeats(earlier *deviation) bool {
	return d.kind == earlier.kind && deviationKinds[d.kind].isHabit
}

// follows reports whether d and an earlier deviation are neighboring fields that are both missing.
func (d *deviation) follows(earlier *deviation, l *layout.Layout) bool {
	return d.kind == fieldMissing && earlier.kind == fieldMissing && int(l.Ops[earlier.op].End) == d.op
}

// cost returns the surprise of the first use of a deviation.
func (d *deviation) cost(l *layout.Layout) float64 {
	cost := deviationKinds[d.kind].cost
	switch d.kind {
	case otherLength:
		usual := 4
		if l.Ops[d.op].Kind.IsString() {
			usual = 2
		}
		if d.size != 0 && d.size != usual {
			cost += rareCost
		}
		if d.size != 0 && d.n != 0 {
			cost += rareCost
		}
	case fieldWidth:
		if l.Info[d.op].Element {
			cost += rareCost
		}
	case surplus:
		if d.size == 1 || d.size == 8 {
			cost += rareCost / 2
		}
	}
	return cost
}
