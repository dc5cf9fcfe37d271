package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// inquiry is one application of all rules to the model.
type inquiry struct {
	*model.Cluster
	report *Report
	rule   *rule // the current one
	found  []*entry
	missed map[*model.Failure]bool // failures that the rule for their error does not explain

	// Results that several rules use.
	unauthenticated map[*model.Client]bool
	outages         []*outage
	known           bool // outages is set
	alive           []*model.Endpoint
	grown           map[*model.Cursor]*growth
	allCursors      []*model.Cursor
	byCommit        map[record]*model.Cursor
}

// entry is a finding that is being written.
type entry struct {
	finding.Finding
	rule    *rule
	client  *model.Client // whose library the remedy is for; may be nil
	outage  *outage       // if the finding is about one
	apart   bool          // it is no effect, whatever its rule can follow
	parent  *entry        // its cause
	effects []*entry
}

// add adds a finding of the current rule. The client may be nil.
func (q *inquiry) add(v *model.Evidence, client *model.Client, format string, args ...any) *entry {
	f := &entry{rule: q.rule, client: client, Finding: finding.Finding{
		Rule: q.rule.name, Severity: q.rule.severity, Cause: q.rule.cause, Text: capital(fmt.Sprintf(format, args...)),
		Count: max(v.Count, 1), Exchanges: slices.Sorted(slices.Values(v.Exchanges)), First: v.First, Last: v.Last,
	}}
	if client != nil {
		f.Subject = finding.Subject{Client: client.Name(), Host: client.Host, User: client.User}
	}
	q.found = append(q.found, f)
	return f
}

// say adds a sentence to the evidence.
func (f *entry) say(format string, args ...any) {
	f.Evidence = append(f.Evidence, fmt.Sprintf(format, args...)+".")
}

// in sets the group of the subject. It may be nil.
func (f *entry) in(g *model.Group) *entry {
	if g != nil {
		f.Subject.Group = g.Name
	}
	return f
}

// at sets the partition of the subject.
func (f *entry) at(p model.Place) *entry {
	f.Subject.Topic, f.Subject.Partition = p.Topic, json.Number(strconv.Itoa(int(p.Index)))
	return f
}

// on sets the node of the subject.
func (f *entry) on(node string) *entry {
	f.Subject.Node = node
	return f
}

// complete sets the remedy, unless the rule has done so.
func (q *inquiry) complete(f *entry) {
	if c, ok := q.report.causes.ByID(f.Cause); ok && f.Remedy == "" {
		f.Remedy = c.Remedy(q.libraryOf(f.client))
	}
	if t := q.Topic(f.Subject.Topic); t != nil && t.Inferred {
		f.say("Fetch has only the id of the topic; the name is that in the commits of its consumer")
	}
}

// libraryOf returns the library of a client, which may be nil.
func (q *inquiry) libraryOf(c *model.Client) cause.Library {
	if c == nil {
		return cause.Unknown
	}
	return cmp.Or(q.report.causes.Detect(c.Software, c.ID), q.report.causes.DetectAssignor(c.Assignor))
}

// seenAt returns the evidence of some places.
func seenAt(places ...model.Seen) *model.Evidence {
	v := &model.Evidence{}
	for _, s := range places {
		if s.Known() {
			v.Add(s, 1)
		}
	}
	return v
}

// groupBy returns the items with the same key together, in the order of their first ones.
func groupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	index := map[K]int{}
	for _, item := range items {
		k := key(item)
		i, ok := index[k]
		if !ok {
			i, index[k], groups = len(groups), len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], item)
	}
	return groups
}

// where returns the items for which a condition holds.
func where[T any](items []T, holds func(T) bool) (kept []T) {
	for _, item := range items {
		if holds(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// each returns a value for each item.
func each[T, V any](items []T, of func(T) V) (values []V) {
	for _, item := range items {
		values = append(values, of(item))
	}
	return values
}

func capital(text string) string {
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.ToValidUTF8(text[size:], "\ufffd")
}
