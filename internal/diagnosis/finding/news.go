package finding

import (
	"maps"
	"slices"
)

// News selects the changes that people are told about. The zero value is ready for use.
type News struct {
	told map[int]int // Incident.ID by Change.Number
}

// Of returns the changes of a round without those of folded findings. A finding begins when it is first
// not folded, and only such a one ends. A new cause of an incident that was told is a change.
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
			c.Event, n.told[c.Number] = Changes, c.Of.ID
		default:
			c.Event, n.told[c.Number] = Begins, c.Of.ID
		}
		news = append(news, c)
	}
	return news
}
