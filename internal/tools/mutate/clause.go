package mutate

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
)

// Clause is an operand of && or ||.
type Clause struct {
	Place token.Position
	Text  string // on one line

	end     int  // offset in the file
	neutral bool // the value with which it has no effect
}

// String returns the place and the text, in the form that editors can follow.
func (c Clause) String() string { return fmt.Sprintf("%s: %s", c.Place, c.Text) }

// source is a Go file.
type source struct {
	text []byte
	pkg  string // the name of its package
}

// parse returns a file and its clauses.
func parse(name string) (source, []Clause, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return source{}, nil, err
	}
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, text, parser.SkipObjectResolution)
	if err != nil {
		return source{}, nil, err
	}
	var all []Clause
	ast.Inspect(file, func(n ast.Node) bool {
		if d, ok := n.(*ast.GenDecl); ok && d.Tok == token.CONST {
			return false // a constant cannot have a switch
		}
		e := logical(n)
		if e == nil {
			return true
		}
		for _, operand := range []ast.Expr{e.X, e.Y} {
			if logical(ast.Unparen(operand)) == nil {
				from, to := files.Position(operand.Pos()), files.Position(operand.End()).Offset
				words := strings.Fields(string(text[from.Offset:to]))
				all = append(all, Clause{from, strings.Join(words, " "), to, e.Op == token.LAND})
			}
		}
		return true
	})
	return source{text, file.Name.Name}, all, nil
}

// logical returns a node if it is an expression with && or ||, and otherwise nil.
func logical(n ast.Node) *ast.BinaryExpr {
	if e, ok := n.(*ast.BinaryExpr); ok && (e.Op == token.LAND || e.Op == token.LOR) {
		return e
	}
	return nil
}

// guarded returns the text of a file with a switch around each of its clauses in a list. The index in
// the list selects a clause.
func guarded(name string, text []byte, clauses []Clause) []byte {
	type insertion struct {
		at   int
		text string
	}
	var all []insertion
	for i, c := range clauses {
		if c.Place.Filename == name {
			all = append(all, insertion{c.Place.Offset, fmt.Sprintf("mutated(%q, %t, ", fmt.Sprint(i), c.neutral)}, insertion{c.end, ")"})
		}
	}
	slices.SortFunc(all, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	var out []byte
	done := 0
	for _, x := range all {
		out = append(append(out, text[done:x.at]...), x.text...)
		done = x.at
	}
	return append(out, text[done:]...)
}

// The variables of the environment that control the switches.
const (
	offVariable = "KSCOPE_MUTATE_OFF" // the clause to disable
	logVariable = "KSCOPE_MUTATE_LOG" // the file that gets the clauses that decide something
)

// switches is the file that is added to each package, without its first line.
const switches = `
import ("os"; "sync")

var mutatedOff, mutatedLog = os.Getenv("` + offVariable + `"), os.Getenv("` + logVariable + `")
var mutatedSeen sync.Map

func mutated(id string, neutral, value bool) bool {
	if value == neutral || id == mutatedOff {
		return neutral
	}
	if mutatedLog != "" {
		if _, seen := mutatedSeen.LoadOrStore(id, true); !seen {
			f, _ := os.OpenFile(mutatedLog, os.O_APPEND|os.O_WRONLY, 0)
			f.WriteString(id + "\n")
			f.Close()
		}
	}
	return value
}
`
