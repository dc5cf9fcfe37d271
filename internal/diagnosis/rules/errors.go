package rules

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
)

// lasting is how long a retriable error must last. It takes a busy cluster several seconds to create
// the internal topics for the first consumer.
const lasting = 8 * time.Second

// starting is how long clients may wait at their start for topics that others, or the cluster, create.
const starting = 30 * time.Second

// failures returns the failures of clients that the current rule explains.
func (q *inquiry) failures() []*model.Failure {
	return where(q.Failures(), func(x *model.Failure) bool {
		return slices.Contains(q.rule.errors, x.Error) && (!x.Client.IsNode || q.isFatal(x))
	})
}

func (q *inquiry) isFatal(x *model.Failure) bool {
	return q.report.codec.Catalog.ErrorKind(x.Error, x.APIs[0]) == catalog.FatalError
}

// isEssential reports whether a failure keeps a producer or consumer from working. Tools often try
// requests that may fail.
func (q *inquiry) isEssential(x *model.Failure) bool {
	return x.Client.IsNode || slices.ContainsFunc(x.APIs, q.IsEssential)
}

// persists reports whether a retriable error is more than a client gets in normal operation.
func (q *inquiry) persists(x *model.Failure) bool {
	return x.Count >= 3 && (x.Longest >= lasting || !x.Recovered && x.Longest >= 2*time.Second)
}

// failed adds a finding about a failure.
func (q *inquiry) failed(x *model.Failure, format string, args ...any) *entry {
	f := q.add(&x.Evidence, x.Client, format, args...)
	f.Subject.Group, f.Subject.Transaction, f.Subject.Topic = x.Group, x.Transaction, x.Topic
	if len(x.Partitions) == 1 {
		f.at(model.Place{Topic: x.Topic, Index: x.Partitions[0]})
	}
	if len(x.Brokers) == 1 {
		f.on(x.Brokers[0])
	}
	end := ""
	if x.Recovered && !q.isFatal(x) {
		end = ", and succeeded afterwards"
	}
	f.say("%s failed %s%s", prose.List(x.APIs), howOften(&x.Evidence), end)
	if x.Message != "" {
		f.say("The broker's message is: %s", strings.TrimSuffix(x.Message, "."))
	}
	return f
}

// target returns what a failure is about: "orders/0 in group billing". It is "" if there is nothing.
func target(x *model.Failure) string {
	var parts []string
	if len(x.Partitions) > 0 {
		parts = append(parts, places(each(x.Partitions, func(i int32) model.Place { return model.Place{Topic: x.Topic, Index: i} })))
	} else if x.Topic != "" {
		parts = append(parts, "topic "+x.Topic)
	}
	if x.Group != "" {
		parts = append(parts, "group "+x.Group)
	} else if x.Transaction != "" {
		parts = append(parts, "transactional id "+x.Transaction)
	}
	return strings.Join(parts, " in ")
}
