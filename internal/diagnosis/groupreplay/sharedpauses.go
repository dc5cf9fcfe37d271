package groupreplay

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// This file finds the pauses that all groups have shared. Where nothing shows the past of the brokers, these stand for their outages.

const (
	// leastSharedPause is longer than a move of the coordinators, or a common commit interval of 30 s.
	leastSharedPause = 45 * time.Second
	// witnessCommits is the number of commits that a group must have made in the same length of time before a pause. Jobs that
	// run together make fewer.
	witnessCommits = 4
)

// findSharedPauses tells the present about the pauses that have begun before its first poll.
func (p *History) findSharedPauses() {
	if len(p.Replays) < 2 {
		return
	}
	for _, silence := range p.commonSilences() {
		period := model.Period{From: time.UnixMilli(silence.from), To: time.UnixMilli(silence.to)}
		if !period.From.Before(p.present.Start) || p.present.KnowsBrokersIn(period) {
			continue // better evidence shows whether brokers were down
		}
		if pause, ok := p.sharedPause(silence); ok {
			p.present.RecallSharedPause(pause)
		}
	}
}

// commonSilences returns the long times between two commits of any groups.
func (p *History) commonSilences() []span {
	all := []span{{p.from, p.to}}
	for _, r := range p.Replays {
		for _, t := range r.tracks {
			all = common(all, pausesIn(p.commitsOf(t), p.from, p.to))
			all = slices.DeleteFunc(all, func(s span) bool { return duration(s.to-s.from) < leastSharedPause })
		}
	}
	return lists.Where(all, func(s span) bool { return p.from < s.from && s.to < p.to })
}

// commitsOf returns the commits of a track without loading it. They are valid until the next call.
func (p *History) commitsOf(t *track) marks { return p.unpacker.Marks(t.past) }

// pausesIn returns the long parts of a period that have none of some commits.
func pausesIn(commits marks, from, to int64) (all []span) {
	add := func(until int64) {
		if duration(until-from) >= leastSharedPause {
			all = append(all, span{from, until})
		}
		from = max(from, until)
	}
	for _, c := range commits {
		add(min(c.At, to))
	}
	add(to)
	return all
}

// sharedPause returns the pause around a silence, if groups without a common topic have had work in it. A fault of one topic or
// application does not stop both.
func (p *History) sharedPause(silence span) (pause model.SharedPause, ok bool) {
	var stopped []int64
	var witnesses []*Replay
	for _, r := range p.Replays {
		at, hasWaited := p.waitedSince(r, silence)
		if hasWaited {
			stopped, witnesses = append(stopped, at), append(witnesses, r)
		}
	}
	hasStranger := func(a *Replay) bool {
		return slices.ContainsFunc(witnesses, func(b *Replay) bool { return !sharesTopic(a, b) })
	}
	if !slices.ContainsFunc(witnesses, hasStranger) {
		return pause, false
	}
	// A coordinator appends some commits that it cannot acknowledge, so the silence can begin long after the outage.
	slices.Sort(stopped)
	pause.From, pause.To = time.UnixMilli(stopped[(len(stopped)-1)/2]), time.UnixMilli(silence.to)
	pause.Groups = lists.Map(witnesses, func(r *Replay) string { return r.Name })
	return pause, true
}

// waitedSince returns the last commit of a group before a silence. It fails unless the group had committed often, has left records
// waiting, and has gone on by itself soon afterwards.
func (p *History) waitedSince(r *Replay, silence span) (last int64, ok bool) {
	var earlier []int64
	hasWork, hasResumed := false, false
	for _, t := range r.tracks {
		commits := p.commitsOf(t)
		n := commits.upTo(silence.from)
		if n == 0 {
			continue
		}
		earlier = append(earlier, lists.Map(commits[max(n-witnessCommits, 0):n], func(c traffic.Mark) int64 { return c.At })...)
		if n == len(commits) || duration(commits[n].At-silence.to) > consumerlag.Default {
			continue
		}
		t.log.load()
		hasWork = hasWork || t.log.reached(silence.to-consumerlag.Strict.Milliseconds()) > commits[n-1].Offset
		hasResumed = hasResumed || commits[n].Offset > commits[n-1].Offset
		t.log.release()
	}
	slices.Sort(earlier)
	earlier = slices.CompactFunc(earlier, func(a, b int64) bool { return (time.Duration(a-b) * time.Millisecond).Abs() < time.Second })
	n := len(earlier)
	if n < witnessCommits || !hasWork || !hasResumed {
		return 0, false
	}
	return earlier[n-1], earlier[n-1]-earlier[n-witnessCommits] < silence.to-silence.from
}

func sharesTopic(a, b *Replay) bool {
	topics := lists.SetOf(a.tracks, func(t *track) string { return t.Topic })
	return slices.ContainsFunc(b.tracks, func(t *track) bool { return topics[t.Topic] })
}
