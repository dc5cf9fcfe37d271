package groupreplay

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// This file finds the pauses that groups have shared with each other, or with a change of leaders. Where nothing shows the past of the
// brokers, these stand for their outages.
//
// Only progress counts. A coordinator appends commits and generations that it cannot acknowledge, so its log is not silent in an outage.

const (
	// witnessCommits is the number of commits that a group must have made in the same length of time next to a pause. Jobs that
	// run together make fewer.
	witnessCommits = 4
	// leadersReturn is the time for which a change of leaders can stand for a broker that is still away, because preferred leaders are
	// elected every five minutes. The failure of a second broker then stops partitions without changing their leaders.
	leadersReturn = 5 * time.Minute
	// leastRepeats is the number of joins and repeated commits that make a series.
	leastRepeats = 5
	// longestPatience is the time within which a consumer gives up a coordinator that confirms nothing.
	longestPatience = 90 * time.Second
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
	// isDirect reports that the pause needs no other group to confirm it: it is that of a partition without a spare replica, or
	// the coordinator has confirmed nothing.
	isDirect bool
}

// findSharedPauses tells the present about the pauses that have begun before its first poll.
func (p *History) findSharedPauses() {
	if len(p.Replays) < 2 && p.elections() == nil {
		return
	}
	silences := map[*Replay][]span{} // the commits of all groups together would take much memory
	var all []witness
	for _, r := range p.Replays {
		progress, repeated := p.progressOf(r, r.tracks)
		silences[r] = silencesIn(progress)
		all = append(all, p.witnesses(r, progress, repeated)...)
	}
	var pauses []model.SharedPause
	for _, same := range alike(all) {
		pause := p.pauseOf(same)
		core := span{slices.MaxFunc(same, byStart).from, slices.MinFunc(same, byEnd).to}
		if resumed, isSilent := commonSilence(silences, core); isSilent && pause.IsTold() {
			pause.IsGeneral, pause.Resumed = true, time.UnixMilli(resumed)
		}
		if pause.IsAtElection || pause.IsGeneral && (pause.HasStrangers || p.followsElection(core)) {
			pause.Own = ownTimes(same)
			pauses = append(pauses, pause)
		}
	}
	p.present.RecallSharedPauses(pauses, p.From, len(p.Replays))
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
	for _, w := range lists.Where(same, func(w witness) bool { return w.isDirect }) {
		old := all[w.Name]
		all[w.Name] = model.Period{From: model.Earlier(old.From, time.UnixMilli(w.from)), To: model.Later(old.To, time.UnixMilli(w.to))}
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

// progressOf returns the times at which a group has got further in any of some tracks. Those within a second count once.
// It also returns the times in which the coordinator has confirmed nothing, and leaves out their commits.
func (p *History) progressOf(r *Replay, tracks []*track) (all []int64, repeated []span) {
	repeats := lists.Map(r.Changes, func(c traffic.GroupChange) int64 { return c.At })
	for _, t := range tracks {
		commits := p.unpacker.Marks(t.past)
		highest := int64(traffic.NoOffset)
		for i, c := range commits {
			// A client that repeats failed commits goes back and forth. After a rewind, it keeps going.
			isSteady := i >= witnessCommits && slices.IsSortedFunc(commits[i-witnessCommits:i+1], byOffset)
			if c.Offset > highest || isSteady {
				all, highest = append(all, c.At), c.Offset
			} else {
				repeats = append(repeats, c.At)
			}
		}
	}
	repeated = p.unconfirmed(repeats)
	for _, s := range repeated {
		all = slices.DeleteFunc(all, func(at int64) bool { return s.from < at && at < s.to })
	}
	return distinctSeconds(all), repeated
}

func distinctSeconds(all []int64) []int64 {
	slices.Sort(all)
	return slices.CompactFunc(all, func(a, b int64) bool { return (time.Duration(a-b) * time.Millisecond).Abs() < time.Second })
}

// unconfirmed returns the times of the series of joins and commits that a group has repeated, if leaders have changed before or in them.
func (p *History) unconfirmed(repeats []int64) (all []span) {
	repeats = distinctSeconds(repeats)
	for len(repeats) > 0 {
		n := 1
		for n < len(repeats) && duration(repeats[n]-repeats[n-1]) <= model.Failover {
			n++
		}
		s := span{repeats[0] - longestPatience.Milliseconds(), repeats[n-1]}
		if near := p.electionsBefore(s); n >= leastRepeats && near != nil {
			all = append(all, span{min(max(near[0].From, s.from), repeats[0]), s.to})
		}
		repeats = repeats[n:]
	}
	return all
}

func byOffset(a, b traffic.Mark) int { return cmp.Compare(a.Offset, b.Offset) }

// silencesIn returns the long times without progress, which include those before the first and after the last.
func silencesIn(progress []int64) (all []span) {
	last := int64(0)
	for _, at := range progress {
		if at-last >= consumerlag.Strict.Milliseconds() {
			all = append(all, span{last, at})
		}
		last = at
	}
	return append(all, span{last, math.MaxInt64})
}

// commonSilence reports whether no group has made progress in the middle third of a time, and returns the first progress after that.
func commonSilence(silences map[*Replay][]span, s span) (end int64, ok bool) {
	third, end := s.length()/3, int64(math.MaxInt64)
	for _, own := range silences {
		i := slices.IndexFunc(own, func(v span) bool { return v.from < s.from+third && s.to-third < v.to })
		if i < 0 {
			return 0, false
		}
		end = min(end, own[i].to)
	}
	return end, true
}

// witnesses returns the pauses of a group that an outage can explain, unless better evidence shows whether brokers were down.
func (p *History) witnesses(r *Replay, progress []int64, repeated []span) (all []witness) {
	add := func(found []span, isDirect bool) {
		for _, s := range found {
			i := slices.IndexFunc(all, func(w witness) bool { return w.from < s.to && s.from < w.to && w.to-w.from > (s.to-s.from)/2 })
			if i < 0 && p.mayBeOutage(r, s) {
				all = append(all, witness{s, r, isDirect})
			} else if i >= 0 && isDirect {
				all[i] = witness{span{min(all[i].from, s.from), max(all[i].to, s.to)}, r, true}
			}
		}
	}
	add(p.waitsIn(r.tracks, progress), false)
	add(repeated, true)
	for _, t := range r.tracks {
		if now := p.present.Partition(t.Place); p.elections() != nil && now != nil && now.Replicas.Known() && len(now.Replicas.V) < safeReplicas {
			own, _ := p.progressOf(r, []*track{t})
			add(lists.Where(p.waitsIn([]*track{t}, own), func(s span) bool { return p.electionsBefore(s) != nil }), true)
		}
	}
	return all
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

// waitsIn returns the pauses in the progress of some tracks that are next to frequent commits, and in which ordinary records have waited.
func (p *History) waitsIn(tracks []*track, progress []int64) (all []span) {
	for i := 1; i < len(progress); i++ {
		s := span{progress[i-1], progress[i]}
		isFrequentFrom := func(first int) bool {
			last := first + witnessCommits - 1
			return first >= 0 && last < len(progress) && progress[last]-progress[first] < max(s.length(), model.Failover.Milliseconds())
		}
		// Compaction removes the commits before an outage, and those that time out are rare.
		wasFrequent := isFrequentFrom(i-witnessCommits) || p.elections() != nil && isFrequentFrom(i)
		if duration(s.to-s.from) >= consumerlag.Strict && wasFrequent && p.hasWaited(tracks, s) {
			all = append(all, s)
		}
	}
	return all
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
	isStrong := pause.HasStrangers || slices.ContainsFunc(same, func(w witness) bool { return w.isDirect })
	pause.IsAtElection = p.isAtElection(s, pause.From.UnixMilli()) || isStrong && p.isAtElection(s, s.to)
	pause.Groups = slices.Compact(slices.Sorted(slices.Values(lists.Map(same, func(w witness) string { return w.Name }))))
	return pause
}

func sharesTopic(a, b *Replay) bool {
	topics := lists.SetOf(a.tracks, func(t *track) string { return t.Topic })
	return slices.ContainsFunc(b.tracks, func(t *track) bool { return topics[t.Topic] })
}
