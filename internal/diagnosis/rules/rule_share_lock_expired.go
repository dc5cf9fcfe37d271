package rules

import "github.com/kscope/kscope/internal/traffic"

var shareLockExpired = &rule{
	name:     "share-lock-expired",
	severity: failure,
	cause:    "share-lock-expired",
	needs:    traffic.Bodies,
	errors:   []string{"INVALID_RECORD_STATE"},
	doc:      doc("The acknowledgement of a share consumer is refused, because it no longer holds the records."),
	find:     findShareLockExpired,
}

func findShareLockExpired(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s acknowledges records of %s after their acquisition lock has expired (%s)", describe(x.Client), target(x), x.Error)
		g := q.Group(x.Group)
		if g == nil {
			continue
		}
		if l := &g.Locks; l.Duration.Known() && l.Late > 0 {
			f.say("It took up to %s, and the lock lasts %s", duration(l.Late), duration(l.Duration.V))
		}
	}
}
