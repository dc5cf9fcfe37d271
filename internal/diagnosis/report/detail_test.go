package report

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

func TestStopBeyondTheHistoryIsABound(t *testing.T) {
	since := time.Date(2027, 1, 2, 9, 30, 5, 0, time.Local)
	for isCut, want := range map[bool]string{false: "since 09:30:05", true: "since 09:30:05 or earlier"} {
		s := &signs.Standing{Standing: flow.Standing{State: flow.Stopped, Since: since, IsCut: isCut}}
		if got := detailOf(s, since.Add(time.Minute)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
