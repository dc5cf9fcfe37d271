package incident

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// WithLogs returns the findings of rules and of logs in one list. A problem in a log stands for the rules that have its
// cause, so links.txt applies to it, besides the causes that the catalog lists for a cause. The clocks of logs have
// no reliable date or zone, so only the states of two findings must fit, and not their times.
func WithLogs(q *check.Pass, found, logged []finding.Finding) []finding.Finding {
	incidents := finding.Split(slices.Clone(found))
	var blocking, others [][]finding.Finding
	for _, own := range finding.Split(slices.Clone(logged)) {
		if testCause(q, own) {
			blocking = append(blocking, own)
		} else {
			others = append(others, own)
		}
	}
	for i := range blocking {
		weigh(&blocking[i][0], confirmedByCluster)
		others, blocking[i] = takeLoggedEffects(q, others, blocking[i])
	}
	for _, own := range slices.Concat(blocking, others) {
		if own[0].Severity == finding.Notice {
			incidents = append(incidents, own)
			continue
		}
		if n := slices.IndexFunc(incidents, func(in []finding.Finding) bool { return wasStuckAt(q, &in[0], &own[0]) }); n >= 0 {
			excerpt := incidents[n][0].Excerpt
			incidents[n] = withLogged(incidents[n], 0, own)
			incidents[n][0].Excerpt = excerpt // the record says more than the exception
			continue
		}
		incidents, own = takeEffects(q, incidents, own)
		incidents = giveToCause(q, incidents, own)
	}
	return finding.SortIncidents(slices.Concat(incidents...))
}

// takeLoggedEffects moves the incidents of a log that follow from a blocking record into the one about that. The log alone
// had left open whether they do. The exception is often only in the line with which the consumer gives up.
func takeLoggedEffects(q *check.Pass, incidents [][]finding.Finding, own []finding.Finding) (rest [][]finding.Finding, _ []finding.Finding) {
	for _, in := range incidents {
		isOwn := in[0].Severity > finding.Notice && in[0].Subject.Group == own[0].Subject.Group
		if isOwn && isListed(q, &in[0], &own[0]) {
			own = joined(own, 0, in)
		} else {
			rest = append(rest, in)
		}
	}
	i := slices.IndexFunc(own, func(f finding.Finding) bool { return f.Values.QuotesReason })
	if i > 0 && own[0].Brief != nil && !own[0].Values.IsExact {
		brief := *own[0].Brief
		brief.Quote, own[0].Brief, own[0].Excerpt = own[i].Brief.Quote, &brief, own[i].Excerpt
	}
	return rest, own
}

// takeEffects moves the incidents that one of a log explains into that.
func takeEffects(q *check.Pass, incidents [][]finding.Finding, own []finding.Finding) (rest [][]finding.Finding, _ []finding.Finding) {
	causes := map[int]int{} // for the index of an incident
	_, blocks := newInquiry(q, &own[0]).groupStands()
	for n, in := range incidents {
		if blocks && in[0].Triage.State == finding.Over {
			continue // the group has gone on since then, up to the record that blocks it now
		}
		explains := func(f finding.Finding) bool { return in[0].Log == "" && explainsFound(q, &f, &in[0]) }
		if i := slices.IndexFunc(own, explains); i >= 0 {
			causes[n] = i
		}
	}
	if isAnonymous(&own[0]) && len(causes) > 1 {
		return incidents, own
	}
	for n, in := range incidents {
		if i, ok := causes[n]; ok {
			if clearsRecords(q, &own[0]) {
				in[0].DropLeads()
			}
			own = joined(own, i, in)
		} else {
			rest = append(rest, in)
		}
	}
	return rest, own
}

// clearsRecords reports whether a problem in a log is known not to come from a record. An error of the application can.
func clearsRecords(q *check.Pass, logged *finding.Finding) bool {
	rules := rulesOf(q, logged)
	return rules != nil && !slices.ContainsFunc(rules, func(name string) bool { return slices.Contains(recordEffects, name) })
}

// giveToCause adds an incident of a log to the first one that explains it, or else to the list.
func giveToCause(q *check.Pass, incidents [][]finding.Finding, own []finding.Finding) [][]finding.Finding {
	explains := func(f finding.Finding) bool { return f.Log == "" && explainsLogged(q, &f, &own[0]) }
	causes := lists.Where(incidents, func(in []finding.Finding) bool { return slices.ContainsFunc(in, explains) })
	if len(causes) == 0 || isAnonymous(&own[0]) && len(causes) > 1 {
		return append(incidents, own)
	}
	n := slices.IndexFunc(incidents, func(in []finding.Finding) bool { return slices.ContainsFunc(in, explains) })
	incidents[n] = withLogged(incidents[n], slices.IndexFunc(incidents[n], explains), own)
	return incidents
}

// withLogged returns an incident with one of a log as evidence for its finding with an index.
func withLogged(in []finding.Finding, i int, own []finding.Finding) []finding.Finding {
	cause := &in[i]
	cause.Evidence = cause.Evidence.With(finding.Supporting, "In a log: "+own[0].Title+". "+own[0].Evidence[0].Now)
	if cause.Excerpt == "" {
		cause.Excerpt, cause.IsExcerptOfLog = own[0].Excerpt, true
	}
	return joined(in, i, own)
}

// wasStuckAt reports whether a finding that is over is the stop at the record which a log names. The log alone cannot
// show that its consumer has got past it.
func wasStuckAt(q *check.Pass, found, logged *finding.Finding) bool {
	r := logged.Values.Record
	hasEnded := found.Triage.State == finding.Over && !found.Triage.Folded
	if r == nil || found.Log != "" || !hasEnded {
		return false
	}
	isPill := found.Offset == nil && found.Cause == "poison-record" && isInPartitionOf(found, r)
	in := newInquiry(q, logged)
	isBlocking := in.group == "" && slices.ContainsFunc(signs.CursorsByTopic.Of(q)[r.Topic], in.isBlocked)
	in.group = cmp.Or(in.group, found.Subject.Group)
	_, hasPassed := in.groupHasPassed()
	isSameStop := (isPill || isSameRecord(found, logged)) && in.group == found.Subject.Group
	return isSameStop && hasPassed && !isBlocking
}

// joined returns an incident with another one as the effect of its finding with an index.
func joined(in []finding.Finding, cause int, effects []finding.Finding) []finding.Finding {
	t := in[0].Triage
	if t.Folded || t.State == "" && !effects[0].Triage.Folded {
		t = effects[0].Triage
	}
	all := slices.Concat(in, effects)
	first := &all[len(in)]
	first.EffectOf, first.Halt = in[cause].Rule, time.Time{}
	weigh(&all[0], including(first.Rule, first.Severity))
	for i := range all {
		all[i].Triage = t
	}
	return all
}

// explainsFound reports whether a problem in a log can be the cause of a finding that has none yet.
func explainsFound(q *check.Pass, logged, found *finding.Finding) bool {
	if !canPrecede(logged, found) {
		return false
	}
	isSymptom := slices.Contains(bareStops, found.Rule) || slices.Contains(bareDelays, found.Rule) && found.Severity > finding.Notice
	if !shareSubject(logged, found) {
		return isAnonymous(logged) && !isSymptom && isListed(q, found, logged)
	}
	switch {
	case isDetailOf(q, logged, found):
		return false
	case isSymptom && logged.Subject.Group != "" && logged.Severity == finding.Error:
		return true // as in traffic, any fault of its group explains it
	case isSame(found, logged):
		return isSymptom // the log has the details
	}
	return follows(q, found, logged) && !follows(q, logged, found)
}

// explainsLogged reports whether a finding can be the cause of a problem in a log, or is the same problem.
func explainsLogged(q *check.Pass, found, logged *finding.Finding) bool {
	if !canPrecede(found, logged) || found.Triage.Folded {
		return false
	}
	isOne := isSame(found, logged) || isSameRecord(found, logged)
	isSpecific := isOne || isDetailOf(q, logged, found) || isListed(q, logged, found)
	if !isAnonymous(found) && !shareSubject(logged, found) {
		return isSpecific && isAnonymous(logged)
	}
	return isSpecific || found.Severity > finding.Notice && follows(q, logged, found)
}

// isAnonymous reports whether a finding names no application or topic. That holds for those about nodes, and for the logs
// of many libraries. Such a log is only linked by its cause, and only if one incident fits.
func isAnonymous(f *finding.Finding) bool {
	s := &f.Subject
	return s.Group+s.Client+s.Connector+s.Transaction == "" && len(f.Topics()) == 0
}

// shareSubject reports whether two findings have the same group, or else a topic in common.
func shareSubject(a, b *finding.Finding) bool {
	if a.Subject.Group != "" && b.Subject.Group != "" {
		return a.Subject.Group == b.Subject.Group
	}
	return slices.ContainsFunc(a.Topics(), func(topic string) bool { return slices.Contains(b.Topics(), topic) })
}

// canPrecede reports whether the states of two findings allow that one is the cause of the other.
func canPrecede(cause, effect *finding.Finding) bool {
	return cause.Triage.State != finding.Over || effect.Triage.State == finding.Over
}

func isSame(found, logged *finding.Finding) bool {
	return found.Cause != "" && found.Cause == logged.Cause
}

// isSameRecord reports whether a rule has found the fault in the record that a log names.
func isSameRecord(found, logged *finding.Finding) bool {
	r := logged.Values.Record
	if r == nil || found.Offset == nil {
		return false
	}
	return isInPartitionOf(found, r) && *found.Offset == r.Offset
}

func isInPartitionOf(f *finding.Finding, r *finding.Record) bool {
	return f.Subject.Topic == r.Topic && string(f.Subject.Partition) == strconv.Itoa(int(r.Partition))
}

// isDetailOf reports whether a log only confirms the cause that a rule has found in the records, whose remedy fits them.
func isDetailOf(q *check.Pass, logged, found *finding.Finding) bool {
	c, _ := q.Causes.ByID(found.Cause)
	return found.Offset != nil && slices.Contains(c.Follows, logged.Cause)
}

// isListed reports whether the catalog has the cause of a finding among those of another one, or of its rule.
func isListed(q *check.Pass, effect, of *finding.Finding) bool {
	ids := []string{effect.Cause}
	if i := slices.IndexFunc(q.Rules, func(r *check.Rule) bool { return effect.Log == "" && r.Name == effect.Rule }); i >= 0 {
		ids = append(ids, q.Rules[i].Cause)
	}
	return slices.ContainsFunc(ids, func(id string) bool {
		c, _ := q.Causes.ByID(id)
		return slices.Contains(c.Follows, of.Cause)
	})
}

// follows reports whether the catalog or links.txt has a finding among the causes of another one.
func follows(q *check.Pass, effect, of *finding.Finding) bool {
	causes := rulesOf(q, of)
	return isListed(q, effect, of) || slices.ContainsFunc(rulesOf(q, effect), func(rule string) bool {
		return slices.ContainsFunc(CausesOf(rule), func(name string) bool { return slices.Contains(causes, name) })
	})
}

// rulesOf returns the rule of a finding. For a problem in a log, it returns the rules with its cause or its errors.
func rulesOf(q *check.Pass, f *finding.Finding) (names []string) {
	if f.Log == "" {
		return []string{f.Rule}
	}
	c, ok := q.Causes.ByID(f.Cause)
	for _, r := range q.Rules {
		hasError := slices.ContainsFunc(r.Errors, func(name string) bool { return slices.Contains(c.Errors, name) })
		if ok && (r.Cause == c.ID || hasError) {
			names = append(names, r.Name)
		}
	}
	return names
}
