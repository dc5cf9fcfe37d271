package doctor

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/quorum"
	"github.com/kscope/kscope/schema"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// addr returns the address of a controller.
func addr(id int32) string { return fmt.Sprintf("10.0.0.%d:9093", id) }

// healthy returns the examination of three controllers without a problem. Node 1 leads.
func healthy() *Exam {
	e := &Exam{Before: state(100, now), After: state(110, now.Add(5*time.Second)), Identities: map[string]Identity{}, Snapshot: now}
	for _, v := range e.After.Views {
		e.Identities[v.Addr] = Identity{Expected: v.ID, Actual: v.ID}
	}
	return e
}

func state(end int64, at time.Time) *quorum.State {
	leader := quorum.Leader{ID: 1, Epoch: 5, Addr: addr(1)}
	s := &quorum.State{Time: at, Quorum: &quorum.Quorum{Leader: leader, HighWatermark: end}}
	var all []quorum.Controller
	for id := int32(1); id <= 3; id++ {
		all = append(all, quorum.Controller{ID: id, Addr: addr(id)})
	}
	for _, c := range all {
		features := map[string]schema.Versions{"kraft.version": {Lo: 0, Hi: 1}}
		s.Views = append(s.Views, quorum.View{Addr: c.Addr, ID: c.ID, Leader: leader, Leads: c.ID == 1, ClusterID: "a", Controllers: all,
			Offer: &client.Offer{Supported: features, Finalized: map[string]schema.Versions{"kraft.version": {Lo: 1, Hi: 1}}}})
		s.Quorum.Voters = append(s.Quorum.Voters, quorum.Replica{ID: c.ID, Directory: "d", LogEnd: end, LastFetch: at, LastCaughtUp: at,
			Listeners: []quorum.Listener{{Name: "CONTROLLER", Addr: c.Addr}}})
	}
	return s
}

// fail makes a view fail.
func fail(v *quorum.View) {
	*v = quorum.View{Addr: v.Addr, ID: v.ID, Err: errors.New("connection refused"), Leader: quorum.Leader{ID: -1, Epoch: -1}}
}

// lose makes a voter stop fetching.
func lose(e *Exam, id int32) {
	v := e.After.Quorum.Voter(id)
	v.LastFetch = v.LastFetch.Add(-time.Minute)
}

// cases has a change of a healthy quorum for each rule, and the rules that must apply then.
var cases = []struct {
	want   string
	change func(*Exam)
}{
	{"", func(*Exam) {}},
	{"no-leader down", func(e *Exam) {
		e.After.Quorum = nil
		fail(&e.After.Views[0])
		for a, id := range e.Identities {
			id.Detached = true
			e.Identities[a] = id
		}
	}},
	{"no-leader down", func(e *Exam) { // the others have not detected it yet
		e.After.Quorum = nil
		fail(&e.After.Views[0])
	}},
	{"hidden-leader", func(e *Exam) {
		e.Before.Quorum, e.After.Quorum = nil, nil
		fail(&e.After.Views[0])
	}},
	{"two-leaders", func(e *Exam) { e.After.Views[1].Leads, e.After.Views[1].Leader = true, quorum.Leader{ID: 2, Epoch: 4} }},
	{"election-loop", func(e *Exam) {
		e.After.Quorum.Leader.Epoch = 8
		for i := range e.After.Views {
			e.After.Views[i].Leader.Epoch = 8
		}
	}},
	{"", func(e *Exam) { // metadata.max.idle.interval.ms=0
		e.Before.Quorum.HighWatermark = e.After.Quorum.HighWatermark
	}},
	{"no-progress no-reserve", func(e *Exam) { // all is committed, but the followers no longer fetch
		before := e.Before.Quorum
		before.HighWatermark, before.Voters[0].LastFetch = e.After.Quorum.HighWatermark, now.Add(-time.Second)
		e.After.Quorum.Voters[1].LastFetch, e.After.Quorum.Voters[2].LastFetch = before.Now(), before.Now()
	}},
	{"no-progress", func(e *Exam) { e.After.Quorum.HighWatermark = e.Before.Quorum.HighWatermark }},
	{"down no-reserve", func(e *Exam) {
		fail(&e.After.Views[1])
		lose(e, 2)
	}},
	{"wrong-address", func(e *Exam) { fail(&e.After.Views[1]) }},
	{"loopback-address", func(e *Exam) { e.After.Quorum.Voters[1].Listeners[0].Addr = "localhost:9093" }},
	{"other-node", func(e *Exam) { e.Identities[addr(2)] = Identity{Expected: 2, Actual: 3} }},
	{"replaced-disk", func(e *Exam) { e.Identities[addr(2)] = Identity{Expected: 2, Actual: 2, OtherDisk: true} }},
	{"replaced-disk no-reserve", func(e *Exam) {
		observer := e.After.Quorum.Voters[1]
		observer.Directory = "new"
		e.After.Quorum.Observers = append(e.After.Quorum.Observers, observer)
		lose(e, 2)
	}},
	{"cut-off", func(e *Exam) { e.Identities[addr(2)] = Identity{Expected: 2, Actual: 2, Detached: true} }},
	{"old-epoch", func(e *Exam) { e.After.Views[1].Leader.Epoch = 4 }},
	{"other-cluster", func(e *Exam) { e.After.Views[1].ClusterID = "b" }},
	{"not-a-voter", func(e *Exam) {
		v := e.After.Views[1]
		v.ID, v.Addr = 4, addr(4)
		e.After.Views = append(e.After.Views, v)
	}},
	{"slow-voter", func(e *Exam) { e.After.Quorum.Voters[1].LastCaughtUp = now.Add(-time.Hour) }},
	{"slow-observer", func(e *Exam) {
		e.After.Quorum.Observers = []quorum.Replica{{ID: 7, LogEnd: 3, LastFetch: now, LastCaughtUp: now.Add(-time.Hour)}}
	}},
	{"unregistered", func(e *Exam) {
		for i := range e.After.Views {
			e.After.Views[i].Controllers = e.After.Views[i].Controllers[:2]
		}
	}},
	{"mixed-releases", func(e *Exam) { e.After.Views[1].Offer.Supported = nil }},
	{"old-features", func(e *Exam) { e.After.Views[1].Offer.Finalized = nil }},
	{"old-snapshot", func(e *Exam) { e.Snapshot = now.AddDate(0, -1, 0) }},
	{"single-voter", func(e *Exam) {
		e.After.Quorum.Voters = e.After.Quorum.Voters[:1]
		e.After.Views = e.After.Views[:1]
	}},
	{"static-voters", func(e *Exam) {
		for _, s := range []*quorum.State{e.Before, e.After} {
			for i := range s.Views {
				s.Views[i].Offer.Finalized = nil
			}
		}
	}},
}

func TestRules(t *testing.T) {
	var covered []string
	for _, c := range cases {
		e := healthy()
		c.change(e)
		var got []string
		for _, f := range e.Findings() {
			got = append(got, f.Rule)
			if text := f.Text + f.Evidence[0].Now + f.Remedy; strings.ContainsAny(text, "{}%") || f.Evidence[0].Now == "" || f.Remedy == "" {
				t.Errorf("%s: %+v", f.Rule, f)
			}
		}
		want := strings.Fields(c.want)
		covered = append(covered, want...)
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("found %v, want %v", got, want)
		}
	}
	for _, r := range rules {
		if !slices.Contains(covered, r.name) {
			t.Errorf("no case for %s", r.name)
		}
	}
}

func TestUnidentified(t *testing.T) {
	e := &Exam{Identities: map[string]Identity{"a:1": {}}, After: &quorum.State{
		Quorum: &quorum.Quorum{Voters: []quorum.Replica{{ID: 1}, {ID: 2}}},
		Views:  []quorum.View{{Addr: "a:1", ID: 1}, {Addr: "b:1", ID: 2}, {Addr: "broker:1", ID: -1}},
	}}
	if got := e.Unidentified(); len(got) != 1 || got[0] != 2 {
		t.Errorf("got %v, want [2]", got)
	}
}
