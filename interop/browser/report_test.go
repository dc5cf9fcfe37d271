package browser_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/kscope/kscope/interop/browser"
	"github.com/kscope/kscope/interop/tool"
)

// openReport opens the page about a saved check, in which two groups have stopped.
func openReport(t *testing.T, l *lab) *browser.Page {
	t.Helper()
	const check = "../../cmd/kscope/testdata/released/596953f2/check-since.jsonl.gz"
	dir := t.TempDir()
	program, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	page, err := exec.CommandContext(t.Context(), program, "doctor", check, "-o", "html").Output()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "report.html"), page, 0o600); err != nil {
		t.Fatal(err)
	}
	p := l.Page(t, "file://"+filepath.ToSlash(dir))
	p.Open("report.html")
	return p
}

func TestReportNeedsNoClick(t *testing.T) {
	axe, err := browser.Axe(t.Context())
	tool.Require(t, err)
	p := openReport(t, open(t))
	p.Size(1440, 900)
	p.WaitText(".course", "17:46:31, ongoing")
	p.Wait("document.querySelector('article .picture').getBoundingClientRect().bottom < 900")
	p.Wait("[...document.querySelectorAll('article.warning :is(.facts, .picture)')].filter(e => e.checkVisibility()).length == 4")
	p.Wait("document.scripts.length == 0 && !document.querySelector('[src], link')")
	wantAccessible(t, p, axe)
	p.Phone()
	wantNarrow(t, p)
}
