package traffic

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

// Tenure is the beginning or the end of a group's reading of a topic. Two of them can show that a group was renamed.
type Tenure struct {
	Group string `json:"group"`
	Topic string `json:"topic"`
	// HasEnded reports that the group has no members. At is then the departure of the last one, and Offsets has the last
	// commits. Otherwise both are those of the first commits.
	HasEnded bool            `json:"ended,omitzero"`
	At       int64           `json:"at"`
	Offsets  map[int32]int64 `json:"offsets"`
	Clients  []string        `json:"clients,omitzero"` // the ids of its last members
}

// closingTime is how long the last commit of a consumer can follow its departure.
const closingTime = time.Second

// Tenures returns one for each topic in which the history has the beginning of a running group, or the end of another one.
func (g *GroupHistory) Tenures() (all []Tenure) {
	clients, hasEnded := g.lastClients()
	left := g.LastTurnover()
	isStillUsed := func(u *CommitHistory) bool { return u.Last-left > closingTime.Milliseconds() }
	switch {
	case hasEnded && slices.ContainsFunc(g.Cursors, isStillUsed):
		return nil // its consumers need no membership
	case !hasEnded && g.Complete != 0:
		return nil // its first commits can be missing
	}
	var unpacker Unpacker
	for _, same := range lists.GroupBy(g.Cursors, func(u *CommitHistory) string { return u.Topic }) {
		t := Tenure{Group: g.Name, Topic: same[0].Topic, HasEnded: hasEnded, Offsets: map[int32]int64{}, Clients: clients}
		for _, u := range same {
			t.add(u.Partition, unpacker.Marks(u))
		}
		if hasEnded {
			t.At = left
		}
		if len(t.Offsets) > 0 {
			all = append(all, t)
		}
	}
	return all
}

// add takes the first or the last of the commits in a partition.
func (t *Tenure) add(partition int32, commits []Mark) {
	if len(commits) == 0 {
		return
	}
	commit := commits[0]
	if t.HasEnded {
		commit = commits[len(commits)-1]
	}
	if commit.Offset < 0 {
		return
	}
	if len(t.Offsets) == 0 || commit.At < t.At {
		t.At = commit.At
	}
	t.Offsets[partition] = commit.Offset
}

// lastClients returns the sorted client ids of the last members, and whether the last change has left the group without members.
func (g *GroupHistory) lastClients() (clients []string, hasEnded bool) {
	members := map[string]RecordedMember{}
	for i := range g.Changes {
		change := &g.Changes[i]
		if mayEmpty := len(change.Members) == 0 && len(members) > 0; mayEmpty {
			clients = clientsOf(members)
		}
		change.Apply(members)
	}
	if len(members) > 0 {
		return clientsOf(members), false
	}
	return clients, len(g.Changes) > 0
}

func clientsOf(members map[string]RecordedMember) (all []string) {
	for _, m := range members {
		all = append(all, m.Client)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
