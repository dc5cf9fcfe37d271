package rules

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// timedOut reports whether the coordinator has aborted a transaction because it took too long.
func timedOut(t *model.Transaction, r *model.Refusal) bool {
	if t.Timeout.Known() {
		return !r.By.Known() && r.Open >= t.Timeout.V
	}
	return !r.By.Known() && r.Open >= 2*time.Second
}

// byTopic returns the writers with evidence together for each client and topic.
func (q *inquiry) byTopic(has func(*model.Writer) bool) [][]*model.Writer {
	type key struct {
		client *model.Client
		topic  string
	}
	return groupBy(where(q.Writers(), has), func(w *model.Writer) key { return key{w.Client, w.Partition.Topic} })
}

func writerPlace(w *model.Writer) model.Place { return w.Partition.Place }
