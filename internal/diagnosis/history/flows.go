package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/flow"
)

// player adds the commits of a group to its flows in the order of their times.
type player struct {
	tracks  []*track
	commits []commit // that are left
}

// commit is one of a track.
type commit struct {
	at           int64
	track, index int32
}

// startFlows gives the cursors of the replay their flows. If the history is judged, these know their
// habits from all of its time: the first pause of a periodic job is as usual as the last one.
func (r *Replay) startFlows() {
	r.flows = player{r.tracks, r.commitsInOrder()}
	r.joinFlows()
	all := r.flows.commits
	r.flows.playUpTo(r.history.to)
	habits := map[string]*flow.Habits{}
	for _, t := range r.tracks {
		habits[t.Topic] = new(t.cursor.Flow.Habits())
		t.pause = habits[t.Topic].Pause()
	}
	if !r.history.IsJudged() {
		return // its only round is at the end
	}
	r.flows.commits = all
	r.joinFlows()
	for _, t := range r.tracks {
		t.cursor.Flow.Hindsight = habits[t.Topic]
	}
}

// joinFlows gives the cursors new flows.
func (r *Replay) joinFlows() {
	r.cluster.ForgetFlows()
	for _, t := range r.tracks {
		r.cluster.ReplayTrack(t.cursor, r.history.present.Partition(t.Place), t.written())
		t.cursor.Flow.Recalled = r.Begin()
	}
}

// written returns the timestamps of the records of a track. Without probes, only the rounds have found some.
func (t *track) written() flow.Curve {
	if !t.log.isDated() && t.present != nil && t.present.Track != nil {
		return t.present.Track.Dated()
	}
	return t.readable.ends
}

// commitsInOrder returns the commits that show the rhythm of the group.
func (r *Replay) commitsInOrder() (all []commit) {
	// Compaction has left gaps before the time that is complete. Before the probes, a pause of a service can have been
	// a silence of its topic, while the schedule of a job does not depend on its records.
	from := r.Complete
	if len(r.absences) == 0 {
		from = r.begin
	}
	first := func(t *track) int { return max(t.commits.upTo(from)-1, 0) }
	all = slices.Grow(all, lists.Total(r.tracks, func(t *track) int { return len(t.commits) - first(t) }))
	for i, t := range r.tracks {
		for j := first(t); j < len(t.commits); j++ {
			all = append(all, commit{t.commits[j].At, int32(i), int32(j)})
		}
	}
	slices.SortStableFunc(all, func(a, b commit) int { return cmp.Compare(a.at, b.at) })
	return all
}

func (p *player) playUpTo(now int64) {
	const sameCommit = 50 // milliseconds, in which the records of a request are written
	for len(p.commits) > 0 && p.commits[0].at <= now {
		first, n := p.commits[0].at, 0
		for ; n < len(p.commits) && p.commits[n].at <= min(first+sameCommit, now); n++ {
			p.tracks[p.commits[n].track].play(int(p.commits[n].index))
		}
		for _, c := range p.commits[:n] {
			p.tracks[c.track].cursor.Flow.Settle(time.UnixMilli(p.commits[n-1].at))
		}
		p.commits = p.commits[n:]
	}
}

// play adds a commit to the flow.
func (t *track) play(i int) {
	c := t.commits[i]
	if c.Offset < 0 {
		t.cursor.Track.Reseat()
		return
	}
	isState := t.isUndated || i == 0 && t.past.States != nil // the first one of a queue can be from a snapshot
	t.cursor.Track.Add(flow.Point{At: time.UnixMilli(c.At), Offset: c.Offset, IsExact: !isState, IsSet: t.isSet[c]})
}
