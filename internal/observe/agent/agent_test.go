package agent

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestJar(t *testing.T) {
	for _, name := range []string{"HOME", "XDG_CACHE_HOME", "LocalAppData"} {
		t.Setenv(name, t.TempDir())
	}
	compiled, cached, err := Jar(t.Context(), "")
	if errors.Is(err, ErrNoCompiler) {
		t.Skip("LEFT OUT: javac is missing")
	} else if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", "")
	t.Setenv("JAVA_HOME", "")
	if jar, _, err := Jar(t.Context(), ""); err != nil || !bytes.Equal(jar, compiled) {
		t.Errorf("the cache was not used: %v", err)
	}
	if err := os.Truncate(cached, int64(len(compiled)/2)); err != nil {
		t.Fatal(err)
	}
	if _, _, err := Jar(t.Context(), ""); !errors.Is(err, ErrNoCompiler) {
		t.Errorf("with a truncated jar in the cache: %v", err)
	}
}

func TestCheck(t *testing.T) {
	dir := t.TempDir()
	for release, ok := range map[string]bool{`JAVA_VERSION="1.8.0"`: true, `MODULES="java.base java.instrument"`: true, `MODULES="java.base"`: false} {
		if err := os.WriteFile(filepath.Join(dir, "release"), []byte(release), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := Check(filepath.Join(dir, "bin", "java")); (err == nil) != ok {
			t.Errorf("%s: %v", release, err)
		}
	}
}

func TestOption(t *testing.T) {
	for jar, want := range map[string]string{"/a/x.jar": "-javaagent:/a/x.jar=f", "/a b/x.jar": `"-javaagent:/a b/x.jar=f"`, "/a=b/x.jar": "", `/a"b/x.jar`: ""} {
		if got, err := Option(jar, "f"); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %s, %v", jar, got, err)
		}
	}
}
