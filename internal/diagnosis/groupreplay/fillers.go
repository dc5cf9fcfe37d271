package groupreplay

import (
	"slices"
	"sort"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// Fillers are markers and aborted records. Many consumers only commit past them with the next record, and probes do not
// distinguish them from records.

// wakeTime is the longest time from a record to the commit of a consumer that has waited for it.
const wakeTime = 15 * time.Second

// hasTransactions reports whether a topic is known to get transactions.
func (p *History) hasTransactions(topic string, present *model.Cluster) bool {
	if t := present.Topic(topic); t != nil && t.Newest != nil && t.Newest.V.Shape.Transactional {
		return true
	}
	return slices.ContainsFunc(p.Aborts, func(a traffic.Abort) bool { return slices.Contains(a.Topics, topic) })
}

// withoutFillers returns the log of a track as its group sees it: the fillers at which it pauses arrive with the
// record after them.
func (r *Replay) withoutFillers(t *track) *partitionLog {
	steps := slices.Clone(t.log.ends.Steps())
	for i, last := range t.commits {
		next := traffic.Mark{At: r.history.to, Offset: t.log.End}
		if i+1 < len(t.commits) {
			next = t.commits[i+1]
		}
		if last.Offset < 0 || duration(next.At-last.At) < longPause {
			continue
		}
		end := r.firstRecord(t, last, next)
		j := sort.Search(len(steps), func(j int) bool { return steps[j].End > last.Offset })
		for ; j < len(steps) && steps[j].End <= end; j++ {
			steps[j].End = last.Offset
		}
	}
	if slices.Equal(steps, t.log.ends.Steps()) {
		return t.log // the groups of a topic share it
	}
	readable := *t.log
	readable.ends = consumerlag.Curve{}
	for _, s := range steps {
		readable.ends.Extend(time.Unix(0, s.First), time.Unix(0, s.Last), s.End)
	}
	return &readable
}

// firstRecord returns the offset after the likely fillers at which a group has stayed between two commits.
func (r *Replay) firstRecord(t *track, last, next traffic.Mark) int64 {
	if b := t.backlog; b != nil && b.Offset == last.Offset && b.Records == 0 {
		return b.Read
	}
	if offset, ok := r.wakingRecord(t.log, last, next); ok {
		if t.log.isTransactional || offset <= last.Offset+consumerlag.Markers {
			return offset
		}
	}
	if t.log.isTransactional {
		return min(t.log.reached(last.At), last.Offset+consumerlag.Markers)
	}
	return last.Offset
}

// wakingRecord returns the record that has ended a pause: the log was silent for at least half of the pause, and the
// same members have committed that record at once. A consumer that hangs would only do so by chance.
func (r *Replay) wakingRecord(log *partitionLog, last, next traffic.Mark) (offset int64, ok bool) {
	half := (next.At - last.At) / 2
	offset = log.reached(last.At + half)
	_, _, from, _ := log.ends.Arrival(offset - 1)
	to, _, _, ok := log.ends.Arrival(offset)
	endsSilence := ok && to.Sub(from) >= duration(half)
	isCommittedAtOnce := time.UnixMilli(next.At).Sub(to) <= wakeTime && offset < next.Offset
	return offset, endsSilence && isCommittedAtOnce && !r.hasChanged(last.At, next.At)
}

// hasChanged reports whether the members have changed after a time, and up to another one.
func (r *Replay) hasChanged(from, to int64) bool {
	i := sort.Search(len(r.Changes), func(i int) bool { return r.Changes[i].At > from })
	return i < len(r.Changes) && r.Changes[i].At <= to
}
