package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/lists"
)

// flow is what the triage knows about the consumer of a finding.
type flow struct {
	group   *model.Group    // nil for a single consumer
	cursors []*model.Cursor // in the partitions of the finding, or else in all
	waited  time.Duration   // by its oldest record
	records int64           // that wait
	rhythm  model.Rhythm    // of its slowest partition
}

func flowOf(q *check.Pass, f *item) *flow {
	w := &flow{}
	if f.Subject.Group != "" {
		w.group = q.Group(f.Subject.Group)
	}
	places := map[model.Place]bool{}
	for _, p := range f.Places {
		places[p] = true
	}
	for _, u := range signs.GroupCursors.Of(q)[w.group] {
		if f.Subject.Topic != "" && u.Partition.Topic != f.Subject.Topic {
			continue
		}
		if u.Rhythm.Wait > w.rhythm.Wait {
			w.rhythm = u.Rhythm
		}
		if len(places) == 0 || places[u.Partition.Place] {
			w.cursors = append(w.cursors, u)
			w.waited, w.records = max(w.waited, u.Waited(q.Now)), w.records+signs.Waiting(u)
		}
	}
	if steadyDelays.selects(f) {
		w.waited = max(w.waited, f.Silence)
	}
	if w.waited == 0 && standstills.selects(f) { // its offsets are unknown
		w.waited = q.Now.Sub(f.First)
		w.records = lists.Total(f.Offsets, func(r finding.Range) int64 { return r.Last - r.First + 1 })
	}
	return w
}

// wasNeverThere reports whether a group has had neither a member nor a commit in all the time that kscope has seen.
func (w *flow) wasNeverThere() bool {
	isEmpty := w.group != nil && signs.IsOngoing(w.group.Status.Empty)
	return isEmpty && !w.group.Heard.Known() && !slices.ContainsFunc(w.cursors, hasMoved)
}

// isJob reports whether a group is without members for most of the time, and reads all that waits in each run.
func (w *flow) isJob() bool {
	if w.group == nil || 2*w.rhythm.Wait > 3*w.rhythm.Pause {
		return false
	}
	all := slices.SortedFunc(slices.Values(signs.Members(w.group)), func(a, b *model.Member) int {
		return a.Joined.At.Compare(b.Joined.At)
	})
	var absent time.Duration
	var known model.Period // from the end of the first membership on, whose beginning can be unknown
	for i, m := range all {
		end := model.Later(m.Heard.At, m.Left.At)
		if i == 0 {
			known = model.Period{From: end, To: end}
		}
		absent += max(m.Joined.At.Sub(known.To), 0)
		known.To = model.Later(known.To, end)
	}
	return 2*absent > known.To.Sub(known.From)
}

func hasMoved(u *model.Cursor) bool { return u.Commits.Count > 0 || u.Rhythm.Past > 0 }

// allowedWait returns up to which age a waiting record fits a rhythm.
func allowedWait(r model.Rhythm) time.Duration {
	const jitter, mostDrift = 5 * time.Second, time.Minute
	return r.Wait + max(min(r.Wait/2, mostDrift), r.Pause) + jitter
}

// lastStay returns for how long a consumer that has ended was there. It fails if the consumer is still there, if
// it has crashed, or if the traffic lacks its arrival.
func (w *flow) lastStay(c *model.Client) (stay time.Duration, ok bool) {
	if w.group != nil && len(w.group.Former) > 0 {
		last := w.group.Former.Last()
		from := last.Joined.At
		for _, m := range slices.Backward(w.group.Former) { // a new instance continues the stay of the old one
			if from.Sub(m.Left.At) < handoverTime && m.Joined.At.Before(from) {
				from = m.Joined.At
			}
		}
		return last.Left.At.Sub(from), !from.IsZero() && len(w.group.Members()) == 0 && !signs.Died(last)
	}
	if c == nil || c.Connections.Count == 0 || c.Open > 0 {
		return 0, false
	}
	return c.Work.Last.Sub(c.Connections.Last), true
}

// handoverTime is the longest time between two instances of a service in a deployment.
const handoverTime = 30 * time.Second

// neighbourhood counts the consumers in a cluster.
type neighbourhood struct {
	all     int
	working int // that have lately got records or committed
	behind  int // groups whose records wait much longer than their rhythm allows
}

const (
	// leastCrowd is the number of consumers from which a cluster is shared. The thresholds of the rules are for a
	// single flow; among that many, some flow is beyond one of them most of the time.
	leastCrowd = 12
	// leastWitnesses is the number of working consumers that show that the cluster works.
	leastWitnesses = 5
	// lately is the time for which a sign of life or of a fault counts as present.
	lately = 30 * time.Second
)

var neighbours = check.NewSign(func(q *check.Pass) (n neighbourhood) {
	isBehind := func(u *model.Cursor) bool {
		return u.Rhythm.Past > 0 && signs.Waiting(u) > signs.Markers &&
			u.Waited(q.Now) > max(allowedWait(u.Rhythm), signs.StallTime)
	}
	last := map[audit.Reader]time.Time{}
	for g, all := range signs.GroupCursors.Of(q) {
		if slices.ContainsFunc(all, isBehind) {
			n.behind++
		}
		var moved time.Time
		for _, u := range lists.Where(all, hasMoved) {
			moved = model.Later(moved, u.Moved)
		}
		last[audit.Reader{Group: g}] = moved
	}
	for _, r := range slices.Concat(signs.Readings.Of(q)...) {
		if r.Received.Known() && !q.Asked {
			last[r.Reader()] = model.Later(last[r.Reader()], r.Received.At)
		}
	}
	for _, at := range last {
		if q.Now.Sub(at) < lately {
			n.working++
		}
	}
	n.all, n.working = len(last)+q.Neighbours, n.working+q.Neighbours
	return n
})

func (n neighbourhood) isCrowd() bool { return n.all >= leastCrowd }

// isWorking reports whether enough consumers work to excuse one that does not. If many suffer, none is excused.
func (n neighbourhood) isWorking() bool {
	isWidespread := n.behind >= leastWitnesses && 4*n.behind >= n.all
	return n.working >= leastWitnesses && 3*n.working >= n.all && !isWidespread
}

// isInCrowd reports whether a finding is about one of many consumers that work, and not about one that the user has named.
func isInCrowd(q *check.Pass, f *item) bool {
	n := neighbours.Of(q)
	isEarly := q.Now.Sub(q.Start) < signs.Lasting // for the first commits
	mayWork := n.isWorking() || isEarly
	return n.isCrowd() && mayWork && !isNamed(q, f)
}

func isNamed(q *check.Pass, f *item) bool {
	matches := func(pattern string) bool { return Matches(pattern, []string{f.Subject.Group}) }
	return f.Subject.Group != "" && slices.ContainsFunc(q.Named, matches)
}

// outlastsNeighbours reports whether a consumer or producer is still harmed long after a fault of a broker has begun,
// although its partitions have working leaders and the other flows go on.
func outlastsNeighbours(q *check.Pass, effect *item, o *check.Outage) bool {
	const failover = time.Minute // which includes the session of a member
	isLasting := q.Now.Sub(effect.Last) < lately && q.Now.Sub(o.From) > failover
	if !isLasting || o.Only != nil || !neighbours.Of(q).isWorking() {
		return false
	}
	isCutOff := func(place model.Place) bool {
		p := q.Partition(place)
		if p == nil || !p.Leader.Known() || !o.To.IsZero() {
			return false
		}
		isLed := o.Node != nil && p.Leader.V == o.Node.ID
		return isLed || p.Leader.V == model.NoLeader || len(p.InSync.V) == 1
	}
	return !slices.ContainsFunc(effect.Places, isCutOff)
}
