package profile

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value/format"
)

// Usual is what the fields of some values of JSON have in common. It compares a value as [Neighbors] does.
type Usual struct {
	Values int // the number of those that are an object or an array

	fields *pattern
}

// UsualOf returns what some values have in common, or nil if fewer than [Least] of them have fields.
func UsualOf(values [][]byte) *Usual {
	fields, count := fieldPart(nil).patternOf(lists.Map(values, plainEntry))
	if fields == nil {
		return nil
	}
	return &Usual{count, fields}
}

// plainEntry returns a record that has only a value of JSON without a prefix, or nothing.
func plainEntry(value []byte) *entry {
	if f := format.Of(value); f.Kind == format.JSON {
		return &entry{format: f, value: value}
	}
	return &entry{}
}

// Misfits returns the fields that have another type in a value, and those that it lacks although all others have them.
// A further field is no misfit, because most consumers ignore it.
func (u *Usual) Misfits(value []byte) (all []traffic.Trait) {
	for _, d := range fieldPart(nil).differences(u.fields, []*entry{plainEntry(value)}) {
		if !d.IsAddition() {
			all = append(all, d.Trait)
		}
	}
	return all
}
