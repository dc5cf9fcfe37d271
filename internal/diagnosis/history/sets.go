package history

import (
	"cmp"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
)

// This file has the offsets that tools can have set; see origins.go.

// vacancies returns the times in which the group is known to have had no members. The last one can go on.
func (r *Replay) vacancies() (all []span) {
	members := maps.Clone(r.members)
	var since int64
	for i := range r.Changes {
		c := &r.Changes[i]
		apply(c, members)
		onlyStores := c.Whole && c.Type == ""
		if len(members) == 0 && !onlyStores {
			since = cmp.Or(since, max(c.At, r.Complete))
		} else if since != 0 {
			all = append(all, span{since, c.At - 1})
			since = 0
		}
	}
	if since != 0 {
		all = append(all, span{since, r.history.to})
	}
	return all
}

// findSets notes the offsets that tools have set, and leaves out those that were taken back before a consumer could use them.
func (t *track) findSets(a *authors) {
	t.recorded, t.states = t.commits, t.past.States
	t.origins, t.isSet = a.origins(t.commits, t.states), map[traffic.Mark]bool{}
	for c := range t.origins {
		t.isSet[c] = true
	}
	for _, v := range a.vacancies {
		first, end := t.commits.upTo(v.from), t.commits.upTo(v.to)
		for i := end; i >= first; i-- { // backwards, because dropRevised moves the later commits
			if i > first && t.isSet[t.commits[i-1]] {
				continue
			}
			if i < end {
				t.dropRevised(i, end)
			}
			end = i - 1
		}
	}
}

// isRevised reports whether one of some commits goes back behind the one before it.
func isRevised(all marks) bool {
	for i := 1; i < len(all); i++ {
		if 0 <= all[i].Offset && all[i].Offset < all[i-1].Offset {
			return true
		}
	}
	return false
}

// dropRevised replaces the sets from an index up to another one by their net effect, if one of them goes back.
func (t *track) dropRevised(first, end int) {
	if !isRevised(t.commits[max(first-1, 0):end]) {
		return
	}
	from, last := t.commits[first], t.commits[end-1]
	t.states = slices.DeleteFunc(slices.Clone(t.states), func(s traffic.QueueState) bool { return from.At <= s.At && s.At < last.At })
	isUndone := first > 0 && last.Offset == t.commits[first-1].Offset
	if !isUndone {
		end--
	}
	t.commits = slices.Concat(t.commits[:first], t.commits[end:])
	t.behind, t.chased = nil, nil
}

// restoreSets gives a track the commits again that findSets has left out.
func (t *track) restoreSets() {
	if len(t.recorded) > len(t.commits) {
		t.commits = t.recorded
		t.behind, t.chased = nil, nil
	}
	t.recorded, t.states, t.isSet = nil, nil, nil
}

// spared returns how many of the offsets that the set with an index passes are not skipped, because the group has read
// them before or after it, or still has them ahead. If isBound holds, there can be more.
func (t *track) spared(i int) (n int64, isBound bool) {
	if i == 0 || !t.isSet[t.commits[i]] || t.commits[i].Offset <= t.commits[i-1].Offset {
		return 0, false
	}
	passed := span{t.commits[i-1].Offset, t.commits[i].Offset}
	read := t.readAround(i, passed)
	least, most := t.finishedBefore(t.commits[i].At, passed)
	n = max(read, least) // both can count the same records
	return n, n < min(read+most, passed.to-passed.from)
}

// readAround returns how many of some offsets the commits of consumers have passed, or are after the last commit. Only
// the commits around an index count, because the same offsets can be those of another log after a deletion.
func (t *track) readAround(i int, offsets span) (n int64) {
	first, last := i, i
	for first > 0 && t.commits[first-1].Offset >= 0 {
		first--
	}
	for last+1 < len(t.commits) && t.commits[last+1].Offset >= 0 {
		last++
	}
	read := []span{{t.commits[last].Offset, offsets.to}}
	for j := first + 1; j <= last; j++ {
		s := span{t.commits[j-1].Offset, t.commits[j].Offset}
		if s.from < offsets.to && s.to > offsets.from && !t.isSet[t.commits[j]] {
			read = append(read, s)
		}
	}
	slices.SortFunc(read, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for _, s := range read {
		from, to := max(s.from, offsets.from), min(s.to, offsets.to)
		if from < to {
			n += to - from
			offsets.from = to
		}
	}
	return n
}

// finishedBefore returns how many of some offsets a share group had finished out of order before a time.
func (t *track) finishedBefore(at int64, offsets span) (least, most int64) {
	s := lists.FindLast(t.states, func(s traffic.QueueState) bool { return s.At < at && !s.IsSet })
	if s.Ahead == 0 || s.IsBound { // the offset of a bound is after the finished records
		return 0, 0
	}
	ahead := span{s.Oldest + 1, max(s.Reached, s.Oldest+1+s.Ahead)}
	inside := max(min(ahead.to, offsets.to)-max(ahead.from, offsets.from), 0)
	outside := ahead.to - ahead.from - inside
	return max(s.Ahead-outside, 0), min(s.Ahead, inside)
}
