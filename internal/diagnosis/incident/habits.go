package incident

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// This file has the reasons for which nobody needs to act on a finding.

const (
	// dormantTime without members shows that a group is abandoned, or belongs to a rare job.
	dormantTime = signs.DormantTime
	// visitTime is the longest stay of a job or a tool.
	visitTime = 90 * time.Second
	// leastHabit is the wait from which a rhythm says more than the thresholds of the rules do.
	leastHabit = 10 * time.Second

	// Among many consumers, these waits are ordinary.
	stoppedWait = 30 * time.Second     // if it stands still, and has been prompt
	pastWait    = time.Minute          // beyond its rhythm in a history, which does not show the restarts of brokers
	movingWait  = time.Minute          // if it goes on reading, as after a burst
	unknownWait = signs.RareCommitTime // if its rhythm is unknown; sinks commit once a minute
	trickleWait = 5 * time.Minute      // the same with at most fewRecords; the default of max.poll.interval.ms
	fewRecords  = 12

	// trickleGap is the least mean time between dead letters that are a part of ordinary life.
	trickleGap = 10 * time.Second
)

func folded(state finding.State, label, format string, args ...any) finding.Triage {
	return finding.Triage{State: state, Folded: true, Label: label, Reason: fmt.Sprintf(format, args...) + "."}
}

// habitOf returns why the past of its flow makes a finding usual, or the zero value.
func habitOf(q *check.Pass, f *item) (none finding.Triage) {
	isWait := standstills.selects(f) || steadyDelays.selects(f) && isInCrowd(q, f)
	if g := q.Group(f.Subject.Group); g != nil && backlogs.selects(f) {
		isWait = isWait || g.Deserted() != nil // its lag grows because it has left
	}
	if backlogs.selects(f) || turnovers.selects(f) {
		isWait = isWait || q.Asked && flowOf(q, f).isJob()
	}
	if !isWait && !expiries.selects(f) || provenStalls.selects(f) {
		return none
	}
	w := flowOf(q, f)
	if w.wasNeverThere() {
		return absenceOf(q, f, w)
	}
	if !isWait {
		return none // an active flow loses records
	}
	r := w.rhythm
	hasRecurred := r.Past >= 2*r.Wait
	hasCycle := 4*r.Past >= 3*r.Wait // a consumer that is far behind also has long waits in a short past
	isKnown := hasRecurred || hasCycle && isInCrowd(q, f)
	isHabit := r.Wait >= leastHabit && isKnown
	allowed := allowedWait(r)
	if q.IsReplay {
		allowed += r.Pause / 2 // in hours, some commit or run fails, and the next one is late
	}
	if isHabit && w.waited <= allowed {
		return folded(finding.Usual, "Consumers that pause as long as they usually do",
			"Its records usually wait %s for a commit, and the oldest one has waited %s",
			words.Duration(r.Wait), words.Duration(w.waited))
	}
	if hasRecurred && r.Past > visitTime {
		return none // it is overdue by its own rhythm
	}
	if stay, ok := w.lastStay(f.Client); ok && stay <= visitTime && isInCrowd(q, f) {
		return folded(finding.Usual, "Consumers that came and went, like jobs or tools",
			"It was there for only %s, like a job or a tool", words.Duration(stay))
	}
	return none
}

// absenceOf is habitOf for a group that has had no members since before kscope looked.
func absenceOf(q *check.Pass, f *item, w *flow) (none finding.Triage) {
	const label = "Groups that have had no members for a long time"
	isBehindStart := func(u *model.Cursor) bool {
		return signs.HasOffset(u) && u.Committed.V+signs.Markers < u.Partition.Start.V
	}
	switch {
	case isNamed(q, f):
	case w.waited >= dormantTime && q.Asked:
		return folded(finding.Usual, label, "It has no members, and its next record is %s old", words.Duration(w.waited))
	case !isInCrowd(q, f):
	case !q.Asked:
		return folded(finding.Usual, "Groups that had no members in all of the traffic",
			"Only the requests of a tool show the group. It can be abandoned, or have stopped before the traffic began")
	case slices.ContainsFunc(signs.GroupCursors.Of(q)[w.group], isBehindStart):
		return folded(finding.Usual, label,
			"It has no members, and has not committed for longer than its topic keeps records")
	}
	return none
}

// excuseOf returns why a finding without a cause is ordinary among many flows, or the zero value.
func excuseOf(q *check.Pass, f *item) (none finding.Triage) {
	if imbalances.selects(f) {
		return excuseImbalance(q, f)
	}
	if turnovers.selects(f) || lulls.selects(f) {
		return excuseRestart(q, f)
	}
	isMoving := backlogs.selects(f) || steadyDelays.selects(f)
	if !isMoving && !standstills.selects(f) || provenStalls.selects(f) {
		return none
	}
	w, state := flowOf(q, f), stateOf(q, f)
	limit := stoppedWait
	switch {
	case isMoving:
		limit, w.waited = movingWait, max(w.waited, f.Last.Sub(f.First))
	case w.rhythm.Past > 3*w.rhythm.Wait && w.rhythm.Wait < stoppedWait:
	case w.records <= fewRecords:
		limit = trickleWait
	default:
		limit = unknownWait
	}
	if q.IsReplay && !isMoving {
		limit = max(limit, pastWait+cycleOf(w.rhythm))
	}
	if w.waited == 0 || w.waited >= limit {
		return none
	}
	return folded(state, "Delays that are still too short to judge",
		"It has lasted %s. Among %s, up to %s can be ordinary", words.Duration(w.waited),
		words.Count(neighbours.Of(q).all, "consumer"), words.Duration(limit))
}

// cycleOf returns the wait of a record after a missed commit, or 0 for a prompt consumer.
func cycleOf(r model.Rhythm) time.Duration {
	if r.Wait < leastHabit {
		return 0
	}
	return r.Wait + r.Pause*5/4
}

// excuseRestart is excuseOf for what a deployment or a rolling restart of the brokers leaves in a history.
func excuseRestart(q *check.Pass, f *item) (none finding.Triage) {
	length := f.Last.Sub(f.First)
	if !q.IsReplay || length > restartTime {
		return none
	}
	return folded(stateOf(q, f), "Interruptions as brief as a restart",
		"It has lasted %s. A restart of brokers or clients can take %s", words.Duration(length), words.Duration(restartTime))
}

func excuseImbalance(q *check.Pass, f *item) (none finding.Triage) {
	state := stateOf(q, f)
	if state == finding.Ongoing {
		state = finding.Usual
	}
	switch {
	case f.Kind != finding.Harm:
		return folded(state, f.Rule.Title, "No finding shows a consumer that suffers from it")
	case time.Duration(f.Count)*trickleGap <= q.Now.Sub(q.Start):
		return folded(state, f.Rule.Title, "It happens less than once in %s", words.Duration(trickleGap))
	}
	return none
}
