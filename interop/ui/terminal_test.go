package ui_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/tool"
)

func (s *scene) terminal(t *testing.T) {
	path, err := tool.Path("tmux")
	tool.Require(t, err)
	dir := t.TempDir()
	tmux := func(args ...string) []byte {
		cmd := exec.Command(path, append([]string{"-u", "-f", "/dev/null", "-S", "socket"}, args...)...)
		cmd.Dir, cmd.Env = dir, s.env
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("tmux %v: %v: %s", args, err, out)
		}
		return out
	}
	tmux("new-session", "-d", "-x", "80", "-y", "24", s.kscope, "ui", "prod", "--tui", "--interval", "1s", "--timeout", "120")
	defer tmux("kill-server")
	for _, step := range []struct{ keys, want string }{
		{"", `1 Problems`},
		{"3", `prod › Topics.*\norders +2 .*3,000`},
		{"?", `sort by the next column`},
		{"Escape", `prod › Topics`},
		{"/ orders", `Topics \(2\)`},
		{"Enter Enter", `The newest in orders are JSON`},
		{"End", `retention.ms +259200000 \(3 d\).*LEADER +REPLICAS +ISR`},
		{"r", `VALUE *\n[^\n]+ 1 +1499 +order-2999`},
		{"g start Enter", `VALUE *\n[^\n]+ 0 +0 +order-0000`},
		{"5 / order-0000 Enter", `2 matches · searched`},
		{"Enter", `Header reason.*no stock`},
		{"3 Escape", `Topics \(5\)`},
		{"Home s s s", `by offsets *\nTOPIC[^\n]*\norders `},
		{"r", `Records of orders`}, // the selection has moved to the top
		{"3 / clicks Enter r", `Records of clicks.*have the key tenant-0`},
		{"2 Enter End", `Lag since.*billing-1 +127.0.0.1 +40 +payments/0.*payments: lag 40 *\n +0 +20 +60 +40`},
		{"4 Enter", `DISK USED`},
		{"1 / billing Enter", `billing .*Fix .*r record `},
		{"r", `Value \(text\) *\n<payment/>`},
		{"Tab", `\n0000 .*value bytes = "<payment/>"`},
		{"Escape", `What was checked`},
	} {
		if step.keys != "" {
			tmux(append([]string{"send-keys"}, strings.Fields(step.keys)...)...)
		}
		want, end := regexp.MustCompile("(?s)"+step.want), time.Now().Add(2*time.Minute)
		for screen := []byte(nil); !want.Match(screen); screen = tmux("capture-pane", "-p") {
			time.Sleep(50 * time.Millisecond)
			if time.Now().After(end) {
				t.Fatalf("after %q, want %s in\n%s", step.keys, step.want, screen)
			}
		}
	}
}
