package main

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/analysis/suite/vet"
	"golang.org/x/tools/go/packages"
)

// ports vets all modules with their tests for the other systems of a release. It checks the types of all packages, and
// applies the analyzers of go vet to those that have files for such a system; make form has vetted the others. That takes
// a fraction of the time of go vet, which would compile every dependency again for each system.
func ports(ctx context.Context, t *tree) (problems []string, err error) {
	folders := map[string][]string{".": {"./..."}}
	for _, name := range t.new(isGo) {
		// Other modules need not work everywhere, except for the packages of make test, and those with files for other systems.
		isNeeded := strings.HasPrefix(name, "interop/smoke/") || !host().compiles(filepath.Join(t.root, name))
		if m := t.moduleOf(name); m != "." && isNeeded {
			folders[m] = append(folders[m], filepath.Dir(filepath.Join(t.root, name)))
		}
	}
	for _, p := range []platform{{"windows", "amd64", ""}, {"darwin", "arm64", ""}} {
		for _, m := range slices.Sorted(maps.Keys(folders)) {
			found, err := p.vet(ctx, filepath.Join(t.root, m), folders[m])
			if err != nil {
				return nil, err
			}
			for _, text := range found {
				problems = append(problems, strings.TrimPrefix(text, t.root+string(filepath.Separator))+" ("+p.os+")")
			}
		}
	}
	slices.Sort(problems)
	return slices.Compact(problems), nil // a package is also a part of its test
}

// vet returns the problems of some packages in the module in dir.
func (p platform) vet(ctx context.Context, dir string, patterns []string) (found []string, err error) {
	args := []string{"list", "-deps", "-test", "-json=ImportPath,Dir,GoFiles,ImportMap,DepOnly"}
	cmd := command(ctx, dir, "go", append(args, patterns...)...)
	cmd.Env = append(cmd.Env, "GOOS="+p.os, "GOARCH="+p.arch, "CGO_ENABLED=0")
	list, err := output(cmd)
	if err != nil {
		return nil, err
	}
	checked, positions := map[string]*types.Package{}, token.NewFileSet()
	for d := json.NewDecoder(strings.NewReader(list)); d.More(); {
		l := &listed{checked: checked}
		if err := d.Decode(l); err != nil {
			return nil, fmt.Errorf("output of go list: %w", err)
		}
		if strings.HasSuffix(l.ImportPath, ".test") { // the go command has generated it
			continue
		}
		problems, err := l.check(positions, types.SizesFor("gc", p.arch))
		if err != nil {
			return nil, err
		}
		found = append(found, problems...)
	}
	return found, nil
}

// listed is a package in the output of go list, which has its imports before it.
type listed struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	DepOnly         bool

	checked map[string]*types.Package
}

// check adds the types of a package to the checked ones, and returns its problems unless it is only a dependency.
func (l *listed) check(positions *token.FileSet, sizes types.Sizes) (found []string, err error) {
	files, err := l.parse(positions)
	if err != nil {
		return nil, err
	}
	config := types.Config{Importer: l, Sizes: sizes, IgnoreFuncBodies: l.DepOnly, Error: func(err error) {
		if !l.DepOnly {
			found = append(found, err.Error())
		}
	}}
	var info *types.Info
	if !l.DepOnly && slices.ContainsFunc(l.GoFiles, func(name string) bool { return !host().compiles(filepath.Join(l.Dir, name)) }) {
		info = newInfo()
	}
	path, _, _ := strings.Cut(l.ImportPath, " ") // the name of a test follows
	pkg, _ := config.Check(path, positions, files, info)
	l.checked[l.ImportPath] = pkg
	if info == nil || found != nil {
		return found, nil
	}
	return analyze(&packages.Package{
		ID: l.ImportPath, Name: pkg.Name(), PkgPath: path, Fset: positions, Syntax: files, Types: pkg, TypesInfo: info, TypesSizes: sizes,
	})
}

func newInfo() *types.Info {
	return &types.Info{
		Types: map[ast.Expr]types.TypeAndValue{}, Instances: map[*ast.Ident]types.Instance{},
		Defs: map[*ast.Ident]types.Object{}, Uses: map[*ast.Ident]types.Object{}, Implicits: map[ast.Node]types.Object{},
		Selections: map[*ast.SelectorExpr]*types.Selection{}, Scopes: map[ast.Node]*types.Scope{}, FileVersions: map[*ast.File]string{},
	}
}

// analyze returns what go vet finds in a package.
func analyze(pkg *packages.Package) (found []string, err error) {
	results, err := checker.Analyze(vet.Suite, []*packages.Package{pkg}, nil)
	if err != nil {
		return nil, err
	}
	for _, r := range results.Roots {
		if r.Err != nil {
			return nil, fmt.Errorf("%v: %w", r, r.Err)
		}
		for _, d := range r.Diagnostics {
			found = append(found, fmt.Sprintf("%v: %s", pkg.Fset.Position(d.Pos), d.Message))
		}
	}
	return found, nil
}

func (l *listed) parse(positions *token.FileSet) (files []*ast.File, err error) {
	for _, name := range l.GoFiles {
		f, err := parser.ParseFile(positions, filepath.Join(l.Dir, name), nil, parser.ParseComments)
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

// Import implements types.Importer.
func (l *listed) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	if vendored, ok := l.ImportMap[path]; ok {
		path = vendored
	}
	if l.checked[path] == nil {
		return nil, fmt.Errorf("go list has no package %s", path)
	}
	return l.checked[path], nil
}
