package groupreplay

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// This file decides which kind of program has made a commit.
//
// Kafka only accepts the commit of a tool while the group has no members, but it then also accepts those of consumers that
// assign their partitions themselves. The record differs only in its leader epoch: most consumers copy that of the last
// record, and most tools have none. Neither is a rule, so a commit is compared with the group's own.

const (
	// shutdownTime after leaving can still have the last commit of a member.
	shutdownTime = 200 * time.Millisecond
	// mostByHand is the length up to which a series of commits can be the work of an operator.
	mostByHand = 10
	// mostMoves is the number of commits in one direction that count as moves in a check that was saved without epochs.
	mostMoves = 2
)

// Origins has the commits in a partition that are not by a consumer.
type Origins map[traffic.Mark]episode.Origin

// Of returns the origin of a commit.
func (o Origins) Of(c traffic.Mark) episode.Origin {
	if origin, ok := o[c]; ok {
		return origin
	}
	return episode.ByConsumer
}

// OriginsOf returns the origins of the commits of a group in a partition. The history of the group ends at a time, and
// the members are the ids of those that it has then.
func OriginsOf(g *traffic.GroupHistory, u *traffic.CommitHistory, members []string, end int64) Origins {
	r := &Replay{GroupHistory: g, history: &History{to: end}}
	r.seed()
	for _, id := range members {
		isMember := func(m traffic.RecordedMember) bool { return m.ID == id }
		// The newer protocols only write the members that change, so the others have been there all the time.
		if !slices.ContainsFunc(g.Changes, func(c traffic.GroupChange) bool { return slices.ContainsFunc(c.Members, isMember) }) {
			r.members[id] = traffic.RecordedMember{ID: id}
		}
	}
	return r.authors(r.vacancies()).origins(u.Marks(), u.States)
}

// originOf returns the origin of a commit while the replay runs.
func (t *track) originOf(c traffic.Mark) episode.Origin { return t.origins.Of(c) }

// isMove reports whether a commit can be from a tool.
func (t *track) isMove(c traffic.Mark) bool { return t.originOf(c) != episode.ByConsumer }

// authors has the evidence of a group about the origins of its commits.
type authors struct {
	vacancies []span
	cursors   []*traffic.CommitHistory
	end       int64 // of the history
	// isStandalone reports that the group has never had a member, so that its consumers assign their partitions themselves.
	isStandalone bool

	usual traffic.Epoch // in all partitions; unknown until it is needed
}

// authors needs the members from before the first change.
func (r *Replay) authors(vacancies []span) *authors {
	hasMembers := func(c traffic.GroupChange) bool { return len(c.Members)+len(c.Left) > 0 || c.Type != "" }
	isStandalone := len(r.members) == 0 && len(vacancies) == 0 && !slices.ContainsFunc(r.Changes, hasMembers)
	return &authors{vacancies: vacancies, cursors: r.Cursors, end: r.history.to, isStandalone: isStandalone}
}

// origins returns those of the commits in a partition. Only a share group has states.
func (a *authors) origins(commits marks, states []traffic.ShareState) Origins {
	all := Origins{}
	switch {
	case states != nil: // the log of a share group has the origin
		for _, s := range states {
			if s.IsMoved {
				all[traffic.Mark{At: s.At, Offset: s.Offset()}] = episode.ByTool
			}
		}
	case !slices.ContainsFunc(commits, func(c traffic.Mark) bool { return c.Epoch != traffic.EpochUnknown }):
		for _, v := range a.vacancies {
			all.addByCount(commits, v)
		}
	case a.isStandalone:
		all.addStandalone(commits, a.usualEpoch(commits))
	case len(a.vacancies) > 0:
		usual := a.usualEpoch(commits)
		for _, v := range a.vacancies {
			all.addByEpoch(commits, v, usual, a.undecided(v))
		}
	}
	return all
}

// undecided returns the origin of a few commits in a vacancy whose epochs do not show it. Kafka refuses a move while a group has
// members, so a brief absence around such a commit is how a user moves offsets, and nothing that a consumer without membership needs.
func (a *authors) undecided(v span) episode.Origin {
	if v.to < a.end && duration(v.to-v.from) <= traffic.Recent {
		return episode.ByTool
	}
	return episode.ByUnknown
}

// usualEpoch returns the kind of epoch that the group's own commits have in a partition, or else in all partitions.
func (a *authors) usualEpoch(commits marks) traffic.Epoch {
	var count epochCount
	count.add(commits, a.vacancies)
	if count != (epochCount{}) {
		return count.usual()
	}
	if a.usual == traffic.EpochUnknown {
		var unpacker traffic.Unpacker
		for _, u := range a.cursors {
			count.add(unpacker.Marks(u), a.vacancies)
		}
		a.usual = count.usual()
	}
	return a.usual
}

// epochCount counts commits with and without a leader epoch.
type epochCount struct{ present, absent int }

// add counts the commits outside some vacancies.
func (n *epochCount) add(commits marks, vacancies []span) {
	for i, c := range commits {
		if v, ok := vacancyAfter(c.At, vacancies); ok && v.from < c.At {
			continue
		}
		switch {
		case c.Epoch == traffic.EpochPresent:
			n.present++
		case c.Epoch == traffic.EpochAbsent && i > 0: // the first commit can precede the first record, which has the epoch
			n.absent++
		}
	}
}

// usual returns the kind of most commits, because a consumer that copies epochs still has none after a seek.
func (n epochCount) usual() traffic.Epoch {
	if n.present > n.absent {
		return traffic.EpochPresent
	}
	return traffic.EpochAbsent
}

// addByEpoch adds the commits in a vacancy of a group whose members usually write a kind of epoch.
func (o Origins) addByEpoch(commits marks, v span, usual traffic.Epoch, undecided episode.Origin) {
	var series marks // advancing commits that their epochs do not decide
	endSeries := func() {
		if len(series) <= mostByHand {
			o.add(series, undecided)
		}
		series = nil
	}
	for i := commits.upTo(v.from); i < commits.upTo(v.to); i++ {
		c := commits[i]
		goesBack := c.Offset < 0 || i > 0 && c.Offset < commits[i-1].Offset
		switch {
		case usual == traffic.EpochPresent && c.Epoch == traffic.EpochAbsent:
			o[c] = episode.ByTool
		case duration(c.At-v.from) <= shutdownTime:
		case goesBack: // reading does not do that, and some tools copy epochs too
			o[c] = episode.ByTool
			endSeries()
		case usual != traffic.EpochPresent:
			series = append(series, c)
		}
	}
	endSeries()
}

// addStandalone adds the commits that lack the epoch which the consumers of a group without members write.
func (o Origins) addStandalone(commits marks, usual traffic.Epoch) {
	if usual != traffic.EpochPresent {
		return
	}
	for i := 1; i < len(commits); i++ {
		if commits[i].Epoch == traffic.EpochAbsent {
			o[commits[i]] = episode.ByTool
		}
	}
}

// addByCount adds the commits in a vacancy of a check that was saved without epochs. A tool makes few, or takes one back.
func (o Origins) addByCount(commits marks, v span) {
	first := commits.upTo(v.from + shutdownTime.Milliseconds())
	end := max(commits.upTo(v.to), first)
	all := commits[commits.upTo(v.from):end]
	if len(all) <= mostMoves || len(all) <= mostByHand && isRevised(all) {
		o.add(commits[first:end], episode.ByTool)
	}
}

func (o Origins) add(commits marks, origin episode.Origin) {
	for _, c := range commits {
		o[c] = origin
	}
}

// isRevised reports whether one of some commits goes back behind the one before it.
func isRevised(all marks) bool {
	for i := 1; i < len(all); i++ {
		if 0 <= all[i].Offset && all[i].Offset < all[i-1].Offset {
			return true
		}
	}
	return false
}
