package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/kscope/kscope"

func apidiff(ctx context.Context, t *tree) (problems []string, err error) {
	program, err := goTool(ctx, apidiffCommand)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(t.root, home, "testdata")
	releases, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	tmp, err := os.MkdirTemp("", "kscope-api-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	current, old := filepath.Join(tmp, "current"), filepath.Join(tmp, "old")
	if _, err := output(command(ctx, t.root, program, "-m", "-w", current, module)); err != nil {
		return nil, err
	}
	for _, r := range releases {
		if _, err := output(command(ctx, filepath.Join(dir, r.Name()), program, "-m", "-w", old, module)); err != nil {
			return nil, fmt.Errorf("release %s: %w", r.Name(), err)
		}
		report, err := output(command(ctx, t.root, program, "-m", "-incompatible", old, current))
		if err != nil {
			return nil, err
		}
		lost, err := os.ReadFile(filepath.Join(dir, r.Name(), "lost.txt"))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, change := range breaks(report, lines(string(lost))) {
			problems = append(problems, "since release "+r.Name()+": "+change)
		}
	}
	return problems, nil
}

// breaks returns the changes in a report of apidiff, except for those of lost names.
func breaks(report string, lost []string) (changes []string) {
	for _, line := range lines(report) {
		change, ok := strings.CutPrefix(line, "- ")
		name, what, _ := strings.Cut(strings.TrimPrefix(change, "./"), ": ")
		if ok && !slices.Contains(lost, name) && !onlyMoved(what) {
			changes = append(changes, name+": "+what)
		}
	}
	return changes
}

// internalPackage matches the qualifier of an internal type.
var internalPackage = regexp.MustCompile(regexp.QuoteMeta(module) + `/internal/[\w/]+\.`)

// onlyMoved reports whether a change is only that of the package of an internal type, which
// other modules cannot name.
func onlyMoved(change string) bool {
	from, to, ok := strings.Cut(strings.TrimPrefix(change, "changed from "), " to ")
	return ok && internalPackage.MatchString(from) && internalPackage.ReplaceAllString(from, "") == internalPackage.ReplaceAllString(to, "")
}
