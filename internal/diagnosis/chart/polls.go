package chart

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// EndPoll takes the offsets of a poll of the only cluster. From then on, samples have the offsets of the last complete poll, because
// within a poll the commits are newer than the ends. If not all cursors have room, troubled names the groups that get it first.
func (r *Recorder) EndPoll(at time.Time, troubled func() map[string]bool) {
	r.Advance(at)
	r.isPolled = true
	c := r.Clusters[0]
	cursors := c.Cursors()
	if len(cursors) > maxTracks {
		cursors = r.makeRoom(model.CursorsByReading.In(c), troubled())
	}
	for _, u := range cursors {
		r.follow(u, 0)
	}
	r.each(func(k key, t *track) { t.endPoll(k) })
}

// endPoll keeps the offsets of a poll. If that has missed the end, the log has at least reached the commit. Otherwise an offline
// partition would lower the lag of a sum.
func (t *track) endPoll(k key) {
	all := t.present(k)
	if t.cursor != nil && k.partition.End.At.Before(t.cursor.Committed.At) {
		all[Written] = max(all[Written], all[Committed])
	}
	t.polled = &all
}

// The ranks of the cursors of one group in one topic. Later ones get room first.
const (
	usual = iota
	tracked
	wasTroubled
	isTroubled
	isTroubledAndTracked
)

// makeRoom returns the cursors that get tracks, and removes all other tracks. It keeps the cursors of a group in a topic together,
// because a chart shows their sum.
func (r *Recorder) makeRoom(readings [][]*model.Cursor, troubled map[string]bool) (chosen []*model.Cursor) {
	type candidate struct {
		cursors []*model.Cursor
		rank    int
	}
	var all []candidate
	for _, same := range readings {
		if slices.ContainsFunc(same, hasPoint) {
			all = append(all, candidate{same, r.rank(same, troubled)})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.rank, a.rank), cmp.Compare(a.cursors[0].Partition.Topic, b.cursors[0].Partition.Topic))
	})

	kept := map[key]bool{}
	for _, x := range all {
		room := maxTracks - len(chosen)
		canFit := len(x.cursors) <= maxTracks
		if len(x.cursors) > room && canFit {
			continue
		}
		for _, u := range x.cursors[:min(len(x.cursors), room)] {
			chosen, kept[keyOf(u)] = append(chosen, u), true
		}
	}
	maps.DeleteFunc(r.reads, func(k key, _ *track) bool { return !kept[k] })
	for k, t := range r.reads {
		t.wasTroubled = t.wasTroubled || k.group != nil && troubled[k.group.Name]
	}
	r.isFull = true
	return chosen
}

func (r *Recorder) rank(cursors []*model.Cursor, troubled map[string]bool) int {
	u := cursors[slices.IndexFunc(cursors, hasPoint)]
	t, isNamed := r.reads[keyOf(u)], u.Group != nil && troubled[u.Group.Name]
	switch {
	case isNamed && t != nil:
		return isTroubledAndTracked
	case isNamed:
		return isTroubled
	case t == nil:
		return usual
	case t.wasTroubled:
		return wasTroubled
	}
	return tracked
}
