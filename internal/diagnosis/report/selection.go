package report

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// A saved check has only the groups and topics that were selected when it was made.

// Selection returns a phrase for the groups or topics to which the check of a cluster was limited, or "".
func (r *Report) Selection() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.selection()
}

func (r *Report) selection() string {
	kind, names := "group", r.summary.Groups
	if len(names) == 0 {
		kind, names = "topic", lists.Where(slices.Sorted(maps.Keys(r.summary.Topics)), r.summary.Covers)
	}
	if len(names) == 0 {
		return ""
	}
	return words.Named(kind, lists.Map(names, words.Quoted))
}

// beyondSelection returns a gap for each name of the focus about which the check has not asked everything.
func (r *Report) beyondSelection() (gaps []string) {
	o := &r.focus
	s := &r.summary
	if r.selection() == "" {
		return nil
	}
	add := func(what, pattern string) {
		gaps = append(gaps, "the check was limited to "+r.selection()+", so it lacks "+what+" "+words.Quoted(pattern))
	}
	topics := lists.Where(slices.Collect(maps.Keys(s.Topics)), s.Covers)
	for _, pattern := range o.Topics {
		switch {
		case s.Topics != nil && !signs.Matches(pattern, topics):
			add("topic", pattern)
		case len(s.Groups) > 0 && len(o.Groups) == 0:
			add("the other groups of topic", pattern)
		}
	}
	for _, pattern := range o.Groups {
		switch {
		case len(s.Groups) > 0 && !signs.Matches(pattern, s.Groups):
			add("group", pattern)
		case len(o.Topics) == 0 && r.readsUncovered(pattern):
			add("some topics of group", pattern)
		}
	}
	return gaps
}

// readsUncovered reports whether a group that fits a pattern has offsets for a topic that the check has left out.
func (r *Report) readsUncovered(pattern string) bool {
	return slices.ContainsFunc(r.cluster.Cursors(), func(u *model.Cursor) bool {
		return u.Group != nil && !r.summary.Covers(u.Partition.Topic) && fits([]string{pattern}, u.Group.Name)
	})
}

// Absent returns a sentence for each selected group or topic that a saved check does not have at all.
func (r *Report) Absent() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	o := focus{Focus: Focus{Groups: r.focus.Groups, Topics: r.focus.Topics}}
	groups := lists.Map(r.cluster.Groups(), func(g *model.Group) string { return g.Name })
	topics := lists.Map(r.cluster.Topics(), func(t *model.Topic) string { return t.Name })
	unseen := o.unseen(parties{groups: groups, topics: lists.Where(topics, r.summary.Covers)})
	if beyond := r.beyondSelection(); unseen != nil && beyond != nil {
		return beyond
	}
	return unseen
}
