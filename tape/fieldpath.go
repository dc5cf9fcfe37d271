package tape

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/match"
	"github.com/kscope/kscope/schema"
)

// at returns the value with a name or at a path inside v. The error describes the first step that fails.
func (v Value) at(text string) (Value, error) {
	if field := v.Get(text); field.Exists() {
		return field, nil
	}
	path, err := match.ParsePath(text)
	if err != nil {
		return Value{}, err
	}
	if len(path) == 0 {
		return Value{}, v.noField(text)
	}
	if r, ok := v.find(path); ok {
		return v.tape.Value(r), nil
	}
	// A tagged field that was left out has no node, so only Get finds it.
	for i, step := range path {
		v, err = v.step(step)
		if err != nil && i > 0 {
			return Value{}, fmt.Errorf("%s: %w", path[:i], err)
		}
		if err != nil {
			return Value{}, err
		}
	}
	return v, nil
}

// find follows a path from v as Tape.Find does. From a body, paths also lead into the frame and the header.
func (v Value) find(path match.Path) (Ref, bool) {
	r, ok := v.Ref()
	if !ok {
		return Ref{}, false
	}
	if found, ok := v.tape.find(r, path); ok {
		return found, true
	}
	// A field that the body has in other versions must not be mistaken for a part of the frame.
	isAbsent := slices.ContainsFunc(v.info().Absent, func(f *schema.Field) bool { return path[0].MatchesName(f.Name) })
	if v != v.tape.Body() || isAbsent {
		return Ref{}, false
	}
	return v.tape.Find(path.String())
}

// step returns the field or the element that one step of a path selects.
func (v Value) step(s match.Step) (Value, error) {
	switch s.Kind {
	case match.Name:
		if field := v.Get(s.Text); field.Exists() {
			return field, nil
		}
		return Value{}, v.noField(s.Text)
	case match.Index:
		if element := v.Index(s.Index); element.Exists() {
			return element, nil
		}
		return Value{}, v.noElement(s.Index)
	}
	return Value{}, fmt.Errorf("%s is not the index of one element", s)
}

// noElement returns the reason why Index has not found an element.
func (v Value) noElement(index int) error {
	if !v.Exists() {
		return fmt.Errorf("element %d: the value around it does not exist", index)
	}
	info, k := v.info(), v.kind()
	if !k.IsArray() && !k.IsRecords() {
		return fmt.Errorf("element %d: %s has the type %s, which is not an array", index, info.Name, info.Type)
	}
	var truncated error
	if !v.Complete() {
		truncated = v.tape.Check()
	}
	count := len(slices.Collect(v.Elements()))
	return cmp.Or(truncated, fmt.Errorf("%s has no element %d; its length is %d", info.Name, index, count))
}
