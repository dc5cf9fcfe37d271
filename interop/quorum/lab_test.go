package quorum

import (
	"fmt"
	"os"
	"testing"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// TestLab uses each key of kscope quorum lab, with jars that have no logging back end.
func TestLab(t *testing.T) {
	jars, err := lab.Fetch(t.Context(), lab.Kafka(lab.Newest))
	tool.Require(t, err)
	f := &fixture{T: t}
	if f.kscope, err = tool.Build(t.Context(), t.TempDir()); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	c := f.background("lab", jars.Dir)
	// step waits for a step. It looks at all steps since the start, because on a busy machine the
	// next election can be under way before a key has its effect.
	type line = map[string]any
	step := func(name string, fits func(line) bool) (found line) {
		t.Helper()
		var text []byte
		f.until(func() bool {
			text = c.await(`"name":"` + name + `"`)
			for _, found = range f.parse(text) {
				if found["name"] == name && (fits == nil || fits(found)) {
					return true
				}
			}
			return false
		}, func() string { return fmt.Sprintf("no such %s in:\n%s", name, text) })
		return found
	}
	// replace ends the leader, and waits until another one is elected and followed.
	replace := func(key, name string) {
		t.Helper()
		fmt.Fprint(c.stdin, key)
		ended := step(name, nil)
		followed := step("Fetch", func(l line) bool { return l["to"] != ended["to"] && l["epoch"].(float64) >= ended["epoch"].(float64) })
		step("Vote", func(l line) bool { return l["from"] == followed["to"] && l["epoch"] == followed["epoch"] })
		step("PreVote", func(l line) bool { return l["from"] == followed["to"] })
	}
	step("BeginQuorumEpoch", nil)
	replace("k", "kill")
	fmt.Fprint(c.stdin, "r")
	restarted := step("restart", nil)
	step("Fetch", func(l line) bool {
		return l["from"] == restarted["to"] && l["epoch"].(float64) >= restarted["epoch"].(float64)
	})
	replace("s", "shutdown")
	fmt.Fprint(c.stdin, "q")
	if err := c.Err(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
