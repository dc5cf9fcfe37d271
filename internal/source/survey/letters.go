package survey

import (
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/tail"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// No request returns the dead-letter topics of a consumer. This file guesses them by their names, and the headers of their
// records show which consumer they belong to. The names also show the topics that can have the records of a selected topic
// after a typo.

// mostRelated is the number of topics that a survey examines beyond the selected topics.
const mostRelated = 50

var rejectingName = lazy.Compile(`(?i)dl[tq]|dead|retr(y|ies)|reject|fail|error|invalid|poison|parking|quarantine`)

// related are the topics outside of the selection that can have its dead letters.
type related struct {
	topics  []string // in order; nil unless the survey looks further
	alike   []string // the topics whose names differ from a selected one by a typo
	omitted int
}

// unseen returns a phrase for Survey.Unseen if there were too many.
func (r *related) unseen() []string {
	if r.omitted == 0 {
		return nil
	}
	return []string{"dead letters in " + prose.CountOf(r.omitted, "further topic", "further topics") + " (there are too many)"}
}

// looksFurther reports whether the survey leaves out topics, and should explain the problems of the named topics.
func (s *survey) looksFurther() bool { return s.selected != nil && s.TimeLag && !s.Brief }

// isExamined reports whether the rounds follow the logs of a topic.
func (s *survey) isExamined(topic string) bool {
	return s.isSelected(topic) || isIn(s.related.topics, topic)
}

// relate chooses the related topics. It prefers topics whose names contain a selected topic, group or connector.
func (s *survey) relate() {
	if !s.looksFurther() {
		return
	}
	names := slices.Collect(maps.Keys(s.selected))
	for _, group := range s.Groups {
		names = append(names, strings.TrimPrefix(group, "connect-"))
	}
	var alike, near, far []string
	for _, topic := range slices.Sorted(maps.Keys(s.topics)) {
		switch {
		case s.selected[topic], s.WantsTopic != nil && !s.WantsTopic(topic):
		case len(alike) < mostRelated && s.resemblesSelection(topic):
			alike = append(alike, topic)
		case !rejectingName().MatchString(topic):
		case slices.ContainsFunc(names, func(name string) bool { return strings.Contains(topic, name) }):
			near = append(near, topic)
		default:
			far = append(far, topic)
		}
	}
	all := append(append([]string{}, near...), far...)
	s.related = related{topics: append(all[:min(len(all), mostRelated)], alike...), alike: alike, omitted: max(len(all)-mostRelated, 0)}
	slices.Sort(s.related.topics)
}

// readLetters takes a sample of the records that the possible dead-letter topics have got in the history.
func (q *inquiry) readLetters() {
	samples := q.pastSamples()
	wanted := map[string]interest{}
	for name := range samples {
		wanted[name] = interest{}
	}
	q.readTails(samples, wanted, q.budget)
	for _, name := range slices.Sorted(maps.Keys(samples)) {
		t := samples[name].Tail(q.now())
		q.result.Letters = append(q.result.Letters, traffic.LetterHistory{Topic: name, Records: t.Records, Letters: t.Letters})
	}
}

// pastSamples returns an empty sample for each likely dead letter topic that has grown.
func (q *inquiry) pastSamples() map[string]*tail.Sample {
	all := map[string]*tail.Sample{}
	hasLetters := lists.Where(q.tails.found, func(t traffic.Tail) bool { return t.Letters != nil })
	for _, log := range q.result.Logs {
		now, isKnown := q.extents.get(partition{log.Topic, log.Partition})
		isSuspect := rejectingName().MatchString(log.Topic) ||
			slices.ContainsFunc(hasLetters, func(t traffic.Tail) bool { return t.Topic == log.Topic })
		hasGrown := isKnown && len(log.Probes) > 0 && log.Probes[0].Offset < now.end
		if !isSuspect || !hasGrown {
			continue
		}
		if all[log.Topic] == nil {
			all[log.Topic] = &tail.Sample{Topic: log.Topic, Partitions: int32(len(q.topics[log.Topic])), Grown: map[int32]audit.Range{}}
		}
		all[log.Topic].Grown[log.Partition] = audit.Range{From: log.Probes[0].Offset, To: now.end}
	}
	return all
}
