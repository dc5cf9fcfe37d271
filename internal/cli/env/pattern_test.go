package env

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func createFiles(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestExpand(t *testing.T) {
	t.Chdir(t.TempDir())
	createFiles(t, "a.log", "b.log", "order", "logs[1]/shop-0/x", "logs[1]/shop-1/x")
	for args, want := range map[string][2]string{
		"*.log":            {"a.log b.log", "a.log b.log"},
		"a.log logs[1]/s*": {"a.log logs[1]/shop-0 logs[1]/shop-1", "a.log logs[1]/shop-0 logs[1]/shop-1"},
		"a.log ?.log*":     {"a.log a.log b.log", "a.log a.log b.log"},
		"a* ord*":          {"a.log order", "a.log ord*"},
		"*.txt - a[":       {"*.txt - a[", "*.txt - a["},
	} {
		for i, expand := range []func([]string) []string{ExpandFiles, ExpandPaths} {
			if got := filepath.ToSlash(strings.Join(expand(strings.Fields(args)), " ")); got != want[i] {
				t.Errorf("%s: got %s, want %s", args, got, want[i])
			}
		}
	}
}

func TestPatternInAnyCase(t *testing.T) {
	if got, want := inAnyCase(`C:\Logs\a-*\[[]1].L?`), `C:\Logs\[aA]-*\[[]1].[lL]?`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNamesFile(t *testing.T) {
	t.Chdir(t.TempDir())
	for arg, want := range map[string]bool{
		`C:\my data\app.log`: true, `C:\logs`: true, `c:/logs`: true, `C:app.log`: true, `logs\app`: true, `\\server\share\a`: true, "app*": true,
		"c:9092": false, "c": false, "a.example:9092": false, "SSL://c:9093": false, "[::1]:9092": false, "*:9092": false,
	} {
		if got := NamesFile(arg); got != want {
			t.Errorf("%s: got %v", arg, got)
		}
	}
}

// TestClustersInTwoFolders has the folders of macOS.
func TestClusterNames(t *testing.T) {
	for name, want := range map[string]bool{
		"prod": true, "_eu-1.old": true, "7 up+a@b": true, "pru\u0308fung": true, "生产": true,
		"": false, "-v": false, ".env": false, "\u0308": false, "a/b": false, `a\b`: false, "a,b": false, "a:9092": false, "a\n": false, "a\xff": false,
	} {
		if isClusterName(name) != want {
			t.Errorf("%q: got %t", name, !want)
		}
	}
}

func TestClustersInTwoFolders(t *testing.T) {
	t.Chdir(t.TempDir())
	createFiles(t, "Library/prod.properties", "Library/old.env", ".config/prod.properties", ".config/test.yml")
	all, err := clustersInFolders([]string{"Library", "missing", ".config"})
	var files []string
	for _, c := range all {
		files = append(append(files, filepath.ToSlash(c.File)), c.others...)
	}
	if got, want := strings.Join(files, " "), "Library/old.env Library/prod.properties .config/test.yml"; got != want || err != nil {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}

func TestClusterInTheHomeFolder(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", "")
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	file := filepath.Join(home, ".config", "kscope", "clusters", "at-home.properties")
	createFiles(t, file)
	if c := ClusterNamed("at-home"); c == nil || c.File != file {
		t.Errorf("got %+v, want %s", c, file)
	}
}
