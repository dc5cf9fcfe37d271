package cluster

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// An election without a winner is a finding after electionBegun, and an error after electionOverdue.
const (
	electionBegun   = time.Second
	electionOverdue = 5 * time.Second
)

var Election = &check.Rule{
	Name:     "election",
	Title:    "The controllers change their leader",
	Severity: check.Warning,
	Cause:    "controller-election",
	Needs:    check.Requests,
	Doc:      check.Doc("Controllers elect a leader, or have tried for %v.", electionBegun),
	Cases:    []*check.Case{caseOverdue, caseResigned},
	Find:     findElection,
}

var (
	caseOverdue = &check.Case{
		Severity: check.Error,
		When:     check.Doc("There is no leader after %v.", electionOverdue),
	}
	caseResigned = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The former leader has resigned or is unknown."),
	}
)

func findElection(q *check.Pass) {
	for _, e := range q.Quorum.Elections {
		if e.Stayed {
			continue // a controller has returned from a pause, and found that there is a leader
		}
		if e.To.IsZero() && e.Length(q.Now) < electionBegun {
			continue // the traffic ends too early
		}
		v := check.SeenAt(lists.Map(e.Steps, func(s model.Step) model.Seen { return s.Seen })...)
		v.Add(model.Seen{At: e.From}, 0)
		v.Add(model.Seen{At: e.Until(q.Now)}, 0)
		f := q.Report(v, nil, "%s", signs.ElectionText(e, q.Now))
		if e.Before.Known() {
			f.On(fmt.Sprint(e.Before.V)).Say("The last sign of controller %d as the leader was %s",
				e.Before.V, words.Moment(e.Before.Seen))
		}
		if votes := lists.Where(e.Steps, func(s model.Step) bool { return s.API == "Vote" }); len(votes) > 0 {
			candidates := lists.Distinct(lists.Map(votes, func(s model.Step) int32 { return s.From }))
			granted := lists.Where(votes, func(s model.Step) bool { return s.Granted })
			f.Say("Controller %s asked for %s, PreVotes included, and got %d",
				words.Ids(candidates), words.Count(len(votes), "vote"), len(granted))
		}
		if e.To.IsZero() && e.Length(q.Now) >= electionOverdue {
			f.Is(caseOverdue)
		} else if e.Resigned || !e.Before.Known() {
			f.Is(caseResigned)
		}
		if !e.Before.Known() && !e.To.IsZero() {
			f.Remedy = "Nothing, if the controllers have just started. Otherwise find out from their logs why they had no leader."
		}
		f.See("report", "--timeline")
	}
}
