package lint

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// The limits of Form.
const (
	maxClauses = 3
	maxColumns = 150 // a tab counts as one
)

// diagnosis is the folder whose code consists of conditions, which are hard to read if they are packed.
const diagnosis = "internal/diagnosis"

// Form reports packed lines and unnamed thresholds in the packages of the diagnosis.
func Form(t *Tree) (found []Finding) {
	for _, p := range t.Packages {
		if !in(p.Dir, diagnosis) {
			continue
		}
		for _, f := range p.Files {
			if !f.Test && !ast.IsGenerated(f.Syntax) {
				found = append(found, t.form(f)...)
			}
		}
	}
	return found
}

func (t *Tree) form(f *File) (found []Finding) {
	operators := map[int]int{} // && and || on each line
	ast.Inspect(f.Syntax, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.GenDecl:
			return n.Tok != token.CONST
		case *ast.IfStmt:
			found = append(found, t.head(n.Init)...)
		case *ast.SwitchStmt:
			found = append(found, t.head(n.Init)...)
		case *ast.BinaryExpr:
			line := t.Fset.Position(n.OpPos).Line
			if n.Op == token.LAND || n.Op == token.LOR {
				operators[line]++
				if operators[line] == maxClauses {
					found = append(found, t.at(n, "the line has more than %d clauses; name a condition", maxClauses))
				}
			}
		case *ast.SelectorExpr:
			if isUnit(n) {
				found = append(found, t.at(n, "the duration has no name; declare a constant"))
			}
		}
		return true
	})
	for i, line := range strings.Split(f.Text, "\n") {
		if len(line) > maxColumns {
			found = append(found, Finding{File: f.Path, Line: i + 1, Text: "the line is too long"})
		}
	}
	return found
}

// head reports a statement before a condition, unless it only declares variables.
func (t *Tree) head(s ast.Stmt) []Finding {
	if a, ok := s.(*ast.AssignStmt); s == nil || ok && a.Tok == token.DEFINE {
		return nil
	}
	return []Finding{t.at(s, "the head of the statement has an effect; give it a line")}
}

// isUnit reports whether an expression is one of the durations of package time.
func isUnit(e *ast.SelectorExpr) bool {
	x, ok := e.X.(*ast.Ident)
	return ok && x.Name == "time" && slices.Contains([]string{"Microsecond", "Millisecond", "Second", "Minute", "Hour"}, e.Sel.Name)
}
