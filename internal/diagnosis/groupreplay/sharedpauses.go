package groupreplay

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// This file finds the pauses that groups have shared with each other, or with a change of leaders. Where nothing shows the past of the
// brokers, these stand for their outages.

const (
	// leadersReturn is the time for which a change of leaders can stand for a broker that is still away, because preferred leaders are
	// elected every five minutes, and a broker can miss that once. The failure of a second broker then stops partitions without changing their leaders.
	leadersReturn = 10 * time.Minute
	// leastVacancy is more than the members of a group are away when their join has failed.
	leastVacancy = 8 * time.Second
	// safeReplicas is the fewest replicas with which a partition usually survives the loss of a broker.
	safeReplicas = 3
	// widestElection is the most by which the time of an election may be uncertain, beyond the length of the pause that it explains.
	widestElection = 2 * time.Minute
)

// witness is a pause of a group that had committed often, has left ordinary records waiting, and has gone on by itself.
type witness struct {
	span
	*Replay
	// direct is the part of the pause that needs no other group to confirm it: it is that of a partition without a spare replica, or
	// the coordinator has confirmed nothing. It is zero if there is none.
	direct span
	// isAtElection reports that a direct part begins or ends when leaders change. The partitions of a group can have failed in turn.
	isAtElection bool
}

func (w witness) isDirect() bool { return w.direct.length() > 0 }

// findSharedPauses tells the present about the pauses that have begun before its first poll.
func (p *History) findSharedPauses(bystanders []*Replay) {
	replays := slices.Concat(p.Replays, bystanders)
	if len(replays) < 2 && p.elections() == nil {
		return
	}
	courses := p.coursesOf(replays)
	all := lists.Flat(courses, p.witnesses)
	var pauses []model.SharedPause
	for _, same := range alike(all) {
		core := span{slices.MaxFunc(same, byStart).from, slices.MinFunc(same, byEnd).to}
		silence := commonSilence(courses, core)
		isSilent := silence.covers(core)
		if !isSilent && len(courses) > 1 && duration(silence.within(core).length()) >= model.LongPause { // the rest has another reason
			core, isSilent = silence.within(core), true
			same = lists.Map(same, func(w witness) witness {
				w.span = w.within(core)
				return w
			})
		}
		pause := p.pauseOf(same)
		if isSilent && pause.IsTold() {
			pause.IsGeneral, pause.Resumed = true, time.UnixMilli(silence.to)
			pause.Bystanders = len(lists.Where(courses, func(c *course) bool {
				return c.isBystander && c.hasPausedWith(core) && !slices.Contains(pause.Groups, c.Name)
			}))
		}
		isSign := pause.IsGeneral || slices.ContainsFunc(same, witness.isDirect)
		hasResumed := func(c *course) bool { return c.isBystander && pause.IsTold() && c.hasResumedAfter(core) }
		// A coordinator also stores the commits that it cannot confirm, so another group can seem to go on in an outage.
		isAfterElection := p.followsElection(core) && (isSign || pause.HasStrangers || slices.ContainsFunc(courses, hasResumed))
		if pause.IsAtElection || isAfterElection || isSign && (pause.HasStrangers || pause.Bystanders > 0) {
			pause.Own = ownTimes(same)
			pauses = append(pauses, pause)
		}
	}
	p.present.RecallSharedPauses(pauses, p.From, len(replays))
}

// electionsBefore returns the elections within a time, or so soon before it that a broker can still have been away.
func (p *History) electionsBefore(s span) []traffic.Interval {
	return lists.Where(p.elections(), func(e traffic.Interval) bool {
		return e.From <= s.to && s.from-leadersReturn.Milliseconds() <= e.To && duration(e.To-e.From) <= duration(s.length())+widestElection
	})
}

// followsElection reports whether a pause began while a broker can still have been away. A later election explains no pause.
func (p *History) followsElection(s span) bool {
	return slices.ContainsFunc(p.electionsBefore(s), func(e traffic.Interval) bool { return e.From <= s.from+model.Failover.Milliseconds() })
}

// ownTimes returns the pauses that need no confirmation, by their groups. A partition without a spare replica stops with the first
// broker that fails, and waits for the last one that returns.
func ownTimes(same []witness) map[string]model.Period {
	all := map[string]model.Period{}
	for _, w := range lists.Where(same, witness.isDirect) {
		old := all[w.Name]
		all[w.Name] = model.Period{From: model.Earlier(old.From, time.UnixMilli(w.direct.from)), To: model.Later(old.To, time.UnixMilli(w.direct.to))}
	}
	return all
}

func byStart(a, b witness) int { return cmp.Compare(a.from, b.from) }

func byEnd(a, b witness) int { return cmp.Compare(a.to, b.to) }

func (p *History) elections() []traffic.Interval {
	if p.Downtime == nil {
		return nil
	}
	return p.Downtime.Elections
}

// witnesses returns the pauses of a group that an outage can explain, unless better evidence shows whether brokers were down.
func (p *History) witnesses(c *course) (all []witness) {
	r := c.Replay
	add := func(found []span, isDirect bool) {
		for _, s := range found {
			i := slices.IndexFunc(all, func(w witness) bool { return w.within(s).length() > 0 && w.length() > s.length()/2 })
			if i < 0 && p.mayBeOutage(r, s) {
				all, i = append(all, witness{span: s, Replay: r}), len(all)
			}
			if i >= 0 && isDirect && !r.hasLostMembers(s) {
				all[i].addDirect(s)
				all[i].isAtElection = all[i].isAtElection || p.isAtElection(s, s.from) || p.isAtElection(s, s.to)
			}
		}
	}
	if r.isBystander { // nothing shows whether records have waited for it
		add(lists.Where(c.pauses, func(s span) bool { return p.isAtElection(s, s.from) }), false)
	} else {
		add(p.waitsIn(r.tracks, c.pauses), false)
	}
	add(c.unconfirmed, true)
	for _, t := range lists.Where(r.tracks, p.lacksSpare) {
		progress, _ := p.progressOf([]*track{t})
		own := p.waitsIn([]*track{t}, p.pausesIn(without(progress, c.unconfirmed)))
		add(lists.Where(own, func(s span) bool { return p.electionsBefore(s) != nil && !p.hasPausedOnAllBrokers(c, s) }), true)
	}
	return all
}

// addDirect adds direct evidence to a pause, with the time that clients take to notice the beginning and the end of an outage.
func (w *witness) addDirect(s span) {
	w.span = span{min(w.from, s.from), max(w.to, s.to)}
	reach := model.Failover.Milliseconds()
	s = span{s.from - 2*reach, s.to + reach}.within(w.span)
	w.direct = span{min(cmp.Or(w.direct.from, s.from), s.from), max(w.direct.to, s.to)}
}

// lacksSpare reports whether the loss of one broker can stop the partition of a track, in a history with elections.
func (p *History) lacksSpare(t *track) bool {
	now := p.present.Partition(t.Place)
	return t.log != nil && p.elections() != nil && now != nil && now.Replicas.Known() && len(now.Replicas.V) < safeReplicas
}

// hasPausedOnAllBrokers reports whether a whole group has paused in just some time, although no broker has a replica of all its partitions.
func (p *History) hasPausedOnAllBrokers(c *course, s span) bool {
	isSame := func(o span) bool {
		return duration(o.from-s.from).Abs() < consumerlag.Strict && duration(o.to-s.to).Abs() < consumerlag.Strict
	}
	replicas := map[int32]int{}
	for _, t := range c.tracks {
		if now := p.present.Partition(t.Place); now != nil {
			for _, id := range now.Replicas.V {
				replicas[id]++
			}
		}
	}
	return slices.ContainsFunc(c.pauses, isSame) && !slices.Contains(slices.Collect(maps.Values(replicas)), len(c.tracks))
}

// mayBeOutage reports whether a group has kept its consumers in a time of which nothing else shows the brokers.
func (p *History) mayBeOutage(r *Replay, s span) bool {
	period := model.Period{From: time.UnixMilli(s.from), To: time.UnixMilli(s.to)}
	if !period.From.Before(p.present.Start) || p.present.KnowsBrokersIn(period) {
		return false
	}
	return !r.hasLostMembers(s)
}

// hasLostMembers reports whether the members of a group have left in some time, and not just because their joins have failed. They have
// then stayed away, or have stayed for a while before they left again.
func (r *Replay) hasLostMembers(s span) bool {
	r.seed()
	own := lists.Where(r.vacancies(), func(v span) bool { return v.from < s.to && s.from < v.to })
	for i, v := range own {
		staysAway := duration(min(v.to, s.to)-max(v.from, s.from)) >= leastVacancy
		if staysAway || i > 0 && duration(v.from-own[i-1].to) >= consumerlag.Strict {
			return true
		}
	}
	return false
}

// waitsIn returns those of the pauses of some tracks in which ordinary records have waited.
func (p *History) waitsIn(tracks []*track, pauses []span) []span {
	return lists.Where(pauses, func(s span) bool { return p.hasWaited(tracks, s) })
}

// hasWaited reports whether ordinary records have waited in a pause of some tracks, and no tool has ended that.
func (p *History) hasWaited(tracks []*track, s span) bool {
	hasWork, isOwn := false, false
	for _, t := range tracks {
		commits := marks(p.unpacker.Marks(t.past))
		n, next := commits.upTo(s.from), commits.upTo(s.to-1)
		if n == 0 || next == len(commits) || duration(commits[next].At-s.to) > consumerlag.Default {
			continue
		}
		offset := commits[n-1].Offset
		t.log.load()
		hasWork = hasWork || t.log.reached(s.to-consumerlag.Strict.Milliseconds()/2) > offset
		t.log.release()
		movesShare := func(v traffic.ShareState) bool { return v.IsMoved && s.from < v.At && v.At <= commits[next].At }
		lacksEpoch := func(c traffic.Mark) bool { return c.Epoch == traffic.EpochAbsent }
		isMove := commits[n-1].Epoch == traffic.EpochPresent && slices.ContainsFunc(commits[n:next+1], lacksEpoch) ||
			slices.ContainsFunc(t.past.States, movesShare)
		isOwn = isOwn || isMove || slices.ContainsFunc(t.log.Stops, func(v traffic.Stop) bool { return v.Offset == offset && v.Sample.IsAtOddOne() })
	}
	return hasWork && !isOwn
}

// isAtElection reports whether leaders have changed at about one end of a pause.
func (p *History) isAtElection(s span, end int64) bool {
	reach := model.Failover.Milliseconds()
	return slices.ContainsFunc(p.elections(), func(e traffic.Interval) bool {
		return e.To-e.From <= s.to-s.from+widestElection.Milliseconds() && e.From-reach <= end && end <= e.To+reach
	})
}

// alike returns the sets of pauses that share most of their time.
func alike(all []witness) (sets [][]witness) {
	slices.SortStableFunc(all, func(a, b witness) int { return cmp.Compare(a.to-a.from, b.to-b.from) })
	for _, w := range all {
		i := slices.IndexFunc(sets, func(same []witness) bool {
			first := same[0]
			return 2*(min(first.to, w.to)-max(first.from, w.from)) > w.to-w.from
		})
		if i < 0 {
			sets, i = append(sets, nil), len(sets)
		}
		sets[i] = append(sets[i], w)
	}
	return sets
}

// pauseOf returns the pause of a typical one of some groups. One that has stopped much earlier or resumed much later had its own reason.
func (p *History) pauseOf(same []witness) (pause model.SharedPause) {
	middle := (len(same) - 1) / 2
	s := span{slices.SortedFunc(slices.Values(same), byStart)[len(same)-1-middle].from, slices.SortedFunc(slices.Values(same), byEnd)[middle].to}
	for _, w := range same { // the commits that have timed out make a pause seem to begin later
		if duration(s.from-w.from) <= 2*model.Failover {
			pause.From = model.Earlier(pause.From, time.UnixMilli(w.from))
		}
	}
	pause.To = time.UnixMilli(s.to)
	// A fault of one topic or application does not stop groups without a common topic.
	pause.HasStrangers = slices.ContainsFunc(same, func(a witness) bool {
		return slices.ContainsFunc(same, func(b witness) bool { return !sharesTopic(a.Replay, b.Replay) })
	})
	// An election at the end alone is weak evidence, because a repair can meet a restart by chance.
	isStrong := pause.HasStrangers || slices.ContainsFunc(same, witness.isDirect)
	pause.IsAtElection = p.isAtElection(s, pause.From.UnixMilli()) || isStrong && p.isAtElection(s, s.to) ||
		slices.ContainsFunc(same, func(w witness) bool { return w.isAtElection })
	pause.Groups = slices.Compact(slices.Sorted(slices.Values(lists.Map(same, func(w witness) string { return w.Name }))))
	return pause
}

func sharesTopic(a, b *Replay) bool {
	topics := lists.SetOf(a.tracks, func(t *track) string { return t.Topic })
	return slices.ContainsFunc(b.tracks, func(t *track) bool { return topics[t.Topic] })
}
