package main

import (
	"context"
	"path/filepath"
)

// actionlint checks the workflows for GitHub.
func actionlint(ctx context.Context, t *tree) ([]string, error) {
	files, _ := filepath.Glob(filepath.Join(t.root, ".github", "workflows", "*.yml")) // the pattern is valid
	if files == nil {
		return nil, nil
	}
	program, err := goTool(ctx, actionlintCommand)
	if err != nil {
		return nil, err
	}
	// The result must not depend on which other linters are installed.
	args := append([]string{"-oneline", "-shellcheck=", "-pyflakes="}, files...)
	return complaints(command(ctx, t.root, program, args...))
}
