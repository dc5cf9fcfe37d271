package row

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/expr-lang/expr/ast"
)

// corrector is an ast.Visitor for what filters can leave out: the plural of a field, the unit
// of a duration, and which of its two times an exchange is compared by.
type corrector struct{}

// Visit implements ast.Visitor.
func (corrector) Visit(node *ast.Node) {
	switch n := (*node).(type) {
	case *ast.IdentifierNode:
		n.Value = canonical(n.Value)
	case *ast.BinaryNode:
		if slices.Contains([]string{"==", "!=", "<", "<=", ">", ">="}, n.Operator) {
			compare(n.Left, &n.Right)
			compare(n.Right, &n.Left)
		}
	}
}

// compare corrects the comparison of a field with a value.
func compare(field ast.Node, value *ast.Node) {
	f, ok := field.(*ast.IdentifierNode)
	if !ok {
		return
	}
	number, isNumber := milliseconds(*value)
	if f.Value == "time" && (isNumber || isDuration(*value)) {
		f.Value = "durationMs"
	}
	if isNumber && slices.ContainsFunc(Fields(), func(x Field) bool { return x.Name == f.Value && x.Type == "duration" }) {
		ast.Patch(value, &ast.ConstantNode{Value: number})
	}
}

// isDuration reports whether a value has a unit, see expand.
func isDuration(n ast.Node) bool { return n.Type() != nil && n.Type().String() == "time.Duration" }

func milliseconds(n ast.Node) (d time.Duration, ok bool) {
	switch n := n.(type) {
	case *ast.IntegerNode:
		return time.Duration(n.Value) * time.Millisecond, true
	case *ast.FloatNode:
		return time.Duration(n.Value * float64(time.Millisecond)), true
	}
	return 0, false
}

// clock is a time that filters accept, with or without a date.
var clock = regexp.MustCompile(`^(\d{4}-\d\d-\d\d )?\d\d:\d\d(:\d\d(\.\d{1,6})?)?$`)

// times compares a time with a text such as 15:04, in the time zone of the list and with the
// precision of the text.
func times(operator, name string, holds func(order int) bool) overload {
	return overload{operator, name, func(p ...any) (any, error) {
		at, want := p[0].(time.Time).Format("2006-01-02 15:04:05.000000"), p[1].(string)
		if !clock.MatchString(want) {
			return false, fmt.Errorf("expected a time such as 15:04 or 2006-01-02 15:04:05, found %q", want)
		}
		if !strings.Contains(want, " ") {
			_, at, _ = strings.Cut(at, " ")
		}
		return holds(strings.Compare(at[:len(want)], want)), nil
	}, []any{new(func(time.Time, string) bool)}}
}
