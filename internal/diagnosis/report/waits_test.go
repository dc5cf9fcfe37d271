package report

import (
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

func TestCheckGoesOnWhileALagSlips(t *testing.T) {
	for _, isSlipping := range []bool{false, true} {
		s := &signs.Standing{Standing: consumerlag.Standing{
			State: consumerlag.KeepsUp, Wait: 6 * time.Second, Usual: time.Second, Limit: consumerlag.Strict, IsSlipping: isSlipping,
		}}
		if got := canChange(s, 10*time.Second); got != isSlipping {
			t.Errorf("slipping %v: got %v", isSlipping, got)
		}
	}
}
