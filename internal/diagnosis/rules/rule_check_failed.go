package rules

import "github.com/kscope/kscope/internal/traffic"

var checkFailed = &rule{
	name:     "check-failed",
	title:    "A check has failed",
	severity: failure,
	cause:    "broker-error",
	needs:    traffic.Visits,
	asked:    aboutNodes,
	follows:  []*rule{nodeDown},
	doc: doc("A broker that is running responds to `doctor` with an error or invalid bytes, or closes the connection. " +
		"It is a warning unless that is so in the last two rounds. Errors of a moving leader or coordinator must last as long."),
	find: findCheckFailed,
}

func findCheckFailed(q *inquiry) {
	for _, gaps := range q.gapsWith(traffic.Failed) {
		f := q.addGaps(gaps, "%s", gaps[0].Reason)
		if c, ok := q.report.causes.ForError(gaps[0].Error); ok && !c.Harmless {
			f.Cause = c.ID
		}
		if e, _ := q.report.codec.Catalog.ErrorByName(gaps[0].Error); e.Meaning != "" {
			f.Evidence = append([]string{e.Meaning}, f.Evidence...)
		}
	}
}
