package fault

import (
	"fmt"
	"maps"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/match"
)

// setter sets the value at a path of a response.
type setter struct {
	path  match.Path
	value any // a template
}

// apply sets the value in every place that the path selects. Structs and arrays on the
// way must exist; the field itself need not.
func (t *setter) apply(fields map[string]any, s scope) error {
	v, err := s.expand(t.value)
	if err != nil {
		return err
	}
	if !put(fields, t.path, v) {
		return fmt.Errorf("set: the response has no %s", t.path)
	}
	return nil
}

func put(in any, path match.Path, v any) (ok bool) {
	step, last := path[0], len(path) == 1
	switch x := in.(type) {
	case map[string]any:
		if step.Kind != match.Name {
			return false
		}
		if last {
			x[step.Text] = clone(v)
			return true
		}
		return put(x[step.Text], path[1:], v)
	case []any:
		for i := range x {
			if !step.MatchesIndex(i) {
				continue
			}
			if last {
				x[i], ok = clone(v), true
			} else if ok = put(x[i], path[1:], v); !ok {
				return false
			}
		}
	}
	return ok || step.Kind == match.Pattern // [*] may select nothing
}

// clone copies a value with everything in it, so that a change in one place does
// not show in another.
func clone(v any) any {
	switch v := v.(type) {
	case map[string]any:
		v = maps.Clone(v)
		for name := range v {
			v[name] = clone(v[name])
		}
		return v
	case []any:
		list := make([]any, len(v))
		for i := range v {
			list[i] = clone(v[i])
		}
		return list
	}
	return v
}

// errorSetter sets the error codes of a response.
type errorSetter struct {
	layout   *layout.Layout
	meanings []catalog.Meaning // by op
	code     int16
}

// set sets the error codes inside arrays or, if there are none, that of the response
// itself, because a broker reports the error of a partition with the partition.
func (e *errorSetter) set(response map[string]any) {
	if !e.in(response, 0, false) {
		e.in(response, 0, true)
	}
}

// in sets the error codes inside the struct at op parent, and its own if own is
// set. It reports whether there are any.
func (e *errorSetter) in(fields map[string]any, parent int, own bool) (found bool) {
	for op := range e.layout.Fields(parent) {
		key := e.layout.Info[op].Key
		if own && e.meanings[op].Kind == catalog.ErrorCodeValue {
			fields[key], found = e.code, true
		}
		if own && e.layout.Info[op].Type == "records" && fields[key] == nil {
			fields[key] = "" // as in Kafka's errors; librdkafka cannot read null there
		}
		elements, _ := fields[key].([]any)
		for _, x := range elements {
			if element, ok := x.(map[string]any); ok && e.in(element, op+1, true) {
				found = true
			}
		}
	}
	return found
}
