package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var election = &rule{
	name:     "election",
	severity: warning,
	cause:    "controller-election",
	needs:    traffic.Messages,
	follows:  []*rule{nodeDown},
	doc:      doc("Controllers send Vote and BeginQuorumEpoch. It is a notice if the leader resigned, and an error if there is no leader after 5 s."),
	find:     findElection,
}

func findElection(q *inquiry) {
	for _, e := range q.Quorum.Elections {
		if e.Stayed || e.To.IsZero() && e.Length(q.Now) < time.Second {
			continue
		}
		v := seenAt(each(e.Steps, func(s model.Step) model.Seen { return s.Seen })...)
		v.Add(model.Seen{At: e.From}, 0)
		v.Add(model.Seen{At: e.Until(q.Now)}, 0)
		f := q.add(v, nil, "%s", electionText(e, q.Now))
		if e.Before.Known() {
			f.on(fmt.Sprint(e.Before.V))
		}
		votes := where(e.Steps, func(s model.Step) bool { return s.API == "Vote" })
		if candidates := each(votes, func(s model.Step) int32 { return s.From }); len(candidates) > 0 {
			slices.Sort(candidates)
			granted := where(votes, func(s model.Step) bool { return s.Granted })
			f.say("The candidates were %s. %d of %s were granted, PreVotes included", ids(slices.Compact(candidates)), len(granted), count(len(votes), "vote"))
		}
		if e.To.IsZero() && e.Length(q.Now) >= leaderless {
			f.Severity = failure
		} else if e.Resigned || !e.Before.Known() {
			f.Severity = notice
		}
	}
}

// leaderless is how long an election may take.
const leaderless = 5 * time.Second
