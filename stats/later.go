package stats

import (
	"slices"

	"github.com/kscope/kscope/internal/row"
)

const (
	// Additions wait until there are perGroup for each of their groups on average, and leastLater in all.
	perGroup   = 32
	leastLater = 512
	// longStreak is the number of rows in one group after which more are likely. Merging their sum is then
	// faster than adding each to the group and to the total.
	longStreak = 256
)

// later has additions to groups that were not made yet. The histograms of thousands of groups do not fit
// into the cache of a processor, so it makes many additions to one group before it turns to the next.
type later struct {
	additions []addition
	groups    []*Group // of the additions
	codecs    []string // of the additions
	next      []int32  // for each group, a place in order
	order     []int32  // indexes of additions
	part      row.Part // for Table.partGroup

	group, total *Group // that lack sum
	streak       int    // successive rows in group
	sum          Group
}

// addition is what a row or a part adds to histograms and a timeline. It fills one line of the cache.
type addition struct {
	group               int32 // index in later.groups
	codec               uint8 // index in later.codecs
	first               bool  // see Group.count
	weight, at, latency int64
	bytes               int64 // with the weight
	records, batches    int64
	batchBytes          int64
}

// continues reports whether the next rows, which belong to a group and the total, must be added to sum.
func (l *later) continues(g *Group, rows int, total *Group) bool {
	if g != l.group {
		l.mergeSum()
		l.group, l.total, l.streak = g, total, 0
	}
	l.streak += rows
	return l.streak >= longStreak
}

func (l *later) mergeSum() {
	if l.sum.Exchanges > 0 {
		l.group.Merge(&l.sum)
		l.total.Merge(&l.sum)
		l.sum = Group{}
	}
}

// add adds the measures of a row or a part to a group; see Group.count.
func (l *later) add(g *Group, m *measures, first bool) {
	codec := slices.Index(l.codecs, m.codec)
	if codec < 0 {
		codec, l.codecs = len(l.codecs), append(l.codecs, m.codec)
	}
	if g.waiting == 0 {
		l.groups = append(l.groups, g)
		g.waiting = int32(len(l.groups))
	}
	l.additions = append(l.additions, addition{})
	a := &l.additions[len(l.additions)-1]
	a.group, a.codec, a.first, a.bytes = g.waiting-1, uint8(codec), first, g.count(m, first).Bytes
	a.weight, a.at, a.latency, a.records, a.batches, a.batchBytes = m.weight, m.at, m.latency, m.records, m.batches, m.batchBytes
	if len(l.additions) >= max(leastLater, perGroup*len(l.groups)) || len(l.codecs) == maxCounts {
		l.settle()
	}
}

// settle makes all additions.
func (l *later) settle() {
	l.mergeSum()
	l.sort()
	var some [2 * perGroup]addition
	for indexes := range slices.Chunk(l.order, len(some)) {
		for i, index := range indexes { // a loop of its own, in which the processor waits for many loads at once
			some[i] = l.additions[index]
		}
		for i := range indexes {
			l.apply(&some[i])
		}
	}
	for _, g := range l.groups {
		g.waiting = 0
	}
	clear(l.groups)
	l.additions, l.groups, l.codecs = l.additions[:0], l.groups[:0], l.codecs[:0]
}

// sort sets order to the additions of one group after the other. It is a counting sort.
func (l *later) sort() {
	l.next = append(l.next[:0], make([]int32, len(l.groups)+1)...)
	for i := range l.additions {
		l.next[l.additions[i].group+1]++
	}
	for g := range l.groups {
		l.next[g+1] += l.next[g]
	}
	l.order = slices.Grow(l.order[:0], len(l.additions))[:len(l.additions)]
	for i := range l.additions {
		place := &l.next[l.additions[i].group]
		l.order[*place] = int32(i)
		*place++
	}
}

func (l *later) apply(a *addition) {
	g, bin := l.groups[a.group], Bin{Bytes: a.bytes}
	if a.first {
		if bin.Exchanges = a.weight; a.latency > 0 {
			g.Latency.Add(a.latency, a.weight)
		}
	}
	g.Timeline.addAt(a.at, bin)
	if a.batches != 0 {
		g.Records.Add(a.records, a.weight)
		g.Batches.Add(a.batchBytes/a.batches, a.batches*a.weight)
		g.Codecs.Add(l.codecs[a.codec], a.batches*a.weight)
	}
}
