package advice

import (
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

func batchesOf(c *model.Client) int64 { return c.Batches }

// toTopics ends the first line of such a counter with its most frequent topic.
func toTopics(_ *check.Pass, f *check.Draft, c *check.Hits) {
	var names []string
	for _, topic := range c.What.Sorted() {
		names = append(names, words.Quoted(topic.Name))
	}
	if len(names) > words.MostNamed {
		f.Retitle("%s to %s and other topics", f.Text, names[0])
		f.Say("The topics are %s", words.Some(names))
	} else if len(names) > 0 {
		f.Retitle("%s to %s", f.Text, words.Some(names))
	}
}
