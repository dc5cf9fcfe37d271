package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// doubtStops takes the blame from the consumers of past stops during which their topics were silent. A history lacks the
// high watermark, so records that the brokers have held back seem to have waited for the consumer.
func (s *Store) doubtStops(all []*entry) {
	const (
		doubt  = "Its topic got no records then either, as with too few in-sync replicas, so the consumer may not be at fault."
		remedy = "Look in the logs of the brokers whether the partition lacked in-sync replicas or a leader at that time. " +
			"If not, look in the log of the consumer."
	)
	for _, e := range all {
		isUnexplained := e.Parent == nil && slices.Contains(unexplainedStops, e.Rule+"/"+e.Cause)
		isPast := e.isReplayed && e.isOver()
		hasDoubt := e.Remedy == remedy
		isSuspect := isUnexplained && isPast && !hasDoubt
		if isSuspect && slices.ContainsFunc(s.Inflows, e.fallsIntoLull) {
			e.Evidence = e.Evidence.WithFirst(doubt)
			e.Steps = finding.Steps{Remedy: remedy}
		}
	}
}

// fallsIntoLull reports whether the topic of a stop has got no records for nearly all of it, and rarely pauses for that long.
func (e *entry) fallsIntoLull(t model.TopicHistory) bool {
	const usualLulls = 3
	if t.Topic != e.Subject.Topic {
		return false
	}
	long := lists.Where(t.Lulls, func(x model.Lull) bool { return 2*x.To.Sub(x.From) > e.Last.Sub(e.First) })
	covers := func(x model.Lull) bool {
		return x.From.Sub(e.First) <= recoveryTime && e.Last.Sub(x.To) <= recoveryTime
	}
	return len(long) < usualLulls && slices.ContainsFunc(long, covers)
}
