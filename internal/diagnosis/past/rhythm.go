package past

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/lists"
)

const (
	// longPause is the time without a commit or a change that gets a round of its own.
	longPause = 10 * time.Second
	// mostBeats limits the commits after shorter pauses from which a rhythm is computed. Each stands for its neighbours.
	mostBeats = 1000
)

// beat is a commit, with the times of a model.Rhythm.
type beat struct {
	wait, pause int64
	count       int64 // of the commits that it stands for
	isProbed    bool  // the pause has no time in which the group had nothing to read
}

func (b beat) weight() int64 { return b.pause * b.count }

// beats returns the commits of a track that have moved forward.
func (r *Replay) beats(t *track) (all []beat) {
	commits := t.commits[t.commits.upTo(r.Complete-1):]
	stride := len(commits)/mostBeats + 1
	for i := 1; i < len(commits); i++ {
		before, c, count := commits[i-1], commits[i], 1
		if duration(c.At-before.At) < longPause {
			count = stride
		}
		if i%count != 0 || before.Offset < 0 || c.Offset < before.Offset {
			continue
		}
		earliest, likely, latest := t.readable.arrival(before.Offset)
		b := beat{pause: max(c.At-max(before.At, earliest), 0), count: int64(count), isProbed: latest <= max(before.At, earliest)}
		if len(t.log.ends) == 0 || t.log.hasDeleted(before.Offset) {
			b.isProbed = r.wasAway(before.At, c.At) // the schedule of a job does not depend on its records
		}
		if r.past.Background && duration(c.At-before.At) < longPause {
			likely = latest // only the time with long pauses has them
		}
		b.wait = max(b.pause, c.At-likely)
		all = append(all, b)
	}
	return all
}

// rhythmIn returns the rhythm of a track. Without the times of records, that of rare commits is unknown, because a
// prompt consumer of rare records has the same ones.
func (r *Replay) rhythmIn(t *track) model.Rhythm {
	rhythm := rhythmOf(r.beats(t))
	if len(t.log.ends) == 0 && rhythm.Pause == longPause {
		return model.Rhythm{}
	}
	return rhythm
}

// rhythmOf returns the medians of beats by time. The longest pause counts only as a usual one, so that a single
// outage is no habit, however much of the time it has taken.
func rhythmOf(all []beat) (r model.Rhythm) {
	if len(all) < 2 {
		return r
	}
	limit := longPause.Milliseconds()
	for _, b := range all {
		if b.isProbed {
			limit = max(limit, b.pause)
		}
	}
	for i, b := range all {
		if b.pause > limit { // the log was probably idle
			all[i].pause, all[i].wait = limit, limit
		}
	}
	pause, wait := func(b beat) int64 { return b.pause }, func(b beat) int64 { return b.wait }
	sortBy(all, pause)
	all = all[:len(all)-1]
	r.Pause, r.Wait = median(all, pause), median(all, wait)
	r.Past = duration(lists.Total(all, beat.weight)) + r.Pause
	return r
}

func sortBy(all []beat, of func(beat) int64) {
	slices.SortFunc(all, func(a, b beat) int { return cmp.Compare(of(a), of(b)) })
}

func median(all []beat, of func(beat) int64) time.Duration {
	sortBy(all, of)
	i := 0
	for rest := lists.Total(all, beat.weight) / 2; rest > all[i].weight(); i++ {
		rest -= all[i].weight()
	}
	return duration(of(all[i]))
}
