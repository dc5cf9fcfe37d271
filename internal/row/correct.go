package row

import (
	"bytes"
	"fmt"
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

// clockShape has a zero for each digit of a time with its date, as filters accept it.
const (
	clockShape = "0000-00-00 00:00:00.000000"
	dateLength = len("0000-00-00 ")
)

// clockAt returns the index in clockShape at which a time in a filter begins. It can lack the date, the
// seconds, and some or all digits of their fraction.
func clockAt(text string) (from int, ok bool) {
	if !strings.Contains(text, " ") {
		from = dateLength
	}
	n := from + len(text) - dateLength
	if n != len("00:00") && n != len("00:00:00") && n <= len("00:00:00.") || from+len(text) > len(clockShape) {
		return 0, false
	}
	for i, c := range []byte(text) {
		if shape := clockShape[from+i]; c != shape && (shape != '0' || c < '0' || c > '9') {
			return 0, false
		}
	}
	return from, true
}

// clockText returns a time in the form of clockShape. Format would take five times as long.
func clockText(at time.Time) (text [len(clockShape)]byte) {
	copy(text[:], clockShape)
	year, month, day := at.Date()
	hour, minute, second := at.Clock()
	for _, f := range [...]struct{ last, value int }{{3, min(year, 9999)}, {6, int(month)}, {9, day}, {12, hour}, {15, minute}, {18, second}, {25, at.Nanosecond() / 1000}} {
		for ; f.value > 0; f.last, f.value = f.last-1, f.value/10 {
			text[f.last] = '0' + byte(f.value%10)
		}
	}
	return text
}

// times compares a time with a text such as 15:04, in the time zone of the list and with the
// precision of the text.
func times(operator, name string, holds func(order int) bool) overload {
	return overload{operator, name, func(p ...any) (any, error) {
		at, want := clockText(p[0].(time.Time)), p[1].(string)
		from, ok := clockAt(want)
		if !ok {
			return false, fmt.Errorf("expected a time such as 15:04 or 2006-01-02 15:04:05, found %q", want)
		}
		return holds(bytes.Compare(at[from:from+len(want)], []byte(want))), nil
	}, []any{new(func(time.Time, string) bool)}}
}
