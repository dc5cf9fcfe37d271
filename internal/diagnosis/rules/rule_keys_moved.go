package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
)

const movedKeys = 2

var keysMoved = &rule{
	name:     "keys-moved",
	title:    "Keys have changed their partitions",
	severity: warning,
	kind:     finding.Damage,
	cause:    "partitions-added",
	needs:    traffic.Messages,
	doc:      doc("After a topic has got more partitions, %v keys of its sample go to other partitions than before.", movedKeys),
	find:     findKeysMoved,
}

func findKeysMoved(q *inquiry) {
	for _, t := range q.Topics() {
		if t.Moved.Count < movedKeys || t.Scattered.Count > t.Moved.Count {
			continue // the keys have stayed, or they never had a fixed partition
		}
		f := q.add(&t.Moved, nil, "keys of topic %s moved to other partitions, so their order is lost", quoted(t.Name))
		f.Subject.Topic = t.Name
		f.say("After partitions were added, %s went to another partition than before", count(t.Moved.Count, "sampled key"))
		f.say("Consumers can get the new records of a key before its old ones, and compaction keeps both")
		if t.Grown.Known() {
			f.First = t.Grown.At
		}
	}
}
