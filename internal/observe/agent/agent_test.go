package agent

import (
	"errors"
	"os"
	"testing"

	"github.com/kscope/kscope/internal/observe/cache"
)

func TestInstall(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	folder, compiled := cache.Folder(t.TempDir()), 0
	install := func() (string, error) { return Install(t.Context(), folder, "", func() { compiled++ }) }
	jar, err := install()
	if errors.Is(err, ErrNoCompiler) {
		t.Skip("LEFT OUT: javac is missing")
	} else if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", "")
	t.Setenv("JAVA_HOME", "")
	if again, err := install(); err != nil || again != jar {
		t.Errorf("the cache was not used: %v", err)
	}
	if err := os.Truncate(jar, 1000); err != nil {
		t.Fatal(err)
	}
	if _, err := install(); !errors.Is(err, ErrNoCompiler) {
		t.Errorf("with a truncated jar in the cache: %v", err)
	}
	if compiled != 1 {
		t.Errorf("%d compilations were announced, want 1", compiled)
	}
}

func TestOption(t *testing.T) {
	for jar, want := range map[string]string{"/a/x.jar": "-javaagent:/a/x.jar=f", "/a b/x.jar": `"-javaagent:/a b/x.jar=f"`, "/a=b/x.jar": "", `/a"b/x.jar`: ""} {
		if got, err := Option(jar, "f"); got != want || (err != nil) != (want == "") {
			t.Errorf("%s: got %s, %v", jar, got, err)
		}
	}
}
