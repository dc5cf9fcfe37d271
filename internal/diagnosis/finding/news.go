package finding

import (
	"maps"
	"slices"
)

// News selects the changes that people are told about. The zero value is ready for use.
type News struct {
	told map[int]int // Incident.ID by Change.Number
}

// Of returns the changes of a round, except for folded findings. A finding begins in the first round in which it is not
// folded, and only a finding that has begun can end. A new cause of an incident that was told is a change.
func (n *News) Of(changes []Change) (news []Change) {
	if n.told == nil {
		n.told = map[int]int{}
	}
	known := slices.Collect(maps.Values(n.told))
	for _, c := range changes {
		_, isTold := n.told[c.Number]
		switch {
		case c.Event == Ends && isTold:
			delete(n.told, c.Number)
		case c.Event == Ends || c.Of.Triage.Folded:
			continue
		case isTold, c.Parent == nil && slices.Contains(known, c.Of.ID):
			c.Event = Changes
			n.told[c.Number] = c.Of.ID
		default:
			c.Event = Begins
			n.told[c.Number] = c.Of.ID
		}
		news = append(news, c)
	}
	return news
}
