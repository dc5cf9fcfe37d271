package incident

import (
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// This file follows the findings that tell episodes from round to round. Their episodes identify them, and the Store changes none of
// their times.

// matchStories adds the entries that the stories of a round continue. An entry goes on for as long as any of its episodes is open, so
// the findings with open episodes choose first.
func matchStories(before []*entry, round finding.Incidents, earlier map[*finding.Finding]*entry) {
	byGroup := lists.IndexBy(lists.Where(before, func(e *entry) bool { return !e.Story.IsZero() }),
		func(e *entry) string { return e.Subject.Group })
	isTaken := map[*entry]bool{}
	stories := lists.Where(slices.Collect(round.Findings()), func(f *finding.Finding) bool { return !f.Story.IsZero() })
	slices.SortStableFunc(stories, func(a, b *finding.Finding) int {
		return cmp.Or(rank(a.Story.HasEnded())-rank(b.Story.HasEnded()), a.Story.Start.Compare(b.Story.Start))
	})
	for _, f := range stories {
		if e := lists.Find(byGroup[f.Subject.Group], func(e *entry) bool { return !isTaken[e] && e.shares(f) }); e != nil {
			earlier[f] = e
			isTaken[e] = true
		}
	}
}

// handOver lets a stop continue the warning of a backlog in a watch, and a backlog that of a stop. Nothing is over for a group that
// goes straight from one to the other, unless a move has ended the first.
func handOver(before []*entry, round finding.Incidents, earlier map[*finding.Finding]*entry) {
	forms := map[*entry]*finding.Finding{}
	for f, e := range earlier {
		forms[e] = f
	}
	for f := range round.Findings() {
		if earlier[f] != nil || !isOpenState(f) {
			continue
		}
		isFree := func(e *entry) bool {
			form := forms[e]
			return form == nil || form.Story.HasEnded() && form.Story.Ending.Kind != finding.OffsetMoved
		}
		if e := lists.Find(before, func(e *entry) bool { return e.isOtherStateOf(f) && isFree(e) }); e != nil {
			delete(earlier, forms[e])
			earlier[f], forms[e] = e, f
		}
	}
}

func isOpenState(f *finding.Finding) bool {
	return f.Severity > finding.Notice && f.Story.IsState() && !f.Story.HasEnded()
}

// isOtherStateOf reports whether an entry is an open stop in the flow of a backlog, or an open backlog in the flow of a stop.
func (e *entry) isOtherStateOf(f *finding.Finding) bool {
	isOfFlow := e.Subject.Group == f.Subject.Group && e.Subject.Topic == f.Subject.Topic
	return isOfFlow && isOpenState(e.Finding) && e.Story.Is(episode.Stop) != f.Story.Is(episode.Stop)
}

// shares reports whether a finding tells an episode of an entry.
func (e *entry) shares(f *finding.Finding) bool {
	own := lists.Or(e.Story.Open(), e.Story.Episodes)
	return slices.ContainsFunc(own, func(x episode.Episode) bool { return f.Story.Tells(&x) })
}

// Warned returns a function that reports whether the last round has warned of an episode as an open one.
func (s *Store) Warned() func(*episode.Episode) bool {
	keyOf := func(e *episode.Episode) episode.ID {
		return episode.ID{Group: e.Group, Topic: e.Topic, Partition: e.Partition}
	}
	open := map[episode.ID][]episode.Episode{}
	for f := range s.incidents.Findings() {
		if f.Severity == finding.Notice {
			continue
		}
		for _, e := range f.Story.Open() {
			open[keyOf(&e)] = append(open[keyOf(&e)], e)
		}
	}
	return func(e *episode.Episode) bool {
		return slices.ContainsFunc(open[keyOf(e)], func(o episode.Episode) bool { return o.IsSame(e) })
	}
}

// isPartOfOpenStop reports whether a finding without an entry is the part of a warning that has ended before the rest. It is no
// incident of its own, because the incident is only over when none of its episodes is open.
func isPartOfOpenStop(f *finding.Finding, r *Round) bool {
	return r.Window > 0 && f.Story.IsState() && f.Story.HasEnded()
}

// staysAtPill reports whether a warning about several pills goes on although a round only has those that the group has passed. The
// others can take a while to count as a stop again.
func (e *entry) staysAtPill(f *finding.Finding, r *Round) bool {
	return r.Window > 0 && f.Story.HasEnded() && e.Severity > finding.Notice && e.Story.Pills > f.Story.Pills && e.stillStands(r)
}

// holdsForm reports whether a warning about a stop keeps its form although a round has another one that is still open.
func (e *entry) holdsForm(f *finding.Finding, r *Round) bool {
	if e.Severity == finding.Notice || !e.Story.Is(episode.Stop) || f.Story.HasEnded() {
		return false
	}
	// The members of a group that stands still can change, which gives them time, but does not end the stop.
	if f.Severity == finding.Notice {
		return !f.Story.IsZero() || e.stillStands(r)
	}
	// The partitions of a group go on one after the other.
	return slices.ContainsFunc(r.endedParts(e), func(x episode.Episode) bool { return r.At.Sub(x.End.Time()) < recoveryTime })
}

// withoutEarlySkips leaves out the new skips from an offset at which a warning still has its group, because it holds its form. A later
// round tells them as the ending of that warning, or alone if the restart is overdue.
func withoutEarlySkips(all, before []*entry, r *Round) []*entry {
	isEarly := func(e *entry) bool {
		isNewSkip := r.Window > 0 && e.isSkip() && !slices.Contains(before, e)
		return isNewSkip && r.At.Sub(e.Story.End.Time()) < episode.Restart && slices.ContainsFunc(all, e.leavesOpenStop)
	}
	return lists.Where(all, func(e *entry) bool { return !isEarly(e) })
}

// leavesOpenStop reports whether a move begins at an offset at which a warning has an open stop.
func (e *entry) leavesOpenStop(stop *entry) bool {
	isLeft := func(open episode.Episode) bool {
		return slices.ContainsFunc(e.Story.Episodes, func(move episode.Episode) bool {
			move.Kind = episode.Stop
			return move.ID == open.ID && open.Start.Compare(move.End) < 0
		})
	}
	return stop.Severity > finding.Notice && slices.ContainsFunc(stop.Story.Open(), isLeft)
}

// endedParts returns the open episodes of an entry that have ended in a round, in their new form.
func (r *Round) endedParts(e *entry) (all []episode.Episode) {
	open := finding.Story{Episodes: e.Story.Open()}
	for f := range r.Incidents.Findings() {
		if f.Subject.Group == e.Subject.Group && f.Story.HasEnded() {
			all = append(all, lists.Where(f.Story.Episodes, func(x episode.Episode) bool { return open.Tells(&x) })...)
		}
	}
	return all
}

// continued returns the story of an entry after a round. It keeps the episodes that have ended before the others.
func (e *entry) continued(f *finding.Finding, r *Round) finding.Story {
	story := f.Story
	if !story.Is(episode.Stop) || e.Severity == finding.Notice {
		return story
	}
	beside := finding.Story{Episodes: story.Beside}
	isNew := func(x episode.Episode) bool { return !x.IsOpen() && !story.Tells(&x) && !beside.Tells(&x) }
	story.Beside = slices.Concat(lists.Where(slices.Concat(e.Story.Beside, r.endedParts(e)), isNew), story.Beside)
	return story
}

// stillStands reports whether a partition of an entry still stands, and the group is still expected to read it.
func (e *entry) stillStands(r *Round) bool {
	if r.Pass == nil || !e.Story.Is(episode.Stop) {
		return false
	}
	stands := func(s *signs.Standing) bool {
		return !s.IsGone() && slices.ContainsFunc(e.Story.Open(), func(x episode.Episode) bool { return s.GoesOn(r.Pass, x) })
	}
	return slices.ContainsFunc(flowsOf(r.Pass, e.Finding), stands)
}
