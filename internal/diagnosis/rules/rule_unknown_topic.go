package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/prose/near"
	"github.com/kscope/kscope/internal/traffic"
)

var unknownTopic = &rule{
	name:     "unknown-topic",
	severity: failure,
	cause:    "unknown-topic",
	needs:    traffic.Bodies,
	follows:  []*rule{nodeDown},
	errors:   []string{"UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID"},
	doc:      doc("A topic or partition is unknown, and does not appear later. Topics with a similar name are suggested."),
	find:     findUnknownTopic,
}

func findUnknownTopic(q *inquiry) {
	var names []string
	for _, x := range q.failures() {
		t := q.Topic(x.Topic)
		exists := t != nil && t.Partitions.Known() && t.Partitions.At.After(x.Last)
		if p := q.Partition(model.Place{Topic: x.Topic}); p != nil && len(x.Partitions) == 0 && p.End.At.After(x.Last) {
			exists = true // the client may have asked another broker, which the traffic lacks
		}
		if x.Topic == "" || (x.Recovered || exists) && x.Longest < lasting {
			continue
		}
		text := "%s asks for %s, which does not exist (%s)"
		if x.Recovered || exists {
			text = "%s asked for %s, which did not exist until later (%s)"
		}
		f := q.failed(x, text, describe(x.Client), target(x), x.Error)
		if names == nil {
			names = each(where(q.Topics(), func(t *model.Topic) bool { return t.Partitions.Known() }), func(t *model.Topic) string { return t.Name })
		}
		if t != nil && t.Partitions.Known() && len(x.Partitions) > 0 {
			f.say("The topic had %s at %s", count(t.Partitions.V, "partition"), clock(t.Partitions.At))
		} else if len(q.found) < 1000 { // each comparison takes a while
			if similar := where(near.Some(x.Topic, names, 3), func(name string) bool { return name != x.Topic }); len(similar) > 0 {
				f.say("The cluster has a topic with a similar name: %s", prose.List(similar))
			}
		}
		switch {
		case !q.isEssential(x) || x.Count == 1 && q.Now.Sub(x.Last) < time.Second || (x.Recovered || exists) && x.Longest < starting:
			f.Severity = notice
		case x.Recovered || exists:
			f.Severity = warning
		}
	}
}
