package logline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/prose"
)

// openStart is a start of a process that has not completed, although it had the time or was given up.
type openStart struct {
	began event
	ended moment // by a stop, or with the log
	time  string // of its first entry
	// isStopped reports that the process was told to stop.
	isStopped bool
}

const neverStarted = "The start never completed."

// noteStart keeps the first start since a process last completed one. It needs an entry at the level INFO, because
// the entry for its completion has that level.
func (run *process) noteStart(e *entry, now event) {
	isOwnStop := e.shows&isStop != 0 && e.node == "" // a node names others that stop
	switch {
	case e.shows&isReady != 0, e.shows&isFatal != 0: // the error of a failed start explains it
		run.pending = openStart{}
	case e.shows&isStart != 0 && e.level == info && !run.pending.began.exists():
		run.pending = openStart{began: now, time: timeOf(string(e.head))}
	case e.shows&isStart != 0:
		run.pending.isStopped = false
	case isOwnStop && run.pending.began.exists() && !run.pending.isStopped:
		run.pending.ended, run.pending.isStopped = now.moment, true
	}
}

// openStart returns the start with which the log of a process ends, unless that may still be under way.
func (run *process) openStart(h *history) (_ openStart, ok bool) {
	start := run.pending
	if !start.isStopped {
		start.ended = h.end
	}
	length, isTimed := start.ended.since(start.began.moment)
	isDecided := start.isStopped || isTimed && length > spellGap
	// The nodes of one file cannot be told apart, and a filter can have removed the line of an application that works.
	isUnclear := run.isSeveral || !run.isNode && run.lastWork.order > start.began.order
	return start, start.began.exists() && !isUnclear && isDecided
}

// blocksStart reports whether a spell repeats until the end of a start that never completes.
func (s *spell) blocksStart() bool {
	start, ok := s.process().openStart(s.history)
	if !ok || s.count < 2 || s.ended.order < start.began.order {
		return false
	}
	isOfStop := start.isStopped && s.began.order >= start.ended.order
	return !isOfStop && start.ended.isWithin(s.ended.moment, aftermath, manyEntries)
}

// blocksStart reports whether a problem is what a start that never completes has waited for.
func (t *tally) blocksStart() bool {
	return !t.routine && t.episodes == nil && slices.ContainsFunc(t.spells, (*spell).blocksStart)
}

// addOpenStarts lists the starts that never complete as unknown errors, unless one of some problems arose in them.
func (l *Log) addOpenStarts(r *Report, lasting []*tally) {
	var all []Unknown
	for _, h := range l.histories {
		for container, run := range h.processes {
			start, ok := run.openStart(h)
			isInside := func(s *spell) bool {
				return s.history == h && s.container == container && s.ended.order >= start.began.order
			}
			explains := func(t *tally) bool { return !l.isMinor(t) && slices.ContainsFunc(t.spells, isInside) }
			if ok && !slices.ContainsFunc(lasting, explains) {
				all = append(all, Unknown{Text: start.describe(container), Count: 1, First: Position{h.file, start.began.line}, Time: start.time})
			}
		}
	}
	slices.SortFunc(all, func(a, b Unknown) int {
		return cmp.Or(cmp.Compare(a.First.File, b.First.File), a.First.Line-b.First.Line)
	})
	r.Unknown, r.Unexplained = append(all, r.Unknown...), r.Unexplained+len(all)
}

func (s openStart) describe(container string) string {
	text := "The start"
	if container != "" {
		text += " of " + prose.Visible(container)
	}
	length, isTimed := s.ended.since(s.began.moment)
	switch {
	case !s.isStopped:
		return fmt.Sprintf("%s has not completed after %s, when the log ends", text, prose.Duration(length))
	case isTimed:
		return fmt.Sprintf("%s never completed: it was stopped after %s", text, prose.Duration(length))
	}
	return text + " never completed: it was stopped"
}
