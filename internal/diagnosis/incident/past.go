package incident

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/episode"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/traffic"
)

// This file links the findings about episodes to the findings of other times. The rules of a round cannot do that, because the
// causes of a stop that is over come from the replay of its history, or from earlier rounds.

// Link gives the incidents of the history the causes that their own replays lack: a finding of the present, or the
// transactions of a producer. Findings that lie within a stop join its incident.
func (s *Store) Link(ended []traffic.Abort) {
	all := s.entriesIn(s.incidents...)
	for _, e := range all {
		if cause := e.pastCause(all, ended); cause != nil && e.Parent == nil {
			e.Parent = cause.Finding
			e.shareSteps(cause)
			e.dropLeadsAfter(cause)
		}
	}
	for _, e := range all {
		if stop := lists.Find(all, e.liesWithin); stop != nil && e.Parent == nil {
			e.Parent = stop.Finding
		}
	}
	linkDeliveries(all)
	s.doubtStops(all)
	s.keep(lists.Where(all, func(e *entry) bool { return !e.isPastHold() || e.hasEffectsIn(all) }))
}

// shareSteps gives an effect the steps of its cause. If a task has failed at a poison pill, the task gets those for the pill instead,
// because the remedy for its exception would change how all records are read.
func (e *entry) shareSteps(cause *entry) {
	if e.NamesCause && cause.Subject.Connector != "" {
		cause.Steps = e.Steps
	} else {
		e.Steps = cause.Steps
	}
}

// pastCause returns the finding that explains one of the history, or nil.
func (e *entry) pastCause(all []*entry, ended []traffic.Abort) *entry {
	if e.Parent != nil || !e.isReplayed && !e.isEndedState() {
		return nil
	}
	for _, rule := range CausesOf(e.Rule) {
		for _, cause := range all {
			if cause.Rule != rule || cause.Root() == e.Finding {
				continue
			}
			// A transaction in several partitions has a finding for each, of which only one is a root.
			isFree := cause.Parent == nil || cause.Blocks != nil
			if isFree && (e.goesOnBecause(cause) || e.wasHeldBy(cause, ended)) || e.hasStoodBecause(cause) {
				return cause
			}
		}
	}
	return nil
}

// dropLeadsAfter removes the hints at a record, unless a record can have led to the cause.
func (e *entry) dropLeadsAfter(cause *entry) {
	if !slices.Contains(recordEffects, cause.Root().Rule) {
		e.DropLeads()
	}
}

func (e *entry) isEndedStop() bool { return e.Story.Is(episode.Stop) && e.Story.HasEnded() }

func (e *entry) isEndedState() bool { return e.Story.IsState() && e.Story.HasEnded() }

func (e *entry) isSkip() bool { return e.Story.IsMove() && e.Kind == finding.Damage }

func (e *entry) isPastHold() bool {
	return e.isReplayed && slices.Contains(openTransactions, e.Rule) && e.isOver()
}

func (e *entry) hasEffectsIn(all []*entry) bool {
	return slices.ContainsFunc(all, func(o *entry) bool { return o.Parent == e.Finding })
}

// hasStoodBecause reports whether a fault of its group explains a stop that is over: the fault has lasted for most of the stop, and
// the stop has outlasted it. A record at the offset explains the fault, and not the other way round.
func (e *entry) hasStoodBecause(cause *entry) bool {
	isOfGroup := cause.Subject.Group == e.Subject.Group && cause.Story.IsZero() && cause.Kind != finding.Damage
	isExplained := e.NamesCause && cause.Subject.Connector == "" // a task that fails at a record belongs to the stop there
	if !e.isEndedState() || isExplained || !isOfGroup || cause.Severity == finding.Notice {
		return false
	}
	length := e.Last.Sub(e.First)
	isThen := cause.First.Sub(e.First) <= length/2 && e.First.Sub(cause.First) <= length && cause.Last.After(e.First)
	return isThen && cause.Last.Sub(e.Last) <= recoveryTime
}

// liesWithin reports whether a finding of a replay is a companion of a stop of its group.
func (e *entry) liesWithin(stop *entry) bool {
	isStop := stop.Story.IsState() && stop.Severity > finding.Notice && stop.Root() != e.Finding
	isCompanion := slices.Contains(companions, e.Rule) && !e.Story.IsState() && e.Subject.Group == stop.Subject.Group
	if !isStop || !isCompanion {
		return false
	}
	last := e.Last
	if slices.Contains(backlogs, e.Rule) && e.isOver() {
		last = e.First // what is left of a stop outlasts it
	}
	return stop.Onset.Sub(e.First) <= recoveryTime && last.Sub(stop.Last) <= recoveryTime
}

// goesOnBecause reports whether a finding whose history has no end is about the group of a present cause, or stands at the
// offset that the cause holds back.
func (e *entry) goesOnBecause(cause *entry) bool {
	isOfGroup := cause.Subject.Group != "" && e.Subject.Group == cause.Subject.Group
	isAtOffset := e.Subject.Topic == cause.Subject.Topic && slices.Contains(cause.Blocks, e.Subject.Group)
	mayExplain := !cause.isReplayed && !cause.Story.HasEnded() && cause.Severity >= e.Severity
	return (isOfGroup || isAtOffset) && mayExplain && !e.isOver()
}

// wasHeldBy reports whether a finding has begun during the transactions of a cause, and has ended with the first commit
// after the end of such a transaction in its topic.
func (e *entry) wasHeldBy(cause *entry, ended []traffic.Abort) bool {
	if !e.isOver() || cause.First.Sub(e.First) > recoveryTime {
		return false
	}
	return slices.ContainsFunc(ended, func(a traffic.Abort) bool {
		at := time.UnixMilli(a.At)
		isOfCause := a.ID == cause.Subject.Transaction && !at.After(cause.Last)
		isEnd := e.First.Before(at) && !e.Last.Before(at) && e.Last.Sub(at) <= signs.RareCommitTime
		return isOfCause && isEnd && slices.Contains(a.Topics, e.Subject.Topic)
	})
}

// linkMoves makes each skip an effect of the stop or the backlog that it has ended. Both have the same commit. A rewind repairs neither,
// and stays an incident of its own.
func linkMoves(all []*entry) {
	isLoneSkip := func(e *entry) bool { return e.isSkip() && e.Parent == nil && !e.hasEffectsIn(all) }
	for _, move := range lists.Where(all, isLoneSkip) {
		if stop := lists.Find(all, move.hasEndedStop); stop != nil {
			move.Parent = stop.Finding
			move.Steps = finding.Steps{}
			move.IsRepair = true
		}
	}
}

// hasEndedStop reports whether the ending of a stop or a backlog tells all moves of a finding.
func (e *entry) hasEndedStop(stop *entry) bool {
	ending := &stop.Story.Ending
	if !stop.isEndedState() || stop.Subject.Group != e.Subject.Group || ending.Skipped-ending.Spared != e.Records {
		return false
	}
	return slices.ContainsFunc(stop.Story.Episodes, func(closing episode.Episode) bool {
		return closing.End == stop.Story.End && closing.Topic == e.Subject.Topic && e.Story.Episodes[0].IsEndingOf(&closing)
	})
}

// linkDeliveries makes one incident of a stop of a share group that is over, and the deliveries that have failed during the
// stop.
func linkDeliveries(all []*entry) {
	for _, stop := range all {
		if stop.Parent != nil || !stop.isEndedStop() {
			continue
		}
		e := lists.Find(all, stop.hasFailedIn)
		if e == nil {
			continue
		}

		isItsEnd := e.Kind == finding.Damage && e.Parent == nil && e.Last.Sub(stop.Last) <= recoveryTime
		if isItsEnd {
			e.Parent = stop.Finding
			e.Steps = finding.Steps{}
		} else {
			stop.Parent = e.Finding
			stop.Steps = e.Steps
		}
	}
}

// hasFailedIn reports whether another finding is about deliveries that have failed during a stop.
func (e *entry) hasFailedIn(o *entry) bool {
	isOfGroup := slices.Contains(failedDeliveries, "*/"+o.Cause) && o.Subject.Group == e.Subject.Group
	isThen := o.First.Sub(e.Last) <= recoveryTime && o.Last.After(e.First)
	return isOfGroup && isThen && o.Root() != e.Finding
}
