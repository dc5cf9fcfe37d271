package survey

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

// This file repeats the exam of the controllers in a watch.

// examInterval is the longest time between two exams, unless the polls are rarer.
const examInterval = time.Minute

// exams are the examinations of the controllers, which run beside the rounds.
type exams struct {
	running <-chan traffic.Survey // the result of the running exam; nil if no exam runs
	last    traffic.Survey
	ended   time.Time // when the last exam ended; zero before the first exam
	isDue   bool
	// missed has the first exam that has shown each loss of a controller. The time is zero if no earlier exam had it.
	missed map[loss]time.Time
}

// loss is the trouble that a controller has or causes while it is gone or starts. The rule can change meanwhile.
type loss struct {
	node     string
	severity finding.Severity
}

func lossOf(f finding.Finding) (loss, bool) {
	isOfOne := f.Subject.Node != "" || f.Rule == "quorum-no-reserve"
	return loss{f.Subject.Node, f.Severity}, isOfOne && f.Severity > finding.Notice
}

// followControllers takes the result of the last exam, and begins the next one if it is due.
func (s *survey) followControllers(ctx context.Context) {
	e := &s.exams
	select {
	case result := <-e.running:
		e.take(result, s.now())
	default:
	}
	isDue := e.isDue || s.now().Sub(e.ended) >= examInterval
	if isDue && e.running == nil {
		e.running = s.examine(ctx)
		e.isDue = e.running == nil
	}
	for i := range e.last.Gaps {
		e.last.Gaps[i].Last = s.now()
	}
}

// take dates the losses in the result of an exam. A controller that was gone in the first exam can have been gone for any
// length of time.
func (e *exams) take(result traffic.Survey, now time.Time) {
	before := e.missed
	e.missed = map[loss]time.Time{}
	for i := range result.Findings {
		f := &result.Findings[i]
		key, isLoss := lossOf(*f)
		if !isLoss {
			continue
		}
		first, isKnown := before[key]
		if !isKnown && !e.ended.IsZero() {
			first = now
		}
		e.missed[key] = first
		if !first.IsZero() {
			f.First, f.Last = first, now
		}
	}
	e.running = nil
	e.last = result
	e.ended = now
	e.isDue = e.isDue || finding.Apart(result.Findings...).HasWarnings()
}

// noteReturn drops the findings that a broker has ended by joining the cluster, if it is a controller too. An exam that runs
// can have begun without that broker.
func (e *exams) noteReturn(id int32) {
	isVoter := slices.ContainsFunc(e.last.Voters, func(v traffic.Voter) bool { return v.ID == id })
	if !isVoter {
		return
	}
	name := fmt.Sprint("Controller ", id)
	e.last.Findings = slices.DeleteFunc(slices.Clone(e.last.Findings), func(f finding.Finding) bool {
		key, isLoss := lossOf(f)
		return isLoss && (key.node == name || key.node == "")
	})
	e.running = nil
	e.isDue = true
}
