package rules

import "github.com/kscope/kscope/internal/traffic"

var shareLockExpired = &rule{
	name:     "share-lock-expired",
	title:    "A share consumer is too slow",
	severity: failure,
	cause:    "share-lock-expired",
	needs:    traffic.Bodies,
	errors:   []string{"INVALID_RECORD_STATE"},
	doc:      doc("The acknowledgement of a share consumer is refused, because it no longer holds the records."),
	find:     findShareLockExpired,
}

func findShareLockExpired(q *inquiry) {
	for _, x := range q.failures() {
		g := q.groupNamed(x.Group)
		f := q.failed(x, "%s acknowledges after its acquisition lock has expired", clientName(x.Client))
		f.say("It is a member of %s", groupName(g))
		if l := &g.Locks; l.Duration.Known() && l.Late > 0 {
			f.say("The consumer held records for up to %s, but the lock lasts %s", duration(l.Late), duration(l.Duration.V))
		}
		if x.Topic != "" {
			f.say("The group can therefore get these records of %s again", quoted(x.Topic))
		}
	}
}
