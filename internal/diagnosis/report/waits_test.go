package report

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

func TestCheckGoesOnWhileALagSlips(t *testing.T) {
	for _, isSlipping := range []bool{false, true} {
		s := &signs.Standing{Standing: flow.Standing{
			State: flow.KeepsUp, Wait: 6 * time.Second, Usual: time.Second, Limit: flow.Strict, IsSlipping: isSlipping,
		}}
		if got := canChange(s, 10*time.Second); got != isSlipping {
			t.Errorf("slipping %v: got %v", isSlipping, got)
		}
	}
}
