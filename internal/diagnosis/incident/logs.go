package incident

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// WithLogs adds the incidents in logs to the incidents of the rules. A problem in a log stands for the rules that have its
// cause, so links.txt applies to it, besides the causes that the catalog lists for a cause. The clocks of logs have
// no reliable date or zone, so only the states of two findings must fit, and not their times.
func WithLogs(q *check.Pass, all, logged finding.Incidents) finding.Incidents {
	assignGroups(all, logged)
	blocking, others := lists.Split(logged, lists.With(q, testCause))
	for _, own := range blocking {
		weigh(own.Root(), confirmedByCluster)
		others = takeLoggedEffects(q, others, own)
	}
	ended, others := lists.Split(others, func(own *finding.Incident) bool { return endWithStop(q, all, own) })
	for _, own := range slices.Concat(blocking, ended, others) {
		if !slices.Contains(blocking, own) && quoteInStop(q, all, own) {
			continue
		}
		if own.Severity() == finding.Notice {
			all = append(all, own)
			continue
		}
		if n := slices.IndexFunc(all, func(in *finding.Incident) bool { return wasStuckAt(q, in, own.Root()) }); n >= 0 {
			stop := all[n].Root()
			excerpt := stop.Excerpt
			addLogged(all[n], stop, own)
			stop.Excerpt = excerpt // the record says more than the exception
			continue
		}
		all = giveToCause(q, takeEffects(q, all, own), own)
	}
	return all.Sorted()
}

// takeLoggedEffects moves the incidents of a log that follow from a blocking record into the incident about that record, and
// returns the others. The log alone had left open whether they follow from the record. The exception is often only in the
// line with which the consumer gives up.
func takeLoggedEffects(q *check.Pass, all finding.Incidents, own *finding.Incident) (rest finding.Incidents) {
	root := own.Root()
	for _, in := range all {
		isOwn := in.Severity() > finding.Notice && in.Root().Subject.Group == root.Subject.Group
		if isOwn && isListed(q, in.Root(), root) {
			join(own, root, in)
		} else {
			rest = append(rest, in)
		}
	}
	quoting := own.Find(func(f *finding.Finding) bool { return f.Log.Values.QuotesReason })
	if quoting != nil && root.Log.Brief != nil && !root.Log.Values.IsExact {
		brief := *root.Log.Brief
		brief.Quote = quoting.Log.Brief.Quote
		root.Log.Brief = &brief
		root.Excerpt = quoting.Excerpt
	}
	return rest
}

// takeEffects moves the incidents that own, an incident of a log, explains into own. It returns the other incidents.
func takeEffects(q *check.Pass, all finding.Incidents, own *finding.Incident) (rest finding.Incidents) {
	causes := map[*finding.Incident]*finding.Finding{}
	_, blocks := newInquiry(q, own.Root()).groupStands()
	for _, in := range all {
		hasGoneOnSince := blocks && in.IsOver()        // the group stands at the record now, so an ended incident is another one
		outlastsIt := isEndedStop(in) && !own.IsOver() // endWithStop has found that it does not fit
		if in.Root().IsLogged() || hasGoneOnSince || outlastsIt || isSuperseded(in, all) {
			continue
		}
		if cause := own.Find(func(f *finding.Finding) bool { return explainsFound(q, f, in.Root()) }); cause != nil {
			causes[in] = cause
		}
	}
	if isAnonymous(own.Root()) && len(causes) > 1 {
		return all
	}

	for _, in := range all {
		if causes[in] == nil {
			rest = append(rest, in)
			continue
		}

		if clearsRecords(q, own.Root()) {
			in.Root().DropLeads()
		}
		join(own, causes[in], in)
	}
	return rest
}

func isEndedStop(in *finding.Incident) bool {
	return in.IsOver() && slices.Contains(flowStops, in.Lead().Rule)
}

// endWithStop ends an open incident of a log that explains the last stop of its group and fits into it, and reports whether it
// has done so. A log rarely shows that its client works again.
func endWithStop(q *check.Pass, all finding.Incidents, own *finding.Incident) bool {
	v := &own.Root().Log.Values
	stop := lists.Find(all, func(in *finding.Incident) bool {
		if !isEndedStop(in) || isSuperseded(in, all) || !explainsFound(q, own.Root(), in.Root()) {
			return false
		}
		lead := in.Lead()
		g := q.Group(lead.Subject.Group)
		isBack := g != nil && (!v.IsFatal || len(g.Members()) > 0)
		return isBack && v.Span <= lead.Last.Sub(lead.Onset.Time)+recoveryTime
	})
	if stop == nil || own.IsOver() || own.Triage.Folded {
		return false
	}
	own.SetTriage(stop.Triage)
	for f := range own.All() {
		weigh(f, endedWithStop)
	}

	return true
}

// clearsRecords reports whether a problem in a log is known not to come from a record. An error of the application can.
func clearsRecords(q *check.Pass, logged *finding.Finding) bool {
	rules := rulesOf(q, logged)
	return rules != nil && !slices.ContainsFunc(rules, func(name string) bool { return slices.Contains(recordEffects, name) })
}

// giveToCause adds an incident of a log to the first incident that explains it, or else to the list.
func giveToCause(q *check.Pass, all finding.Incidents, own *finding.Incident) finding.Incidents {
	causeIn := func(in *finding.Incident) *finding.Finding {
		return in.Find(func(f *finding.Finding) bool {
			return !f.IsLogged() && !in.Triage.Folded && explainsLogged(q, f, own.Root())
		})
	}
	causes := lists.Where(all, func(in *finding.Incident) bool { return causeIn(in) != nil })
	isUnclear := isAnonymous(own.Root()) && len(causes) > 1 || own.Root().Subject.Group == "" && len(troubledGroups(causes)) > 1
	if len(causes) == 0 || isUnclear {
		return append(all, own)
	}
	addLogged(causes[0], causeIn(causes[0]), own)
	return all
}

// addLogged adds an incident of a log to another incident, as evidence for one of its findings.
func addLogged(in *finding.Incident, cause *finding.Finding, own *finding.Incident) {
	logged := own.Root()
	cause.Evidence = cause.Evidence.With(finding.Supporting, "In a log: "+logged.Title+". "+logged.Evidence[0].Now)
	if cause.Excerpt.Text == "" {
		cause.Excerpt = finding.Excerpt{Text: logged.Excerpt.Text, IsOfLog: true}
	}
	join(in, cause, own)
}

// wasStuckAt reports whether an incident that is over is the stop at the record which a log names. The log alone cannot show
// that its consumer has got past the record.
func wasStuckAt(q *check.Pass, stop *finding.Incident, logged *finding.Finding) bool {
	r := logged.Log.Values.Record
	found := stop.Root()
	hasEnded := stop.IsOver() && !stop.Triage.Folded
	if r == nil || found.IsLogged() || !hasEnded {
		return false
	}
	in := newInquiry(q, logged)
	isBlocking := in.group == "" && slices.ContainsFunc(signs.CursorsByTopic.Of(q)[r.Topic], in.isBlocked)
	in.group = cmp.Or(in.group, found.Subject.Group)
	_, hasPassed := in.groupHasPassed()
	isSameStop := isSameRecord(found, logged) && in.group == found.Subject.Group
	return isSameStop && hasPassed && !isBlocking
}

// join merges the incident other into the incident in, as an effect of the finding cause.
func join(in *finding.Incident, cause *finding.Finding, other *finding.Incident) {
	t := in.Triage
	if t.Folded || t.State == "" && !other.Triage.Folded {
		t = other.Triage
	}
	weigh(in.Root(), including(other.Root().Rule, other.Severity()))
	in.Adopt(cause, other)
	in.SetTriage(t)
}

// explainsFound reports whether a problem in a log can be the cause of a finding that has no cause yet.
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
		return true // as in traffic, any fault of the group explains the logged symptom
	case isSame(found, logged):
		return isSymptom // the log has the details
	}
	return follows(q, found, logged) && !follows(q, logged, found)
}

// explainsLogged reports whether a finding can be the cause of a problem in a log, or is the same problem.
func explainsLogged(q *check.Pass, found, logged *finding.Finding) bool {
	if !canPrecede(found, logged) {
		return false
	}
	isOne := isSame(found, logged) || isSameRecord(found, logged)
	isSpecific := isOne || isDetailOf(q, logged, found) || isListed(q, logged, found)
	if !isAnonymous(found) && !shareSubject(logged, found) {
		return isSpecific && isAnonymous(logged)
	}
	return isSpecific || found.Severity > finding.Notice && follows(q, logged, found)
}

// isAnonymous reports whether a finding names no application or topic. That holds for findings about nodes, and for the logs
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
	return !cause.IsOver || effect.IsOver
}

func isSame(found, logged *finding.Finding) bool {
	return found.Cause != "" && found.Cause == logged.Cause
}

// isSameRecord reports whether a rule has found the fault in the record that a log names.
func isSameRecord(found, logged *finding.Finding) bool {
	r := logged.Log.Values.Record
	if r == nil || found.Offset == nil || *found.Offset != r.Offset {
		return false
	}
	return found.Subject.Topic == r.Topic && string(found.Subject.Partition) == strconv.Itoa(int(r.Partition))
}

// isDetailOf reports whether a log only confirms the cause that a rule has found in the records, whose remedy fits the
// records.
func isDetailOf(q *check.Pass, logged, found *finding.Finding) bool {
	c, _ := q.Causes.ByID(found.Cause)
	return found.Offset != nil && slices.Contains(c.Follows, logged.Cause)
}

// isListed reports whether the catalog says that the cause of an effect, or of its rule, can follow from another finding.
func isListed(q *check.Pass, effect, of *finding.Finding) bool {
	ids := []string{effect.Cause}
	if r := lists.Find(q.Rules, func(r *check.Rule) bool { return r.Name == effect.Rule }); r != nil && !effect.IsLogged() {
		ids = append(ids, r.Cause)
	}
	return slices.ContainsFunc(ids, func(id string) bool {
		c, _ := q.Causes.ByID(id)
		return slices.Contains(c.Follows, of.Cause)
	})
}

// follows reports whether the catalog or links.txt has a finding among the causes of another finding.
func follows(q *check.Pass, effect, of *finding.Finding) bool {
	causes := rulesOf(q, of)
	return isListed(q, effect, of) || slices.ContainsFunc(rulesOf(q, effect), func(rule string) bool {
		return slices.ContainsFunc(CausesOf(rule), func(name string) bool { return slices.Contains(causes, name) })
	})
}

// rulesOf returns the rule of a finding. For a problem in a log, it returns the rules with its cause or its errors.
func rulesOf(q *check.Pass, f *finding.Finding) (names []string) {
	if !f.IsLogged() {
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
