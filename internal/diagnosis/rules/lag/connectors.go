package lag

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var casePaused = &check.Case{
	Cause: "connector-paused", Role: check.RoleRefines,
	When: check.Doc("The group is that of a sink connector, which was PAUSED or STOPPED for most of the time."),
}

// blamePause makes the pause of a connector the cause of a stop in a period, and reports whether there is such a pause.
func blamePause(q *check.Pass, f *check.Draft, all []*model.Cursor, stop model.Period) bool {
	c := signs.SinkOf(q, all[0].Group)
	if c == nil {
		return false
	}
	pause, ok := c.PauseIn(stop)
	if !ok {
		return false
	}
	f.Is(casePaused)
	f.Subject.Connector = c.Connector
	f.Blame("connector %s {is|was} %s", words.Name(c.Connector), pause.Word())
	f.IsTimed = true
	f.Remedy = ""
	f.Evidence = lists.Where(f.Evidence, func(s finding.Fact) bool { return s.Rank != finding.Decisive }) // the pause explains these facts
	from := words.ClockBefore(pause.From, q.Now)
	if !pause.To.IsZero() {
		f.ShowFirst("It was %s from %s to %s", pause.Word(), from, words.ClockBefore(pause.To, q.Now))
		f.Remedy = "Check that the connector runs again."
		if stop.To.Equal(q.Now) && c.State == "RUNNING" {
			f.Blame("connector %s was %s", words.Name(c.Connector), pause.Word())
			f.IsTimed = false
			f.Remedy = "Wait for its next commit, because it runs again."
		}
		return true
	}
	waiting := words.Count(lists.Total(all, signs.LagOf), "record")
	topics := words.Some(lists.Map(all, func(u *model.Cursor) string { return words.Name(u.Partition.Topic) }))
	f.ShowFirst("It was %s at %s%s", pause.Word(), from, finding.Phrase{Now: ", and has a lag of " + waiting + " in " + topics})
	c.OfferResume(f)
	return true
}
