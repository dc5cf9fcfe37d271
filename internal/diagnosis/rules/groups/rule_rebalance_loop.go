package groups

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	loopJoins    = 3
	briefMembers = 4
	// shortWatch is too short for loopJoins in most loops.
	shortWatch = 90 * time.Second
)

var RebalanceLoop = &check.Rule{
	Name:     "rebalance-loop",
	Title:    "A consumer joins again and again",
	Severity: check.Warning,
	Cause:    "rebalance-loop",
	Needs:    check.Members,
	Doc: check.Doc("The same program joins a group %v times in a row, more often than once in %v, or %v members "+
		"each stay for less than %v. If doctor watches for less than %v, two memberships are enough, of which one "+
		"begins and ends in that time.",
		loopJoins, signs.LoopInterval, briefMembers, signs.BriefStay, shortWatch),
	Cases: []*check.Case{caseNoOffset, caseAlone, caseOnlyEvidence, caseRestarted},
	Find:  findRebalanceLoop,
}

var (
	caseNoOffset = &check.Case{
		Cause: "no-offset",
		When:  check.Doc("The group has no committed offset, and the consumer does not look up where to begin."),
	}
	caseAlone = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The group has no other member."),
	}
	caseOnlyEvidence = &check.Case{
		Role: check.RoleAside,
		When: check.Doc("Nothing shows why that consumer leaves, so it is evidence in the state of its group, and no cause."),
	}
)

func findRebalanceLoop(q *check.Pass) {
	for _, g := range q.Groups() {
		all := returning(q, g)
		if all == nil && q.Left > 0 && hasJustReturned(q, g) {
			q.Await(words.GroupName(g), q.Left)
		}
		if all == nil || g.Protocol == model.ShareProtocol {
			continue // the members of a share group do not disturb each other
		}
		v, m := check.SeenAt(lists.Map(all, func(m *model.Member) model.Seen { return m.Joined })...), all[0]
		if m.Lineage != 0 {
			v = turns(all)
		}
		if signs.KeepsStarting(q, g) {
			continue
		}
		f := q.Report(v, m.Client, "%s kept joining and leaving %s", words.ConsumerNames(all), words.GroupName(g)).In(g)
		listConsumers(f, all)
		f.Restored = hasSettled(q, g, all)
		signs.SeeMembers(f, g)
		ended := lists.Where(all, func(m *model.Member) bool { return m.Left.Known() })
		if g.OnlyDescribed() {
			f.Head("a consumer of %s {keeps|kept} rejoining", words.Name(g.Name))
			sayTurnover(f, all)
			showSuspect(q, f, g)
		} else if n := time.Duration(len(ended)); n > 0 {
			f.Say("There were %s in %s, and a membership lasted %s on average",
				words.Count(v.Count, "join"), words.Duration(v.Span()), words.Duration(lists.Total(ended, stayOf)/n))
		}
		blameMissingOffsets(q, f, g)
		others := disturbedBy(g, all, v.First)
		if len(others) == 0 {
			f.Is(caseAlone)
			if g.OnlyDescribed() {
				f.Is(caseOnlyEvidence)
			}
			continue // no other member suffers
		}
		if areRestarts(q, g, all) {
			f.Is(caseRestarted)
			f.Say("The other members were restarted too, and the group has committed in between, as with deployments or moves of offsets")
		}
		if g.OnlyDescribed() {
			f.Say("The rebalances affected %s", words.MemberNames(others))
		} else {
			f.Say("The rebalances took %s in all, and affected %s", words.Duration(g.Paused), words.MemberNames(others))
		}
		if readOtherTopics(m, others[0]) {
			f.Say("Consumer %s reads %s, but %s reads %s",
				words.MemberName(m), signs.TopicsOf(m), words.MemberName(others[0]), signs.TopicsOf(others[0]))
		}
	}
}

// showSuspect adds an odd record at which a group stands. The loop can show before that pause counts as a stop.
func showSuspect(q *check.Pass, f *check.Draft, g *model.Group) {
	standing := lists.Where(signs.StandingsOf(q, g), func(s *signs.Standing) bool { return s.IsStanding() })
	u := lists.Find(lists.Flat(standing, (*signs.Standing).Concerned), func(u *model.Cursor) bool { return signs.Suspect(u) >= 0 })
	if u == nil {
		return
	}
	odd := signs.OddityOf(u)
	f.ShowFirst("The group {has|had} not got past an odd record. %s", odd.Text())
	signs.SeeStored(q, f, odd.Record)
}

// disturbedBy returns the other members of a group, since a loop has begun.
func disturbedBy(g *model.Group, loop []*model.Member, began time.Time) []*model.Member {
	looping := lists.Set(loop)
	return lists.Where(signs.Members(g), func(o *model.Member) bool {
		wasGone := o.Left.Known() && o.Left.At.Before(began) // such as its own run from before the capture
		isSpared := o.Lineage != 0 && !hasSeenTurn(o, loop)
		return !looping[o] && !wasGone && !isSpared
	})
}

// hasSettled reports whether the member after a described loop has stayed for far longer than those before it, and the
// group has kept up meanwhile. A later outage does not change that.
func hasSettled(q *check.Pass, g *model.Group, all []*model.Member) bool {
	const longer = 3
	whole := lists.Where(all, cameAndWent)
	if !g.OnlyDescribed() || whole == nil {
		return false
	}
	limit, lastTurn := max(longer*usualStay(whole), consumerlag.Strict), turns(all).Last
	isStillBehind := func(s *signs.Standing) bool {
		return s.State > consumerlag.KeepsUp && s.State != consumerlag.CatchesUp && s.Since.Sub(lastTurn) <= limit
	}
	if slices.ContainsFunc(signs.StandingsOf(q, g), isStillBehind) {
		return false
	}
	hasStayed := func(m *model.Member) bool { return !m.Joined.At.Before(lastTurn) && stayOf(m) > limit }
	return slices.ContainsFunc(whole, hasStayed) || signs.HasMembers(g) && q.Now.Sub(g.StableSince()) > limit
}

// hasSeenTurn reports whether a described member has stayed while one of a loop came or went. The members of a job or
// of a scaler come and go together.
func hasSeenTurn(m *model.Member, loop []*model.Member) bool {
	isDuring := func(s model.Seen) bool { return s.Known() && m.Joined.At.Before(s.At) && !m.Heard.At.Before(s.At) }
	return slices.ContainsFunc(loop, func(o *model.Member) bool { return isDuring(o.Joined) || isDuring(o.Left.Seen) })
}

// blameMissingOffsets adds the partitions for which a member has asked at each start, but has found neither an offset nor a position.
func blameMissingOffsets(q *check.Pass, f *check.Draft, g *model.Group) {
	unplaced := lists.Where(signs.GroupReadings.Of(q)[g], func(r *guarantees.Reading) bool {
		isMissing := r.Commits.Offset.V < 0 && r.Commits.Asks >= loopJoins
		return isMissing && !r.IsPlaced() && signs.SeesLeader(q, signs.ReadingPlace(r))
	})
	if unplaced != nil && !q.Book.HasHoles(f.Client, model.Period{From: f.First, To: q.Now}) {
		f.Is(caseNoOffset)
		f.Say("The group has no committed offset for %s, and the traffic has no lookup of where to begin",
			words.FewPlaces(lists.Map(unplaced, signs.ReadingPlace)))
	}
}

// sayTurnover adds what the lists of the coordinator show about the memberships of a loop.
func sayTurnover(f *check.Draft, all []*model.Member) {
	whole := lists.Where(all, cameAndWent)
	f.Has("unknown-departure")
	f.Say("The coordinator listed %s one after the other, and one lasted about %s",
		words.Count(len(all), "membership"), words.Duration(usualStay(whole)))
	joins := lists.Where(all, func(m *model.Member) bool { return !m.Joined.At.Before(f.First) }) // without the stay before the loop
	f.Shorten("%s joined %s, for about %s each",
		words.Capital(words.ConsumerNames(all)), words.Times(len(joins)), words.Duration(usualStay(whole)))
	if m := whole[0]; m.Poll > 0 {
		f.Say("The consumer is at %s, and its poll interval is %s", m.Client.Host, words.Duration(m.Poll))
	}
	if m := whole[0]; m.Session > 0 && usualStay(whole) < m.Poll {
		f.Say("It does not report why a member leaves. That is too soon for a late poll, so the consumer restarts, or sends "+
			"no heartbeat within its session timeout of %s. In kafkajs, a slow handler holds up the heartbeats", words.Duration(m.Session))
		f.Shorten("It restarts, or sends no heartbeat within %s", words.Duration(m.Session))
		return
	}
	f.Say("It does not report why a member leaves. Usually, that polls too late (max.poll.interval.ms), or restarts")
	f.Shorten("Usually, it polls too late (max.poll.interval.ms), or restarts")
}

// usualStay returns the median length of some memberships, of which there must be one.
func usualStay(whole []*model.Member) time.Duration {
	return slices.Sorted(slices.Values(lists.Map(whole, stayOf)))[(len(whole)-1)/2]
}

// turns returns the joins of a described loop, and its time without the long memberships before and after it.
func turns(all []*model.Member) *model.Evidence {
	const longer = 3
	v, limit := &model.Evidence{}, longer*usualStay(lists.Where(all, cameAndWent))
	for i, m := range all {
		if !cameAndWent(m) || stayOf(m) > limit {
			continue
		}
		v.Add(m.Joined, 1)
		v.Add(m.Left.Seen, 0)
		if i+1 < len(all) && all[i+1].Joined.Known() {
			v.Add(all[i+1].Joined, 0)
		}
	}
	v.Count++
	return v
}

// hasJustReturned reports whether a member has replaced another one so lately that its departure would show a loop, and
// disturb a member that has stayed.
func hasJustReturned(q *check.Pass, g *model.Group) bool {
	return slices.ContainsFunc(g.Former, func(old *model.Member) bool {
		isHeir := func(m *model.Member) bool { return m.Lineage == old.Lineage && q.Now.Sub(m.Joined.At) < fleetingStay }
		hasStayed := func(m *model.Member) bool { return m.Joined.At.Before(old.Left.At) }
		return slices.ContainsFunc(g.Members(), isHeir) && slices.ContainsFunc(g.Members(), hasStayed)
	})
}

// isLoop reports whether the members of a lineage are more than a restart, or than deployments in a row.
func isLoop(q *check.Pass, g *model.Group, same []*model.Member) bool {
	isShort := q.Window == 0 && q.Watched() < shortWatch
	wasWatched := func(m *model.Member) bool { return isFleeting(m) && m.Left.At.After(q.Start) }
	if isShort && len(same) > 1 && slices.ContainsFunc(same, wasWatched) {
		return true
	}
	whole := lists.Where(same, cameAndWent)
	if len(whole) < loopJoins-1 || len(same) < loopJoins {
		return false
	}
	if len(lists.Where(whole, isFleeting)) >= loopJoins-1 {
		return true
	}
	from, to := whole[0].Joined.At, whole[len(whole)-1].Left.At
	outlasts := func(o *model.Member) bool { return o.Joined.At.Before(from) && !o.Heard.At.Before(to) }
	isFrequent := to.Sub(from) < time.Duration(len(whole)+1)*signs.LoopInterval
	return isFrequent && slices.ContainsFunc(signs.Members(g), outlasts) // a deployment replaces all members
}

// returning returns the memberships of the program that has joined a group most often, one after
// the other. In a rolling restart, each program does so once, or next to others with its name.
func returning(q *check.Pass, g *model.Group) (most []*model.Member) {
	described := lists.Where(signs.Members(g), func(m *model.Member) bool { return m.Lineage != 0 })
	for _, same := range lists.GroupBy(described, func(m *model.Member) int { return m.Lineage }) {
		if len(same) > len(most) && isLoop(q, g, same) {
			most = same
		}
	}
	all := lists.Where(signs.Members(g), func(m *model.Member) bool { return m.Joined.Known() && m.Instance == "" })
	isUnique := func(m *model.Member) bool { return !m.Twin && m.Lineage == 0 }
	for _, same := range lists.GroupBy(lists.Where(all, isUnique), identity) {
		n := len(same)
		isFrequent := same[n-1].Joined.At.Sub(same[0].Joined.At) < time.Duration(n)*signs.LoopInterval
		if isFrequent && n >= loopJoins && n > len(most) {
			most = same
		}
	}
	const shutdown = time.Second // in which all members of a short job leave
	brief := lists.Where(all, func(m *model.Member) bool {
		return m.Left.Known() && stayOf(m) < signs.BriefStay && g.Heard.At.Sub(m.Left.At) > shutdown
	})
	if most == nil && len(brief) >= briefMembers {
		return brief
	}
	return most
}
