package signs

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/trait"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// CaseSampled makes one notice of the findings of a rule about all topics.
var CaseSampled = &check.Case{
	Name: "sampled", Severity: check.Notice, Role: check.RoleAside | check.RoleSuspect,
	When: check.Doc("Only the logs of a running cluster show it, and no data loss or delay is certain."),
}

// Profiles contains the profile of the newest records of each topic that has one.
var Profiles = check.NewSign(func(q *check.Pass) []*trait.Profile {
	sampled := lists.Where(q.Topics(), func(t *model.Topic) bool { return t.Newest != nil })
	return lists.Map(sampled, func(t *model.Topic) *trait.Profile { return &t.Newest.V })
})

// ProfileOf returns the profile of the newest records of a topic, or an empty profile if the topic was not sampled.
func ProfileOf(q *check.Pass, topic string) *trait.Profile {
	if t := q.TopicNamed(topic); t.Newest != nil {
		return &t.Newest.V
	}
	return &trait.Profile{Topic: topic}
}

// Throughout returns the evidence for a finding that comes from a sample. It lasts up to the present, because a sample counts
// until the next one replaces it.
func Throughout(q *check.Pass) *model.Evidence {
	return &model.Evidence{Count: 1, First: inflowsSince(q), Last: q.Now}
}

// IsThroughout reports whether a watch has only these times for some evidence.
func IsThroughout(q *check.Pass, first, last time.Time) bool {
	isWatch := q.Window > 0 && !q.IsReplay
	return isWatch && first.Equal(inflowsSince(q)) && last.Equal(q.Now)
}

// InProfile adds a finding about the newest records of a topic.
func InProfile(q *check.Pass, t *trait.Profile, format string, args ...any) *check.Draft {
	f := q.Report(Throughout(q), nil, format, args...)
	f.Subject.Topic = t.Topic
	return f
}

// Counting returns the profile from which a finding takes the number of the records with a flag. That is the one of the whole
// life of the topic if it has such records too, because a check prints it beside the finding.
func Counting(q *check.Pass, newest *trait.Profile, flag trait.Kind) *trait.Profile {
	if life := q.TopicNamed(newest.Topic).Life; life != nil && life.Count(flag) > 0 {
		return life
	}
	return newest
}

// CountedFormat returns a format of a topic with the counts that a finding prints, which are chosen as by Counting.
func CountedFormat(t *model.Topic, f *model.Format) model.Format {
	counted := *f
	if HasCountedFormats(t) {
		c := lists.Find(t.Life.Formats, func(c trait.FormatCount) bool { return c.Format.Kind == f.Kind })
		counted.Count, counted.Braced, counted.Earlier = c.Pace.Records, c.Braced, c.Earlier
	}
	return counted
}

// HasCountedFormats reports whether the profile of the whole life of a topic has all formats of its newest records.
func HasCountedFormats(t *model.Topic) bool {
	return t.Life != nil && !slices.ContainsFunc(t.Formats, func(f *model.Format) bool {
		return !slices.ContainsFunc(t.Life.Formats, func(c trait.FormatCount) bool { return c.Format.Kind == f.Kind })
	})
}

// FlaggedDamage returns the records of a profile with a flag as damage. Its logs have only their places.
func FlaggedDamage(q *check.Pass, t *trait.Profile, flag trait.Kind) []Damaged {
	return lists.Map(t.Flagged[flag], func(m trait.Marked) Damaged {
		d := guarantees.Damage{Evidence: *Throughout(q), Records: int64(len(m.Offsets)), Offsets: guarantees.RangesOf(m.Offsets)}
		p := &model.Partition{Place: model.Place{Topic: t.Topic, Index: m.Partition}}
		return Damaged{Damage: d, Log: &guarantees.Log{Partition: p}}
	})
}

// SaySample adds the size of the sample that the counts of a finding are from, unless that has all records.
func SaySample(f *check.Draft, t *trait.Profile) {
	switch c := &t.Coverage; {
	case c.Offsets == 0:
		f.Say("The sample has only %s from the end of the topic, so there can be more", words.Count(t.Records(), "record"))
	case !c.IsWhole() || c.IsLimited:
		f.Say("The sample has only %s of the topic, so there can be more", words.Count(c.Records, "record"))
	}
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
