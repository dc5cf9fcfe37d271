package signs

import (
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// CaseSampled makes one notice of the findings of a rule about all topics.
var CaseSampled = &check.Case{
	Name: "sampled", Severity: check.Notice, Role: check.RoleAside | check.RoleSuspect,
	When: check.Doc("Only the logs of a running cluster show it, and no data loss or delay is certain."),
}

// Tails are the samples of the newest records of topics.
var Tails = check.NewSign(func(q *check.Pass) []*traffic.Tail {
	sampled := lists.Where(q.Topics(), func(t *model.Topic) bool { return t.Tail != nil })
	return lists.Map(sampled, func(t *model.Topic) *traffic.Tail { return &t.Tail.V })
})

// TailOf returns the sample of a topic, which is empty if there is none.
func TailOf(q *check.Pass, topic string) *traffic.Tail {
	if t := q.TopicNamed(topic); t.Tail != nil {
		return &t.Tail.V
	}
	return &traffic.Tail{Topic: topic}
}

// Throughout returns the evidence for something that a sample shows, which holds until the next one.
func Throughout(q *check.Pass) *model.Evidence {
	return &model.Evidence{Count: 1, First: inflowsSince(q), Last: q.Now}
}

// IsThroughout reports whether a watch has only these times for some evidence.
func IsThroughout(q *check.Pass, first, last time.Time) bool {
	isWatch := q.Window > 0 && !q.IsReplay
	return isWatch && first.Equal(inflowsSince(q)) && last.Equal(q.Now)
}

// InTail adds a finding about the newest records of a topic.
func InTail(q *check.Pass, t *traffic.Tail, format string, args ...any) *check.Draft {
	f := q.Report(Throughout(q), nil, format, args...)
	f.Subject.Topic = t.Topic
	return f
}

// MarkedRecords returns the number of some records.
func MarkedRecords(all []traffic.Marked) int64 {
	return lists.Total(all, func(m traffic.Marked) int64 { return int64(len(m.Offsets)) })
}

// TailDamage returns some records of a sample as damage. Its logs have only their places.
func TailDamage(q *check.Pass, t *traffic.Tail, marked []traffic.Marked) []Damaged {
	return lists.Map(marked, func(m traffic.Marked) Damaged {
		d := guarantees.Damage{Evidence: *Throughout(q), Records: int64(len(m.Offsets)), Offsets: guarantees.RangesOf(m.Offsets)}
		p := &model.Partition{Place: model.Place{Topic: t.Topic, Index: m.Partition}}
		return Damaged{Damage: d, Log: &guarantees.Log{Partition: p}}
	})
}

// SayTail adds the size of the sample that the counts of a finding are from.
func SayTail(f *check.Draft, t *traffic.Tail) {
	f.Say("The sample has only %s from the end of the topic, so there can be more", words.Count(t.Records, "record"))
}

// CutLogs returns the offsets that rounds have found to be lost, together for each topic.
func CutLogs(q *check.Pass, of func(*model.Partition) model.Cut) [][]Damaged {
	var all []Damaged
	for _, p := range Partitions(q, func(p *model.Partition) bool { return of(p).Count > 0 }) {
		c := of(p)
		d := guarantees.Damage{Evidence: c.Evidence, Records: c.To - c.From, Offsets: guarantees.Ranges{{From: c.From, To: c.To}}}
		all = append(all, Damaged{Damage: d, Log: &guarantees.Log{Partition: p}})
	}
	return lists.GroupBy(all, func(d Damaged) string { return d.Place().Topic })
}
