package incident

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// wholeStopOnset returns when a whole flow has stopped without a known cause, or zero for any other finding.
func (f *item) wholeStopOnset() (none time.Time) {
	s := f.Standing
	switch {
	case f.Severity == finding.Notice || !f.HasUsualCause():
	case f.Story.Is(episode.Stop) && f.Rule.Name == "no-members" && !f.IsTimed: // its members have left long after it had stopped
	case f.Story.Is(episode.Stop) && f.Story.HasEnded() && f.Story.Ending.Kind != finding.OffsetMoved && f.IsWhole:
		return f.First
	case s == nil || s.AtLeast || f.Story.Start.Earliest().IsZero(): // groups whose histories begin together need not have stopped together
	case s.State == consumerlag.Stopped && s.IsWhole:
		return s.Since.Time
	}
	return none
}

// coincidence is a moment of a stop that groups can have in common.
type coincidence struct {
	verb   string
	within time.Duration
	of     func(*finding.Finding) time.Time // zero if the stop lacks that time
}

var coincidences = []coincidence{
	{"stopped", stopTime, func(f *finding.Finding) time.Time { return f.Onset.Time }},
	// The stop of a quiet topic only shows with its next record, but it ends with the others.
	{"went on", recoveryTime, func(f *finding.Finding) (none time.Time) {
		if !f.IsOver || f.Flow.WasReported {
			return none
		}
		return f.Last
	}},
}

// Together makes one incident of the groups that have stopped at the same time without a known cause. Something that
// they share is more likely than a fault of each.
func Together(all finding.Incidents, causes *cause.Catalog) finding.Incidents {
	if !all.Has(func(f *finding.Finding) bool { return f.Flow.IsWholeStop }) {
		return all
	}
	shared, _ := causes.ByID("shared-outage")
	for _, c := range coincidences {
		// A group whose consumers have left waits for nothing, so it has little in common with a group that hangs.
		all = c.join(c.join(all, false, &shared), true, &shared)
	}
	return all
}

// join replaces the first of the incidents that coincide with their common incident, and removes the others.
func (c coincidence) join(all finding.Incidents, areDeserted bool, shared *cause.Cause) finding.Incidents {
	at := func(in *finding.Incident) time.Time { return c.of(in.Root()) }
	stops := lists.Where(all, func(in *finding.Incident) bool {
		return in.Root().Flow.IsWholeStop && !at(in).IsZero() && isDeserted(in.Root()) == areDeserted
	})
	slices.SortStableFunc(stops, func(a, b *finding.Incident) int { return at(a).Compare(at(b)) })
	for len(stops) > 0 {
		var groups []string
		n := 0
		for ; n < len(stops) && at(stops[n]).Sub(at(stops[0])) <= c.within; n++ {
			groups = lists.AppendNew(groups, stops[n].Root().Subject.Group)
		}
		if len(groups) < leastTogether {
			stops = stops[1:]
			continue
		}
		clause := fmt.Sprintf(" %s within %s of each other; only that time links them.",
			c.verb, words.Duration(at(stops[n-1]).Sub(at(stops[0]))))
		evidence := finding.Fact{
			Phrase: finding.Plain(words.Some(lists.Map(groups, words.Quoted)) + clause), Short: finding.Plain("They" + clause),
			Rank: finding.Decisive,
		}
		coincides := func(in *finding.Incident) bool { return slices.Contains(stops[:n], in) }
		place := slices.IndexFunc(all, coincides)
		all = slices.Insert(slices.DeleteFunc(all, coincides), place, commonStop(stops[:n], groups, evidence, shared))
		stops = stops[n:]
	}
	return all
}

func isDeserted(f *finding.Finding) bool { return f.Rule == "no-members" }

// sayRecovered puts some stops that are over into the past tense, and names them in the head of an incident that goes on.
func sayRecovered(head *finding.Finding, over finding.Incidents) {
	if len(over) == 0 {
		return
	}
	for f := range over.Findings() {
		f.PutInPast()
	}
	groups := lists.Map(over, func(in *finding.Incident) string { return words.Name(in.Root().Subject.Group) })
	head.Evidence = head.Evidence.With(finding.Decisive, "It is over for "+words.Some(groups)+".")
}

// commonStop returns one incident for some stops, each of which keeps its end. Among the stops that go on, the stop with the
// oldest alert becomes the root, so that this alert stays.
func commonStop(stops finding.Incidents, groups []string, evidence finding.Fact, shared *cause.Cause) *finding.Incident {
	slices.SortStableFunc(stops, func(a, b *finding.Incident) int {
		return cmp.Or(rank(a.IsOver())-rank(b.IsOver()), a.Root().ID-b.Root().ID)
	})
	common := stops[0]
	head := stops[0].Root()
	head.Evidence = slices.Concat(finding.Evidence{evidence}, finding.Sentences(head.Text+"."), head.Evidence)
	for i := 1; i < len(head.Evidence); i++ {
		head.Evidence[i].Rank = finding.Method // the older sentences are about one of the groups
	}
	if !common.IsOver() {
		sayRecovered(head, lists.Where(stops, (*finding.Incident).IsOver))
	}
	symptom := " lost their consumers at the same time"
	if !isDeserted(head) { // otherwise the consumers have to be started in any case
		symptom = " stopped at the same time"
		head.Steps = stepsOf(shared, cause.Unknown)
	}
	head.OwnText = head.Text
	head.NamesCause = false
	head.SetText(finding.Plain(words.Count(len(groups), "group")+" stopped at the same time"),
		finding.Plain(words.Some(lists.Map(groups, words.Name))+symptom))
	head.Leads = true
	head.Cause = shared.ID
	head.Flow.IsWholeStop = false
	for _, in := range stops[1:] {
		in.Root().Steps = head.Steps
		common.Adopt(head, in)
	}
	for f := range common.All() {
		weigh(head, including(f.Rule, f.Severity))
	}
	return common
}
