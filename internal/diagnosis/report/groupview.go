package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// Group is the state of a group, for pages and metrics.
type Group struct {
	Name, Protocol string
	Lag            int64  // of all partitions
	Partitions     []Lag  // in their order; only those whose lag is known
	Flows          []Flow // by their topics
	Rebalances     []Moment
	// Unknown are the partitions with a member or an offset whose lag is unknown. The offsets that
	// are missing for it are negative.
	Unknown []Lag
	State   string // that the coordinator reports; "" if unknown
	Members int
	// IsWorkers reports that its members are workers of Connect, which have no partitions.
	IsWorkers bool
	// OldSince is the time of the oldest lag that the last round of doctor has not renewed; it is zero if there is none.
	OldSince time.Time
}

// Flow is the state of a group in a topic.
type Flow struct {
	Topic string
	flow.Standing
}

// Lag is how far a group is behind in a partition.
type Lag struct {
	model.Place
	Committed, End, Records int64
	Age                     time.Duration // of the oldest record that waits; see model.Cursor.Age
	AgeText                 string
	Owner                   string // the member; "" if unknown
	OwnerID, OwnerHost      string
	Trend                   string // growing, shrinking, stalled or ""
	History                 []model.Sample
	Backlog                 Backlog
	// FromStart reports that the group has no offset, so that the lag counts from the start of the log.
	FromStart bool
}

// Backlog is what doctor has found out about the records in a lag; see the methods of model.Cursor.
type Backlog struct {
	Method              traffic.Method // "" if Age is unknown
	Age, Expiry         time.Duration
	Expires             bool
	Records, Unexamined int64
}

// groups returns those in the cluster of the Report itself.
func (r *Report) groups() (all []Group) {
	q := r.inquire()
	cursors := map[*model.Group][]*model.Cursor{}
	for _, u := range signs.Cursors(q, func(u *model.Cursor) bool { return r.summary.Covers(u.Partition.Topic) }) {
		cursors[u.Group] = append(cursors[u.Group], u)
	}
	for _, g := range r.coveredGroups() {
		view := Group{Name: g.Name, Protocol: g.Protocol, State: g.Status.State, Members: len(g.Members())}
		for _, u := range signs.WithUncommitted(q, g, cursors[g]) {
			if _, ok := u.Lag(); ok {
				view.Partitions = append(view.Partitions, lagView(q, u))
				view.OldSince = cmp.Or(u.OldSince(cmp.Or(view.OldSince, r.round)), view.OldSince)
			} else if u.Owner != nil || signs.HasOffset(u) || u.FromStart {
				view.Unknown = append(view.Unknown, unknownLag(q, u))
			}
		}
		view.Flows = flowsOf(q, cursors[g])
		view.IsWorkers = g.Type == model.ConnectType
		view.Lag = lists.Total(view.Partitions, func(l Lag) int64 { return l.Records })
		for _, x := range g.Rebalances {
			view.Rebalances = append(view.Rebalances, Moment{x.At, "rebalance", RebalanceText(g, x), x.Exchange})
		}
		all = append(all, view)
	}
	return all
}

func flowsOf(q *check.Pass, cursors []*model.Cursor) (all []Flow) {
	for _, u := range cursors {
		if s := signs.StandingOf(q, u); s != nil && s.Cursors[0] == u {
			all = append(all, Flow{s.Topic, s.Standing})
			all[len(all)-1].Stop = nil // it points into the model
		}
	}
	return all
}

func unknownLag(q *check.Pass, u *model.Cursor) Lag {
	l := lagView(q, u)
	l.Records, l.FromStart = -1, false
	if !u.Committed.Known() {
		l.Committed = -1
	}
	if !u.Partition.End.Known() {
		l.End = -1
	}
	return l
}

func lagView(q *check.Pass, u *model.Cursor) Lag {
	l := Lag{Place: u.Partition.Place, Committed: u.Committed.V, End: u.Partition.End.V}
	l.AgeText, l.History = signs.LagTimeText(u, q.Now), slices.Clone(u.History())
	l.Records, _ = u.Lag()
	age, b := u.Age(q.Now), &l.Backlog
	l.Age = age.Duration
	if age.Method != "" {
		b.Age, b.Method = age.Duration, age.Method
	}
	b.Expiry, b.Expires = u.Expiry(q.Now)
	b.Records, b.Unexamined = u.Records()
	if u.Owner != nil && !u.Owner.Left.Known() {
		l.Owner, l.OwnerID = u.Owner.Name(), u.Owner.ID
		if c := u.Owner.Client; c != nil {
			l.OwnerHost = c.Host
		}
	}
	l.Trend = trendOf(q, u)
	if end := u.Partition.End; len(l.History) > 0 && end.At.After(l.History[len(l.History)-1].At) {
		l.History = append(l.History, model.Sample{At: end.At, Committed: l.Committed, End: l.End})
	}
	if u.FromStart {
		l.FromStart, l.Committed = true, -1
	}
	return l
}

// trendOf returns the released word for the state of a flow, if that is about a cursor.
func trendOf(q *check.Pass, u *model.Cursor) string {
	switch {
	case signs.IsStuck(u), signs.IsIn(q, u, flow.Stopped) && signs.HasRecords(u):
		return "stalled"
	case signs.IsIn(q, u, flow.FallsBehind):
		return "growing"
	case signs.IsIn(q, u, flow.CatchesUp):
		return "shrinking"
	}
	return ""
}

// Election is an election of the controllers with a sentence about it.
type Election struct {
	model.Election
	Text string
}

// Elections returns the last elections.
func (r *Report) Elections() (all []Election) {
	r.mu.Lock()
	defer r.mu.Unlock()
	elections := lists.Each(r.parts, func(p *Report) []*model.Election { return p.cluster.Quorum.Elections })
	for _, e := range slices.Concat(elections...) {
		view := Election{*e, words.Capital(signs.ElectionText(e, r.cluster.Now))}
		view.Steps = slices.SortedStableFunc(slices.Values(e.Steps), func(a, b model.Step) int { return a.At.Compare(b.At) })
		all = append(all, view)
	}
	return all
}
