package main

import (
	"context"
	"fmt"
	"go/format"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// writeAPI writes a module with the declarations of the public packages in root to a new folder.
func writeAPI(ctx context.Context, root, dir string) error {
	list, err := output(command(ctx, root, "go", "list", "-pgo=off", "-export", "-f", "{{.ImportPath}} {{.Export}}", "./..."))
	if err != nil {
		return err
	}
	exports := map[string]string{}
	for _, line := range lines(list) {
		path, file, _ := strings.Cut(line, " ")
		exports[path] = file
	}
	imp := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	a := &api{packages: map[*types.Package]*source{}, seen: map[types.Object]bool{}}
	for _, path := range slices.Sorted(maps.Keys(exports)) {
		if inFolder(path+"/", "internal") || inFolder(path, "cmd") || exports[path] == "" {
			continue
		}
		pkg, err := imp.Import(path)
		if err != nil {
			return err
		}
		for _, name := range pkg.Scope().Names() {
			if token.IsExported(name) {
				a.declare(pkg.Scope().Lookup(name))
			}
		}
	}
	if err := os.Mkdir(dir, 0o755); err != nil {
		return err
	}
	for _, s := range a.packages {
		if err := s.write(filepath.Join(dir, strings.TrimPrefix(s.pkg.Path(), module))); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module "+module+"\n\ngo 1.27\n"), 0o644)
}

// An api has the exported declarations, and those of the other types that they refer to.
type api struct {
	packages map[*types.Package]*source
	seen     map[types.Object]bool
}

// A source is the only file of a package.
type source struct {
	pkg     *types.Package
	imports map[string]string // paths by name
	decls   []string
}

func (a *api) declare(o types.Object) {
	if a.seen[o] || o.Pkg() == nil || !strings.HasPrefix(o.Pkg().Path(), module) {
		return
	}
	a.seen[o] = true
	s := a.packages[o.Pkg()]
	if s == nil {
		s = &source{pkg: o.Pkg(), imports: map[string]string{}}
		a.packages[o.Pkg()] = s
	}
	var text string
	switch o := o.(type) {
	case *types.Const:
		text = fmt.Sprintf("const %s = %s", o.Name(), o.Val().ExactString())
		if b, ok := o.Type().(*types.Basic); !ok || b.Info()&types.IsUntyped == 0 {
			text = fmt.Sprintf("const %s %s = %s", o.Name(), a.name(s, o.Type()), o.Val().ExactString())
		} else if b.Kind() == types.UntypedRune {
			text += ` + '\x00'`
		}
	case *types.Var:
		text = "var " + o.Name() + " " + a.name(s, o.Type())
	case *types.Func:
		text = a.function(s, "", o)
	case *types.TypeName:
		text = a.typeDecl(s, o)
	}
	s.decls = append(s.decls, text)
}

func (a *api) function(s *source, receiver string, f *types.Func) string {
	return "func " + receiver + f.Name() + strings.TrimPrefix(a.name(s, f.Type()), "func") + " { panic(0) }"
}

func (a *api) typeDecl(s *source, o *types.TypeName) string {
	named, ok := o.Type().(*types.Named)
	if !ok || o.IsAlias() {
		return "type " + o.Name() + " = " + a.name(s, types.Unalias(o.Type()))
	}
	text := "type " + a.name(s, named) + " " + a.definition(s, named.Underlying())
	for m := range named.Methods() {
		if m.Exported() {
			text += "\n" + a.function(s, "(_ "+a.name(s, m.Signature().Recv().Type())+") ", m)
		}
	}
	return text
}

// definition returns an underlying type. The unexported fields of a struct are replaced by one
// that keeps it comparable or incomparable.
func (a *api) definition(s *source, t types.Type) string {
	st, ok := t.(*types.Struct)
	if !ok {
		return a.name(s, t)
	}
	fields, hidden := "", ""
	for f := range st.Fields() {
		switch {
		case f.Embedded():
			fields += a.name(s, f.Type()) + "\n"
		case f.Exported():
			fields += f.Name() + " " + a.name(s, f.Type()) + "\n"
		case types.Comparable(st):
			hidden = "_ int\n"
		default:
			hidden = "_ func()\n"
		}
	}
	return "struct {\n" + fields + hidden + "}"
}

// name returns a type as it is written in a source, and declares the types in it.
func (a *api) name(s *source, t types.Type) string {
	a.follow(t)
	return types.TypeString(t, func(p *types.Package) string {
		if p == s.pkg {
			return ""
		}
		name := p.Name()
		for s.imports[name] != "" && s.imports[name] != p.Path() {
			name += "_"
		}
		s.imports[name] = p.Path()
		return name
	})
}

func (a *api) follow(t types.Type) {
	switch t := t.(type) {
	case *types.Alias:
		a.declare(t.Obj())
	case *types.Named:
		a.declare(t.Obj())
		for arg := range t.TypeArgs().Types() {
			a.follow(arg)
		}
	case *types.Map:
		a.follow(t.Key())
		a.follow(t.Elem())
	case interface{ Elem() types.Type }:
		a.follow(t.Elem())
	case *types.Union:
		for term := range t.Terms() {
			a.follow(term.Type())
		}
	case *types.Signature:
		for p := range t.TypeParams().TypeParams() {
			a.follow(p.Constraint())
		}
		for _, v := range slices.AppendSeq(slices.Collect(t.Params().Variables()), t.Results().Variables()) {
			a.follow(v.Type())
		}
	case *types.Struct:
		for f := range t.Fields() {
			a.follow(f.Type())
		}
	case *types.Interface:
		for m := range t.ExplicitMethods() {
			a.follow(m.Type())
		}
		for e := range t.EmbeddedTypes() {
			a.follow(e)
		}
	}
}

// generatedName matches the names that the compiler gives to results.
var generatedName = regexp.MustCompile(`#rv\d+ `)

func (s *source) write(dir string) error {
	text := "// Code generated by go run ./checks -release. DO NOT EDIT.\n\npackage " + s.pkg.Name() + "\n\n"
	for _, name := range slices.Sorted(maps.Keys(s.imports)) {
		text += fmt.Sprintf("import %s %q\n", name, s.imports[name])
	}
	slices.Sort(s.decls)
	text += generatedName.ReplaceAllString(strings.Join(s.decls, "\n"), "") + "\n"
	formatted, err := format.Source([]byte(text))
	if err != nil {
		return fmt.Errorf("declarations of %s: %w", s.pkg.Path(), err)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "api.go"), formatted, 0o644)
}
