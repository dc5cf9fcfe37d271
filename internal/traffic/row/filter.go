package row

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/file"
	"github.com/expr-lang/expr/vm"

	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Filter selects rows.
type Filter struct {
	program *vm.Program
	machine vm.VM
	codec   *message.Codec
	terms   []bodyTerm
	bodies  Bodies // of the current row
}

// Bodies returns the body of the request or the response of a row. Filters call it only for terms about
// fields of messages.
type Bodies func(response bool) tape.Value

// NewFilter compiles an expression. The error has the place in the text and suggests
// names for misspelled fields.
func NewFilter(c *message.Codec, text string) (*Filter, error) {
	f := &Filter{codec: c}
	source, places, err := f.expand(text)
	if err != nil {
		return nil, err
	}
	// With a pointer as the environment, the program would look up fields by name in each row.
	options := []expr.Option{expr.Env(Row{}), expr.AsBool(), expr.Patch(corrector{}), expr.Function("bodyTerm", f.holds, new(func(int) bool))}
	for _, o := range overloads {
		options = append(options, expr.Function(o.name, o.call, o.types...), expr.Operator(o.operator, o.name))
	}
	if f.program, err = expr.Compile(source, options...); err != nil {
		return nil, describe(err, text, places)
	}
	return f, nil
}

// holds evaluates the term with the given index.
func (f *Filter) holds(index ...any) (any, error) {
	if f.bodies == nil {
		return false, errors.New("request and response are not available here")
	}
	t := &f.terms[index[0].(int)]
	body := f.bodies(t.response)
	return body.Exists() && t.Holds(body), nil
}

// Matches reports whether the filter selects a row. Without messages, bodies is nil.
func (f *Filter) Matches(r *Row, bodies Bodies) (bool, error) {
	f.bodies = bodies
	v, err := f.machine.Run(f.program, r)
	if err != nil {
		return false, err
	}
	matches, _ := v.(bool)
	return matches, nil
}

// special matches a text in quotes and, outside of those, a number with a unit or a field of a message.
var special = regexp.MustCompile("\"(?:[^\"\\\\]|\\\\.)*\"|'(?:[^'\\\\]|\\\\.)*'|`[^`]*`|\\b([0-9]+(?:\\.[0-9]+)?)(us|µs|ms|s|m|h|B|kB|MB|GB|KiB|MiB|GiB)\\b|" + bodyPattern)

// sizes are the units of sizes in bytes.
var sizes = map[string]float64{"B": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30}

// place is a difference between the offsets in two texts from an offset on.
type place struct{ from, shift int }

// expand replaces units and fields of messages, which the language lacks, with expressions. It
// also returns how offsets have changed.
func (f *Filter) expand(text string) (string, []place, error) {
	var b strings.Builder
	var places []place
	last := 0
	for _, m := range special.FindAllStringSubmatchIndex(text, -1) {
		if m[2] < 0 && m[6] < 0 {
			continue // in quotes
		}
		b.WriteString(text[last:m[0]])
		if m[6] >= 0 {
			term, err := parseTerm(f.codec, text[m[0]:m[1]])
			if err != nil {
				return "", nil, fmt.Errorf("filter: character %d: %w", m[0]+1, err)
			}
			fmt.Fprintf(&b, "bodyTerm(%d)", len(f.terms))
			f.terms = append(f.terms, term)
		} else if size, ok := sizes[text[m[4]:m[5]]]; ok {
			n, _ := strconv.ParseFloat(text[m[2]:m[3]], 64) // the pattern allows only numbers
			b.WriteString(strconv.FormatFloat(n*size, 'f', -1, 64))
		} else {
			fmt.Fprintf(&b, "duration(%q)", text[m[0]:m[1]])
		}
		last = m[1]
		places = append(places, place{b.Len(), last - b.Len()})
	}
	return b.String() + text[last:], places, nil
}

// describe returns an error of the compiler with its place in the original text.
func describe(err error, text string, places []place) error {
	var e *file.Error
	if !errors.As(err, &e) {
		return err
	}
	at := e.From
	for _, p := range slices.Backward(places) {
		if e.From >= p.from {
			at += p.shift
			break
		}
	}
	message := e.Message
	if strings.HasSuffix(message, `Operator("=")`) {
		message = "expected ==, found =" + asFilter(text)
	}
	if name, ok := strings.CutPrefix(message, "unknown name "); ok {
		message = "unknown field " + name
		message += cmp.Or(Suggest(name, Fields()), "; see kscope capture --fields, or enclose a text in quotes inside of the filter's quotes")
	}
	return fmt.Errorf("filter: character %d: %s", min(max(at, 0), len(text))+1, message)
}

// condition matches a comparison as kscope decode --where has it.
var condition = regexp.MustCompile(`^([a-zA-Z]+)=([\w.-]+)$`)

// asFilter returns a hint with the filter for conditions such as api=Produce, or "".
func asFilter(text string) string {
	var terms []string
	for word := range strings.FieldsSeq(text) {
		m := condition.FindStringSubmatch(word)
		if m == nil || find(m[1]) == nil {
			return ""
		}
		if strings.HasPrefix(find(m[1]).Type, "text") {
			m[2] = strconv.Quote(m[2])
		}
		terms = append(terms, m[1]+" == "+m[2])
	}
	return "; write '" + strings.Join(terms, " && ") + "'"
}

// overload lets an operator compare a field of several values with a single one, or a time with
// a text.
type overload struct {
	operator, name string
	call           func(params ...any) (any, error)
	types          []any
}

var overloads = []overload{
	texts("==", "anyIs", func(v, want string) bool { return v == want }),
	texts("startsWith", "anyStartsWith", strings.HasPrefix),
	texts("endsWith", "anyEndsWith", strings.HasSuffix),
	texts("contains", "anyContains", strings.Contains),
	{"!=", "noneIs", func(p ...any) (any, error) {
		return !slices.Contains(p[0].(Names), p[1].(string)), nil
	}, []any{new(func(Names, string) bool)}},
	{"!=", "noNumberIs", func(p ...any) (any, error) {
		return !slices.Contains(p[0].(Ints), p[1].(int)), nil
	}, []any{new(func(Ints, int) bool)}},
	{"==", "anyNumberIs", func(p ...any) (any, error) {
		return slices.Contains(p[0].(Ints), p[1].(int)), nil
	}, []any{new(func(Ints, int) bool)}},
	times("==", "isAt", func(order int) bool { return order == 0 }),
	times("<", "isBefore", func(order int) bool { return order < 0 }),
	times("<=", "isNotAfter", func(order int) bool { return order <= 0 }),
	times(">", "isAfter", func(order int) bool { return order > 0 }),
	times(">=", "isNotBefore", func(order int) bool { return order >= 0 }),
}

func texts(operator, name string, matches func(v, want string) bool) overload {
	return overload{operator, name, func(p ...any) (any, error) {
		return slices.ContainsFunc(p[0].(Names), func(v string) bool { return matches(v, p[1].(string)) }), nil
	}, []any{new(func(Names, string) bool)}}
}
