package portrait

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// Past is the history of one group of a portrait, without its routine.
type Past struct {
	Group  string
	Events []groupevents.Event
	// Pause is the usual time for which its offsets stand still although a record waits, or 0 if that is unknown.
	Pause time.Duration
}

func (t *sheet) pasts() []Past {
	return lists.Map(t.Groups, func(g *model.Group) Past {
		p := Past{Group: g.Name, Events: withoutRoutine(t.Events[g.Name], t.q.Now)}
		for _, s := range signs.StandingsOf(t.q, g) {
			if len(s.Cursors) > 0 && s.Cursors[0].Flow != nil {
				p.Pause = max(p.Pause, s.Cursors[0].Flow.Habits().UsualPause())
			}
		}
		return p
	})
}

// OfEvents returns the portrait of a group of which only the events are known.
func OfEvents(group string, all []groupevents.Event, now time.Time) *Portrait {
	notable := withoutRoutine(all, now)
	return &Portrait{Changes: lists.Map(groupevents.Summarize(notable), changeOf), Pasts: []Past{{Group: group, Events: notable}}, Now: now.Local()}
}
