package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/tape"
)

// target is a check of one topic, group or transactional id, or else of everything on a node.
type target struct {
	*check
	name string
	on   int32 // the node, if there is no name
}

// gap is a check that was not possible.
type gap struct {
	target
	obstacle
}

// span is the time in which a gap has occurred.
type span struct {
	first, last time.Time
	once        bool // the request that had the gap is not repeated
}

// gaps follows the checks through the rounds.
type gaps struct {
	all map[gap]span
	// now and before have the obstacle of each target in this round and in the one before, which is nil
	// during the first.
	now, before map[target]traffic.Obstacle
	current     map[gap]bool    // the gaps of this round
	succeeded   map[*check]bool // the checks that have succeeded for any name in this round
	mu          sync.Mutex      // guards skip, because connection attempts call skip concurrently
}

// beginRound forgets the gaps and successes that only applied to the last round.
func (g *gaps) beginRound() {
	maps.DeleteFunc(g.all, func(x gap, s span) bool { return x.isRoutine() && !s.once })
	g.before, g.now = g.now, map[target]traffic.Obstacle{}
	g.current = map[gap]bool{}
	g.succeeded = map[*check]bool{}
}

type onceKey struct{}

// once returns the context for requests that later rounds do not repeat.
func once(ctx context.Context) context.Context { return context.WithValue(ctx, onceKey{}, true) }

// keepCurrent forgets the gaps of earlier rounds, except the gaps whose request is not repeated: they still hold.
func (g *gaps) keepCurrent() {
	for x, s := range g.all {
		if s.once {
			g.all[x] = span{s.first, time.Now(), true}
		} else if !g.current[x] {
			delete(g.all, x)
		}
	}
}

// has reports whether a check has a gap in this round, for a name, or for any name if name is empty.
func (g *gaps) has(c *check, name string) bool {
	for t := range g.now {
		if t.check == c && (name == "" || t.name == name) {
			return true
		}
	}
	return false
}

// skip notes that a check was not possible for some names, or at all.
func (s *survey) skip(ctx context.Context, c *check, why obstacle, names ...string) {
	if ctx.Err() != nil {
		return
	}
	targets := []target{{check: c, on: why.node}}
	if len(names) > 0 {
		targets = nil
	}
	for _, name := range names {
		targets = append(targets, target{check: c, name: name})
	}
	g := &s.gaps
	now := time.Now()
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, t := range targets {
		x := gap{t, why}
		g.all[x] = span{cmp.Or(g.all[x].first, now), now, ctx.Value(onceKey{}) != nil}
		g.now[t] = why.kind
		g.current[x] = true
	}
}

// errorIn returns the name of the error code of a struct, or "".
func (s *survey) errorIn(v tape.Value) string {
	return s.errorName(int16(v.Get("ErrorCode").Int()))
}

// errorName returns the name of an error code, or "" for 0.
func (s *survey) errorName(code int16) string { return s.codec.Catalog.ErrorName(code) }

// failed reports whether the struct for a name in the response of a node has an error, and notes the result.
func (s *survey) failed(ctx context.Context, n *node, c *check, v tape.Value, name string) bool {
	return s.failedWith(ctx, n, c, int16(v.Get("ErrorCode").Int()), name)
}

// failedWith is like failed for an error code.
func (s *survey) failedWith(ctx context.Context, n *node, c *check, code int16, name string) bool {
	if code != 0 {
		s.skip(ctx, c, refusal(c, n, s.errorName(code)), name)
		return true
	}
	s.gaps.succeeded[c] = true
	return false
}

// unchecked returns the gaps at the end of a round, in a fixed order.
func (s *survey) unchecked() (list []traffic.Gap) {
	g := &s.gaps
	keys := slices.SortedStableFunc(maps.Keys(g.all), func(a, b gap) int {
		return cmp.Or(cmp.Compare(a.reason, b.reason), cmp.Compare(a.id, b.id), cmp.Compare(a.name, b.name))
	})
	for _, x := range keys {
		span := g.all[x]
		kind, hadGap := g.before[x.target]
		hasReturned := kind == traffic.Unreachable && x.kind == traffic.Failed // a broker that has just returned can still be loading
		repeated := g.before == nil || hadGap && !hasReturned
		lasting := span.once || g.current[x] && repeated
		if !lasting && x.isRoutine() || !s.matters(x) {
			continue
		}
		v := x.value()
		v.Lasting = lasting
		v.Required = s.requires(x)
		v.First = s.out.at(span.first)
		v.Last = s.out.at(span.last)
		list = append(list, v)
	}
	return list
}

func (x gap) value() traffic.Gap {
	v := finding.Unchecked{Check: x.id, Subject: x.about.subject(x.name), Error: x.code, Reason: x.reason}
	if x.node >= 0 {
		v.Node = new(x.node)
	}
	return traffic.Gap{Unchecked: v, What: x.words, Obstacle: x.kind}
}

// lastingGap returns a gap that is found outside of the rounds.
func lastingGap(c *check, why obstacle, at time.Time) traffic.Gap {
	g := gap{target{check: c}, why}.value()
	g.Lasting = true
	g.First = at
	g.Last = at
	return g
}

// matters reports whether a gap is within the selection.
func (s *survey) matters(x gap) bool {
	if x.check == allGroups && len(s.Groups) > 0 {
		return x.kind != traffic.Denied // the groups are then looked up by their names
	}
	if x.about != ofTopics || x.name == "" {
		return true
	}
	return s.isSelected(x.name) && !s.isRace(x)
}

// isRace reports whether a gap is about a topic which was deleted or created after Metadata. If the topic is still listed
// and unknown in the next round, or if the user has named it, something is wrong.
func (s *survey) isRace(x gap) bool {
	isUnknown := x.code == "UNKNOWN_TOPIC_OR_PARTITION" || x.code == "UNKNOWN_TOPIC_ID"
	if !isUnknown || x.about != ofTopics || slices.Contains(s.Topics, x.name) {
		return false
	}
	_, failedBefore := s.gaps.before[x.target]
	return !failedBefore || !s.gaps.current[x] || s.lacksTopic(x.name)
}

// vanished returns the topics of the races in this round.
func (s *survey) vanished() (names []string) {
	for x := range s.gaps.all {
		if s.isRace(x) {
			names = append(names, x.name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// requires reports whether the user has asked for a check that has a gap.
func (s *survey) requires(x gap) bool {
	switch {
	case x.optional, x.check == allGroups && len(s.Groups) > 0: // a named group that is missing has its own gaps
		return false
	case x.kind != traffic.Denied && x.node >= 0: // an outage, or a whole broker that must not be asked
		return true
	case x.about == ofGroups && len(s.Groups) == 0 && len(s.Topics) > 0: // the user of a producer can lack the permission to see groups
		return false
	case x.about == ofGroups && len(s.Groups) > 0: // the user has asked about groups
		return true
	case x.about == ofTopics && x.name != "" && s.selected != nil: // the gap is about a topic in a limited check
		return true
	}
	return !s.gaps.succeeded[cmp.Or(x.sample, x.check)]
}
