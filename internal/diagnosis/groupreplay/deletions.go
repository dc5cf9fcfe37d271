package groupreplay

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/traffic"
)

// A cluster does not store when it has deleted records. This file infers that it did so before a group had read them.

const (
	// retentionCheck is the default of log.retention.check.interval.ms.
	retentionCheck = 5 * time.Minute
	// leapFactor times its pace is more than a consumer with a backlog can read.
	leapFactor = 20
	// leastChases of a consumer by retention are a pattern. Each passes chaseFactor times the offsets of a usual commit.
	leastChases, chaseFactor = 3, 10
)

// hasDeleted reports whether the record at an offset is gone, and not because of compaction.
func (c *partitionLog) hasDeleted(offset int64) bool { return offset < c.Start && !c.Compacted }

// findDeletedDoubts notes the pauses of the tracks of one topic that have ended without help, and whose records are all deleted. A consumer
// that was stuck and a writer that was down both end such a pause with the records of its whole time.
func (r *Replay) findDeletedDoubts(tracks []*track) {
	p := r.history
	if !slices.ContainsFunc(tracks, func(t *track) bool { return t.log.hasDeleted(0) }) {
		return
	}
	for _, whole := range r.unusualPauses(tracks) {
		hasBurst := false
		for _, t := range tracks {
			commits := marks(p.unpacker.Marks(t.past))
			n := commits.upTo(whole.from)
			if n < 2 || n == len(commits) || !t.log.hasDeleted(commits[n].Offset-1) {
				continue
			}
			t.doubted = append(t.doubted, commits[n].At)
			usual := pace(commits[max(n-1-witnesses, 0)], commits[n-1])
			hasBurst = hasBurst || usual > 0 && 2*pace(commits[n-1], commits[n]) > usual
		}
		if hasBurst && !r.isInOutage(tracks[0], whole) {
			p.addDoubt(Doubt{Group: r.Name, Topic: tracks[0].Topic, Period: whole.period(), IsDeleted: true})
		}
	}
}

// beginsAfter reports whether a commit is from a former log, because the record at offset 0 is newer.
func (c *partitionLog) beginsAfter(commit traffic.Mark) bool {
	isFirst := func(x traffic.Probe) bool { return x.Offset == 0 && duration(x.Written-commit.At) >= leastLead }
	return commit.Offset > 0 && slices.ContainsFunc(c.Probes, isFirst)
}

// absenceBeyondRetention returns the longest time without members in a pause, and the retention of the topic. Both are 0
// unless records can have expired in that time.
func (r *Replay) absenceBeyondRetention(t *track, pause span) (absence, retention time.Duration) {
	for _, s := range r.absencesIn(pause) {
		absence = max(absence, duration(s.to-s.from))
	}
	retention, expires := t.log.settings.Duration("retention.ms")
	if !expires || absence <= retention {
		return 0, 0
	}
	return absence, retention
}

// deletionBefore returns the evidence that the records which the commit with an index passes were deleted before.
func (r *Replay) deletionBefore(t *track, i int) (none episode.Deletion) {
	if i < 1 {
		return none
	}
	last, next := t.commits[i-1], t.commits[i]
	d := episode.Deletion{To: min(next.Offset, t.log.Start)}
	if t.isMove(next) { // the records can have been deleted after the move, which has skipped them in any case
		return none
	}
	if last.Offset < 0 || !t.log.hasDeleted(last.Offset) || d.To <= last.Offset+consumerlag.Markers {
		return none
	}
	d.WasAway = r.wasAway(last.At, next.At)
	if showsPace := i >= 2 && t.commits[i-2].At > r.Complete && t.commits[i-2].Offset >= 0; !showsPace {
		if d.WasAway && t.resumesAtStart(i, r.history.to) {
			return d
		}
		return none
	}
	d.Absence, d.Retention = r.absenceBeyondRetention(t, span{last.At, next.At})
	if d.Absence == 0 && !r.isOutrun(t, i, d.WasAway) {
		return none
	}
	return d
}

// isOutrun reports whether the deleted records that a commit has passed were probably gone by then.
func (r *Replay) isOutrun(t *track, i int, wasAway bool) bool {
	if wasAway {
		return t.resumesAtStart(i, r.history.to) || t.outgrowsLog(i)
	}
	hasRestarted := len(r.absencesIn(span{t.commits[i-1].At, t.commits[i].At})) > 0
	return hasRestarted && t.resumesAtStart(i, r.history.to) || t.exceedsPace(i) || slices.Contains(t.chasedCommits(), i)
}

// resumesAtStart reports whether the log still starts among the offsets that a commit has passed, although retention
// cannot have moved its start there later.
func (t *track) resumesAtStart(i int, now int64) bool {
	log, last, next := t.log, t.commits[i-1], t.commits[i]
	if next.Offset <= log.Start || !log.isDated() {
		return false // programs delete up to the commits of their groups
	}
	if _, hasSize := log.settings.Limit("retention.bytes"); hasSize || log.settings == nil {
		return false
	}
	retention, expires := log.settings.Duration("retention.ms")
	if expires && duration(now-last.At) >= retention {
		return duration(next.At-log.first().At) >= retention // the deleted ones had expired by then
	}
	return duration(next.At-last.At) > 2*t.pause // the start of a job's log is always in one of its pauses
}

// outgrowsLog reports whether a steady flow has brought far more records during a pause than a log of limited size keeps.
func (t *track) outgrowsLog(i int) bool {
	log, last, next := t.log, t.commits[i-1], t.commits[i]
	_, hasSize := log.settings.Limit("retention.bytes")
	if !hasSize || duration(next.At-last.At) <= retentionCheck {
		return false
	}
	first := t.commits[max(i-1-witnesses, 0)]
	isSteady := pace(first, last) < 2*pace(last, next) && 2*(last.At-first.At) < next.At-last.At
	return isSteady && next.Offset-last.Offset > 2*(log.End-log.Start)
}

// exceedsPace reports whether a commit is far faster than those around it, whose pace the group later also has with a
// backlog. Otherwise that pace is only the one of the producers, which can have sent a burst.
func (t *track) exceedsPace(i int) bool {
	if i <= witnesses {
		return false
	}
	step := func(j int) int64 { return t.commits[j].Offset - t.commits[j-1].Offset }
	for j := i - witnesses; j < min(i+1+witnesses, len(t.commits)); j++ {
		if j != i && leapFactor*step(j) > step(i) {
			return false
		}
	}
	usual := pace(t.commits[i-1-witnesses], t.commits[i-1])
	if pace(t.commits[i-1], t.commits[i]) < leapFactor*usual {
		return false // it has only paused its commits
	}
	if t.behind == nil {
		t.behind = append(marks{}, lists.Where(t.commits, t.isBehind)...)
	}
	later := t.behind[t.behind.upTo(t.commits[i].At-1):]
	if len(later) < witnesses {
		return false
	}
	utmost := pace(later[0], later[witnesses-1])
	return utmost < 2*usual && usual < 2*utmost
}

// chasedCommits returns the indexes of the commits of a consumer that retention has overtaken again and again. Only these
// leaps let it keep the pace of the producers, and it makes none among the records that are left, as it would at bursts.
func (t *track) chasedCommits() []int {
	if t.chased == nil {
		t.chased = append([]int{}, t.findChases()...)
	}
	return t.chased
}

func (t *track) findChases() (leaps []int) {
	var steps []int64
	var paces []float64
	for i, c := range t.commits[1:] {
		if before := t.commits[i]; before.Offset >= 0 && c.Offset > before.Offset && t.log.hasDeleted(before.Offset) {
			steps, paces = append(steps, c.Offset-before.Offset), append(paces, pace(before, c))
		}
	}
	ends := t.log.ends.Steps()
	if len(steps) < leastChases*witnesses || len(ends) < 2 {
		return nil
	}
	slices.Sort(steps)
	slices.Sort(paces)
	step, usual := steps[len(steps)/2], paces[len(paces)/2]
	for i := 1; i < len(t.commits); i++ {
		before, c := t.commits[i-1], t.commits[i]
		if before.Offset < 0 || c.Offset-before.Offset < chaseFactor*step || pace(before, c) < chaseFactor/2*usual {
			continue
		}
		if !t.log.hasDeleted(before.Offset) {
			return nil // it can read that fast
		}
		leaps = append(leaps, i)
	}
	if len(leaps) < leastChases {
		return nil
	}
	mean, written := pace(t.commits[leaps[0]], t.commits[leaps[len(leaps)-1]]), pace(t.log.first(), markOf(ends[len(ends)-1]))
	if written < 2*usual || mean > 2*written || written > 2*mean {
		return nil
	}
	return leaps
}

// isBehind reports whether a commit leaves records that have waited for long.
func (t *track) isBehind(c traffic.Mark) bool {
	return t.log.reached(c.At-longPause.Milliseconds()) > c.Offset+consumerlag.Markers
}

// pace returns the offsets per millisecond between two commits.
func pace(a, b traffic.Mark) float64 { return float64(b.Offset-a.Offset) / float64(max(b.At-a.At, 1)) }
