package topic

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/text/prose"
)

// selectGroup asks for the offsets of the group, and leaves out the topics in which it has none. That is an error for
// a topic that the query names, because all of its records would look unconsumed after a typo.
func (r *reader) selectGroup(ctx context.Context) error {
	k := r.Coordinator(r.Group)
	g, err := k.Describe(ctx)
	if k.Release(); err == nil {
		r.commits = g.Offsets
	} else if !errors.Is(err, ErrNoGroup) {
		return err
	}
	if len(r.commits) == 0 {
		return fmt.Errorf("no consumer group %q has committed offsets that the user may see; %s lists the groups",
			r.Group, r.suggested("kscope describe "+strings.Join(r.Addrs, ",")+" groups"))
	}
	named := strings.Split(strings.ReplaceAll(r.Topic, " ", ""), ",")
	isUnread := func(t *topic) bool { return r.commits[t.name] == nil }
	missing := r.Topic
	if i := slices.IndexFunc(r.selected, func(t *topic) bool { return isUnread(t) && slices.Contains(named, t.name) }); i >= 0 {
		missing = r.selected[i].name
	} else if r.selected = slices.DeleteFunc(r.selected, isUnread); len(r.selected) > 0 {
		return nil
	}
	return fmt.Errorf("the group %q has no committed offsets in %s, only in %s", r.Group, missing, someOf(slices.Sorted(maps.Keys(r.commits))))
}

// skipConsumed removes the offsets before the committed one from those that are wanted.
func (r *reader) skipConsumed(p *partition) {
	p.want.From = max(p.want.From, r.commits[p.topic.name][p.index].Offset)
}

// noteCommits names the partitions in which a consumer would not continue at a committed offset.
func (r *reader) noteCommits(some []*partition) {
	if r.Group == "" {
		return
	}
	var none, before, beyond []string
	for _, p := range some {
		commit, ok := r.commits[p.topic.name][p.index]
		switch offset := commit.Offset; {
		case (!ok || offset < 0) && p.log.Len() > 0:
			none = append(none, p.String())
		case ok && offset >= 0 && offset < p.log.From:
			before = append(before, fmt.Sprintf("%s at %d to %d", p, offset, p.log.From-1))
		case offset > p.log.To:
			beyond = append(beyond, p.String())
		}
	}
	if none != nil {
		r.Note(fmt.Sprintf("%s has no committed offset in %s, so all records there are read", r.Group, someOf(none)))
	}
	if before != nil {
		r.Note(fmt.Sprintf("records were deleted before %s consumed them: %s", r.Group, someOf(before)))
	}
	if beyond != nil {
		r.Note(fmt.Sprintf("the committed offset of %s is beyond the end of %s, so auto.offset.reset decides where it continues", r.Group, someOf(beyond)))
	}
}

// someOf returns the first of some names as a list in a sentence.
func someOf(names []string) string {
	const most = 6
	if more := len(names) - most; more > 0 {
		names = append(names[:most:most], prose.Number(more)+" more")
	}
	return prose.List(names)
}
