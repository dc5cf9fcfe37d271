package lag

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseSharedPause = &check.Case{
	Cause: "shared-outage",
	When: check.Doc("No group has made progress for some time in which the brokers were not seen. " +
		"Leaders have changed then, or records waited for groups without a common topic."),
}

// addSharedPauses adds one finding for each pause that can be an outage of brokers. No group is to blame for it.
func addSharedPauses(q *check.Pass) {
	for _, p := range q.SharedPauses {
		if !p.IsTold() || p.ShowsBrokers() || !signs.ShowsPause(q, p) {
			continue
		}
		text := words.Count(len(p.Groups), "group") + " stopped at the same time"
		if p.IsAtElection {
			text = "commits stopped when leaders changed"
		}
		f := q.Report(check.SeenAt(model.Seen{At: p.From}, model.Seen{At: p.To}), nil, "%s, for %s", text, words.Duration(p.Length(q.Now)))
		f.Is(caseSharedPause)
		f.Keys, f.Restored = []string{p.To.String()}, true
		f.Show("%s made no progress from %s to %s, as when brokers are down",
			words.Capital(words.Groups(p.Groups)), words.ClockBefore(p.From, q.Now), words.ClockBefore(p.To, q.Now))
		f.Show("Nothing that kscope could read shows whether they were")
	}
}
