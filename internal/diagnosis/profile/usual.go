package profile

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// Usual is what the fields of some values of JSON have in common. It compares a value as [Neighbors] does.
type Usual struct {
	Values int // the number of those that are an object or an array

	fields pattern
}

// UsualOf returns what some values have in common, or nil if fewer than [Least] of them have fields.
func UsualOf(values [][]byte) *Usual {
	known := lists.Where(lists.Map(values, parse), func(v any) bool { return v != nil })
	if len(known) < Least {
		return nil
	}
	u := &Usual{Values: len(known)}
	u.fields.learn(known, 0)
	return u
}

// Misfits returns the fields that have another type in a value, and those that it lacks although all others have them.
// A further field is no misfit, because most consumers ignore it.
func (u *Usual) Misfits(value []byte) (all []traffic.Trait) {
	fields := part{traffic.FieldPart, func(*neighbor) any { return parse(value) }}
	for _, d := range fields.differences(&u.fields, []*neighbor{{}}) {
		if !d.IsAddition() {
			all = append(all, d.Trait)
		}
	}
	return all
}
