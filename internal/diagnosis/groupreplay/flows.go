package groupreplay

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// player adds the commits of a group to its flows in the order of their times.
type player struct {
	*Replay
	commits     []commit     // that are left
	assignments []assignment // the same
	byPlace     map[model.Place]*track
}

// commit is one of a track.
type commit struct {
	at           int64
	track, index int32
}

// startFlows gives the cursors of the replay their flows. If the history is judged, these know their
// habits from all of its time: the first pause of a periodic job is as usual as the last one.
func (r *Replay) startFlows() {
	members := r.newRoster()
	all := player{r, r.commitsInOrder(), members.assignments, lists.ByKey(r.tracks, func(t *track) model.Place { return t.Place })}
	r.flows = all
	r.joinFlows(members)
	r.flows.playUpTo(r.history.to)
	habits := map[string]*consumerlag.Habits{}
	for _, t := range r.tracks {
		habits[t.Topic] = new(t.cursor.Flow.Habits())
		t.pause = habits[t.Topic].Pause()
	}
	// The evidence for a deletion depends on the usual pause, which the first pass has only found.
	hasDeletions := slices.ContainsFunc(r.tracks, func(t *track) bool { return t.log.hasDeleted(t.commits[0].Offset) })
	if !r.history.IsJudged() && !hasDeletions {
		return // its only round is at the end
	}
	r.flows = all
	r.joinFlows(members)
	for _, t := range r.tracks {
		t.cursor.Flow.Hindsight = habits[t.Topic]
	}
}

// joinFlows gives the cursors new flows.
func (r *Replay) joinFlows(members *roster) {
	r.cluster.ForgetFlows()
	for _, t := range r.tracks {
		r.cluster.ReplayTrack(t.cursor, r.history.present.Partition(t.Place), t.written())
		t.cursor.Flow.Recalled = r.Begin()
		t.cursor.Track.Members = partitionRoster{members, t.Place}
	}
}

// written returns the timestamps of the records of a track. Without probes, only the rounds have found some.
func (t *track) written() consumerlag.Curve {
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
	for len(p.commits) > 0 && p.commits[0].at <= now {
		first, n := p.commits[0].at, 0
		p.assignUpTo(first)
		for ; n < len(p.commits) && p.commits[n].at <= min(first+sameRequest.Milliseconds(), now); n++ {
			p.play(p.tracks[p.commits[n].track], int(p.commits[n].index))
		}
		for _, c := range p.commits[:n] {
			p.tracks[c.track].cursor.Flow.Settle(time.UnixMilli(p.commits[n-1].at))
		}
		p.commits = p.commits[n:]
	}
}

// assignUpTo gives the tracks their consumers. A consumer only keeps its own partitions waiting.
func (p *player) assignUpTo(now int64) {
	for ; len(p.assignments) > 0 && p.assignments[0].at <= now; p.assignments = p.assignments[1:] {
		a := p.assignments[0]
		if t := p.byPlace[a.place]; t != nil && !t.isShared() {
			t.cursor.Track.Reader = a.member
		}
	}
}

// play adds the commit with an index to the flow of its track.
func (p *player) play(t *track, i int) {
	c := t.commits[i]
	at := time.UnixMilli(c.At)
	if c.Offset < 0 {
		t.cursor.Track.Withdraw(at)
		return
	}
	isState := t.isUndated || i == 0 && t.isShared() // the first one of a share partition can be from a snapshot
	point := consumerlag.Point{At: at, Offset: c.Offset, IsExact: !isState, Origin: t.originOf(c), GaveUp: t.gaveUpBy(c.At)}
	point.IsRepeat = c.At <= p.Complete || i == 0 && (isState || p.Complete > 0)
	point.Deletion = p.deletionBefore(t, i)
	point.HasPassedDeleted = i > 0 && t.log.hasDeleted(t.commits[i-1].Offset) && !slices.Contains(t.doubted, c.At)
	if i > 0 && c.Offset < t.commits[i-1].Offset {
		point.IsLate = p.isLate(t, i)
	}
	if i > 0 && point.Origin != episode.ByConsumer {
		point.Finished = t.finishedBefore(c.At, span{t.commits[i-1].Offset, c.Offset})
	}
	t.cursor.Track.Add(point)
}
