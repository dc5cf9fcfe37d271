package tool

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
)

func TestSkippable(t *testing.T) {
	t.Setenv("CI", "")
	t.Setenv("KSCOPE_REQUIRE", "")
	_, err := Path("no-such-command")
	if !Skippable(err) || Skippable(errors.New("a bug")) || Skippable(nil) {
		t.Errorf("%v must be skippable, other errors not", err)
	}
	t.Setenv("KSCOPE_REQUIRE", "1")
	if Skippable(err) {
		t.Error("KSCOPE_REQUIRE=1 must require all tools")
	}
}

func TestCommandsThatDoNotWork(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("LEFT OUT: the commands are scripts for sh")
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	for script, isMissing := range map[string]bool{
		"echo Unable to locate a Java Runtime. >&2; exit 1": true,
		`echo 'openjdk version "1.8.0_402"' >&2`:            true,
		`echo 'openjdk version "21.0.2" 2024-01-16' >&2`:    true,
		`echo 'openjdk version "25.0.3" 2026-04-21' >&2`:    false,
	} {
		if err := os.WriteFile(filepath.Join(dir, "java"), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
			t.Fatal(err)
		}
		if _, err := Path("java"); errors.Is(err, ErrMissing) != isMissing {
			t.Errorf("%s: %v", script, err)
		}
	}
}

func TestCached(t *testing.T) {
	t.Setenv("KSCOPE_CACHE", t.TempDir())
	var fills atomic.Int32
	fail := errors.New("full")
	if _, err := Cached(t.Context(), "a/b", func(string) error { return fail }); !errors.Is(err, fail) {
		t.Errorf("got %v", err)
	}
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			dir, err := Cached(t.Context(), "a/b", func(dir string) error {
				fills.Add(1)
				return os.WriteFile(filepath.Join(dir, "file"), nil, 0o644)
			})
			if _, stat := os.Stat(filepath.Join(dir, "file")); err != nil || stat != nil {
				t.Error(err, stat)
			}
		})
	}
	wg.Wait()
	if n := fills.Load(); n != 1 {
		t.Errorf("the directory was filled %d times", n)
	}
}
