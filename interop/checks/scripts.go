package main

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

func eslint(ctx context.Context, t *tree) ([]string, error) {
	files := t.new(isScript)
	dir, err := nodeTools(ctx)
	if err != nil || len(files) == 0 {
		return nil, err
	}
	args := []string{"--config", filepath.Join(dir, "eslint.config.mjs"), "--max-warnings", "0"}
	return complaints(command(ctx, t.root, filepath.Join(dir, "node_modules", ".bin", "eslint"), append(args, files...)...))
}

// tsc checks each folder on its own, because the scripts of a page share their global names.
func tsc(ctx context.Context, t *tree) ([]string, error) {
	dir, err := nodeTools(ctx)
	if err != nil {
		return nil, err
	}
	args := []string{"--noEmit", "--allowJs", "--checkJs", "--strict", "--skipLibCheck", "--pretty", "false",
		"--target", "es2023", "--module", "nodenext", "--lib", "es2023,dom", "--types", "node",
		"--typeRoots", filepath.Join(dir, "node_modules", "@types"), filepath.Join(dir, "pages.d.ts")}
	return byFolder(t.new(isScript), func(files []string) ([]string, error) {
		return complaints(command(ctx, t.root, filepath.Join(dir, "node_modules", ".bin", "tsc"), slices.Concat(args, files)...))
	})
}

func ruff(ctx context.Context, t *tree) ([]string, error) {
	files := t.new(isPython)
	dir, err := pythonTools(ctx)
	if err != nil || len(files) == 0 {
		return nil, err
	}
	args := []string{"check", "--isolated", "--no-cache", "--quiet", "--output-format", "concise"}
	return complaints(command(ctx, t.root, filepath.Join(dir, "bin", "ruff"), append(args, files...)...))
}

// mypy checks each folder on its own, because files with the same name are the same module.
func mypy(ctx context.Context, t *tree) ([]string, error) {
	dir, err := pythonTools(ctx)
	if err != nil {
		return nil, err
	}
	// Tests install the client libraries that their programs import when they run.
	args := []string{"-m", "mypy", "--strict", "--ignore-missing-imports", "--allow-untyped-calls", "--follow-imports", "silent",
		"--no-error-summary", "--no-site-packages", "--cache-dir", os.DevNull}
	return byFolder(slices.DeleteFunc(t.new(isPython), isPythonTest), func(files []string) ([]string, error) {
		cmd := command(ctx, t.root, "python3", slices.Concat(args, files)...)
		cmd.Env = append(cmd.Env, "PYTHONPATH="+dir)
		return complaints(cmd)
	})
}

func isPythonTest(name string) bool {
	return strings.HasPrefix(path.Base(name), "test_") || strings.HasSuffix(name, "_test.py") || inFolder(name, "tests") || inFolder(name, "testdata")
}

// byFolder calls check with the files of each folder, and joins the results.
func byFolder(files []string, check func(files []string) ([]string, error)) (problems []string, err error) {
	for len(files) > 0 {
		var same, others []string
		for _, name := range files {
			if path.Dir(name) == path.Dir(files[0]) {
				same = append(same, name)
			} else {
				others = append(others, name)
			}
		}
		found, err := check(same)
		if err != nil {
			return nil, err
		}
		problems, files = append(problems, found...), others
	}
	return problems, nil
}
