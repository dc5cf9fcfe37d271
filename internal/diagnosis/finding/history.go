package finding

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
)

// This file shows the history of a group as the evidence of its incidents.

// History is the label of the lines with a group's history in the long form.
const History = "Past"

// DatedLines returns a line with a label for each line of a history. Their texts begin with their times.
func DatedLines(label string, all []groupevents.Line, now time.Time) []Line {
	return lists.Map(all, func(l groupevents.Line) Line {
		return Line{Label: label, Time: l.Clock(now), Text: l.Text + "."}
	})
}

// addHistory adds the lines of the long form. JSON has all of them.
func (in *telling) addHistory(b *Block) {
	const head, tail = 5, 5
	b.Lines = append(b.Lines, DatedLines(History, groupevents.Shorten(in.History, head, tail), in.Course.Seen)...)
}

// shortHistory returns the lines of the short form for damage, and for a state without a known cause or end. The lines must
// fit into room, and show events that the incident's sentences lack.
func (in *telling) shortHistory(room int) []Line {
	has := func(kinds ...groupevents.Kind) bool {
		return slices.ContainsFunc(in.History, func(l groupevents.Line) bool { return slices.Contains(kinds, l.Kind) })
	}
	hasJump := has(groupevents.Moved, groupevents.WentBack, groupevents.Deleted)
	// Only a commit shows damage. The sentences about a state have its pauses, but not what has changed in the group.
	isNews := hasJump || has(groupevents.Resumed)
	if in.lead.Kind != Damage {
		hasChange := has(groupevents.Left, groupevents.Replaced, groupevents.Grew, groupevents.Subscribed)
		isNews = in.isUnexplained() && (hasJump || hasChange)
	}
	if !isNews || len(in.History) > room {
		return nil
	}
	return DatedLines(Plainly, in.History, in.Course.Seen)
}

// isUnexplained reports whether an incident is a state for which the short form has no cause, no end and no events.
func (in *telling) isUnexplained() bool {
	hasCause := in.origin != in.lead || in.lead.NamesCause || in.lead.Because.Now != ""
	hasEvents := slices.ContainsFunc(in.lead.Evidence, func(f Fact) bool { return f.IsOfHistory && f.Rank == Decisive })
	// A cause, decisive events or a known ending would each explain the state.
	return in.lead.Flow.IsState && !hasCause && !hasEvents && in.Course.EndText() == ""
}
