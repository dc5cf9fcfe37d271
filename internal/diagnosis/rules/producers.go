package rules

import (
	"fmt"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/subject"
)

// byTopic returns the writers for which a condition holds, together for each client and topic.
func (q *inquiry) byTopic(holds func(*model.Writer) bool) [][]*model.Writer {
	type key struct {
		client *model.Client
		topic  string
	}
	return groupBy(where(q.Writers(), holds), func(w *model.Writer) key { return key{w.Client, w.Partition.Topic} })
}

func writerPlace(w *model.Writer) model.Place { return w.Partition.Place }

// size is a threshold in bytes.
type size int

func (s size) String() string { return fmt.Sprintf("%d kB", s/1000) }

// batchTest is a counter about the partitions of Produce requests with records.
type batchTest struct {
	isBad func(*event, *subject.Batches) bool
	tally *tally
}

// watchBatches returns one watcher for all such counters.
func watchBatches(all []batchTest) watcher {
	return watcher{api: "Produce", exchange: func(e *event) {
		m := e.Message(false)
		for i := range m.Partitions {
			b, topic := e.BatchesOf(false, i), e.RequestTopic(m.Partitions[i].Topic)
			for _, test := range all {
				if b.Count > 0 && test.isBad(e, b) {
					e.count(test.tally, topic)
				}
			}
		}
	}}
}

func batchesOf(c *model.Client) int64 { return c.Batches }

// toTopics ends the first line of such a counter with its most frequent topic.
func toTopics(_ *inquiry, f *entry, c *evidence) {
	var names []string
	for _, topic := range c.what.Sorted() {
		names = append(names, quoted(topic.Name))
	}
	if len(names) > mostNamed {
		f.Text += " to " + names[0] + " and other topics"
		f.say("The topics are %s", some(names))
	} else if len(names) > 0 {
		f.Text += " to " + some(names)
	}
}
