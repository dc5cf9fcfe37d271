package rules

import (
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	movedKeys  = 2
	keysInForm = 50
)

var keysMoved = &rule{
	name:     "keys-moved",
	title:    "Keys have changed their partitions",
	severity: warning,
	kind:     finding.Damage,
	cause:    "partitions-added",
	needs:    traffic.Messages,
	follows:  []*rule{mixedFormats},
	doc: doc("After a topic has got more partitions, %v keys of its sample go to other partitions than before. "+
		"It is a notice if %v keys in a row have another serialization than as many before them.", movedKeys, keysInForm),
	find: findKeysMoved,
}

func findKeysMoved(q *inquiry) {
	for _, t := range q.Topics() {
		keysChanged(q, t)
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

// keysChanged adds a topic whose keys have got another form.
func keysChanged(q *inquiry, t *model.Topic) {
	now, before := t.KeyForms[0], t.KeyForms[1]
	if min(now.Count, before.Count) < keysInForm {
		return
	}
	f := q.add(seenAt(now.Seen), now.Client, "the keys of topic %s have changed from %s to %s", quoted(t.Name), before.Text, now.Text)
	f.Severity, f.Cause, f.Subject.Topic = notice, "key-serializer-changed", t.Name
	if now.Text == model.NoKeys {
		f.say("Since %s, records have no keys and can go to any partition, so consumers can get those of one entity out of order", clock(now.At))
		return
	}
	f.say("That began %s. Partitioners and compaction use the bytes of a key, so new records no longer follow or replace the old ones", moment(now.Seen))
}
