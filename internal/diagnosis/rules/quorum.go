package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// leaderless is how long an election may take.
const leaderless = 5 * time.Second

// electionText returns an election as a sentence.
func electionText(e *model.Election, now time.Time) string {
	length := e.Length(now)
	if e.Before.Known() && !e.Resigned && e.From.Sub(e.Before.At) < 2*fencing {
		length = e.Until(now).Sub(e.Before.At)
	}
	switch {
	case !e.Winner.Known():
		return "the controllers have no leader: their election has lasted " + duration(e.Length(now))
	case e.Stayed:
		return fmt.Sprintf("the controllers refused an election, and controller %d stayed their leader in epoch %d", e.Winner.V, e.Epoch)
	case !e.Before.Known():
		return fmt.Sprintf("controller %d won the election for leader in epoch %d, after %s", e.Winner.V, e.Epoch, duration(length))
	case e.Resigned:
		return fmt.Sprintf("controller %d resigned as leader, and controller %d won the election in epoch %d after %s", e.Before.V, e.Winner.V, e.Epoch, duration(length))
	}
	return fmt.Sprintf("the leading controller %d stopped responding, and controller %d won the election in epoch %d after %s without a leader",
		e.Before.V, e.Winner.V, e.Epoch, duration(length))
}

func elections(q *inquiry) {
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
