package check

import (
	"time"

	"github.com/kscope/kscope/internal/traffic"
)

// Patience is the time that a check of a cluster can still spend on further rounds. It is zero in each Pass except the
// passes that decide whether the check goes on.
type Patience struct {
	Left, Longest time.Duration // the remaining time and the time limit of the whole check
	Waits         []traffic.Wait
}

// Await states that further rounds can change a finding within a time. The subject is a phrase such as `group "billing"`.
// It has no effect unless the time is positive, and the check can go on.
func (p *Patience) Await(subject string, d time.Duration) {
	d = min(d, p.Left)
	if d > 0 {
		p.Waits = append(p.Waits, traffic.Wait{Subject: subject, Left: d})
	}
}
