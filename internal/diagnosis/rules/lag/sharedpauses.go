package lag

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseSharedPause = &check.Case{
	Cause: "shared-outage",
	When:  check.Doc("No group has committed for some time in which the brokers were not seen, and records waited for groups without a common topic."),
}

// addSharedPauses adds one finding for each pause that all groups have shared. None of them is to blame for it.
func addSharedPauses(q *check.Pass) {
	for _, p := range q.SharedPauses {
		stop := &episode.Episode{ID: episode.ID{Group: p.Groups[0], Kind: episode.Stop}, End: episode.At(p.To)}
		if !q.View.Includes(stop) {
			continue
		}
		f := q.Report(check.SeenAt(model.Seen{At: p.From}, model.Seen{At: p.To}), nil, "%s stopped at the same time, for %s",
			words.Some(lists.Map(p.Groups, words.Name)), words.Duration(p.Length(q.Now)))
		f.Is(caseSharedPause)
		f.Keys, f.Restored = []string{p.To.String()}, true
		f.Show("No group whose history was read made progress from %s to %s, as when brokers are down",
			words.ClockBefore(p.From, q.Now), words.ClockBefore(p.To, q.Now))
		f.Show("Nothing that kscope could read shows whether they were")
	}
}
