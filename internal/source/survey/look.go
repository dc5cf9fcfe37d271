package survey

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/contrast"
	"github.com/kscope/kscope/internal/diagnosis/flow"
	"github.com/kscope/kscope/internal/traffic"
)

// rank orders backlogs by suspicion.
type rank int

const (
	suspicious rank = iota // the backlog's records have waited, or the user has named its group
	attended               // the backlog's group has members
	deserted
	dormant // the group has no members, and records have waited for so long that it is presumably abandoned
)

// mostPasses limits the passes for backlogs that do not lead. A further pass would only use the bytes that the previous pass
// has left.
const mostPasses = 3

// look is the examination of some backlogs. Each of its passes is one wave, which reads some backlogs and searches the
// others.
type look struct {
	*survey
	errands                   []*errand // the most suspicious first
	whole, further, remainder *budget
	dormant                   int // errands
	pass                      int
	hasRecords                bool // no errand can get further first records
}

// errand is a backlog that needs requests.
type errand struct {
	*backlog
	partition
	rank rank
	// leads reports that the backlog has the highest lag of a suspicious group in its topic. It gets all the bytes that it needs.
	leads         bool
	samplesAtOnce bool  // the backlog leads, and gets a sample with its first record
	size          int64 // the bytes to request in the errand's next Fetch
	before        int64 // the number of offsets by which the sample begins before the backlog
	// records and values collect the errand's sample from the responses so far. Both can be nil.
	records *contrast.Records
	values  *examples

	needsRoom  bool // the errand's next piece must be the first of a request
	isDeferred bool // the errand's job waits for the result of another job
	lacksBytes bool // the budget was too small for the errand's last piece
	isDated    bool // this look has already tried to date the backlog
	cannotRead bool // no further Fetch helps
	isUnknown  bool // no further ListOffsets helps
}

func newErrand(p partition, b *backlog) *errand {
	return &errand{backlog: b, partition: p, size: firstBytes, before: sampleLeast}
}

// compareTo orders errands by their positions.
func (e *errand) compareTo(other *errand) int {
	return cmp.Or(e.compare(other.partition), cmp.Compare(e.Offset, other.Offset))
}

func (s *survey) newLook(whole *budget, all []*errand) *look {
	return &look{survey: s, errands: all, whole: whole, further: s.partOf(whole, furtherBytes), remainder: s.partOf(whole, remainderBytes)}
}

// rankOf returns the rank of a backlog by what is known about the age of its first record.
func (s *survey) rankOf(b *backlog) rank {
	switch age := s.leastAge(b); {
	case b.named:
		return suspicious
	case age >= flow.Dormant && !b.active:
		return dormant
	case age >= longPause:
		return suspicious
	case b.active:
		return attended
	}
	return deserted
}

// leastAge returns a time for which the first record of a backlog has waited at least.
func (s *survey) leastAge(b *backlog) time.Duration {
	if !b.Written.IsZero() {
		return s.now().Sub(b.Written)
	}
	if b.first < 0 && b.search.high > 0 {
		return s.now().Sub(time.UnixMilli(b.search.high))
	}
	if b.first < 0 && b.estimate.seen > 0 {
		return s.now().Sub(time.UnixMilli(b.estimate.seen))
	}
	return 0
}

// leadingBacklogs returns the backlog with the highest lag of each suspicious group in each topic. Such a backlog
// may already be complete.
func (s *survey) leadingBacklogs() map[reading]*backlog {
	all := map[reading]*backlog{}
	indexes := map[reading]int32{}
	for at, b := range s.backlogs {
		// Only a current backlog at a committed offset of a suspicious group can lead.
		if b.isNew() || b.pass != s.pass || at.offset == traffic.NoOffset || s.rankOf(b) != suspicious {
			continue
		}
		r := reading{b.group, at.topic}
		if all[r] == nil || cmp.Or(cmp.Compare(b.lag(), all[r].lag()), cmp.Compare(indexes[r], at.index)) > 0 {
			all[r] = b
			indexes[r] = at.index
		}
	}
	return all
}

// order sorts the errands. Among the errands that do not lead, small backlogs are first: they cost little, and can be mere markers.
func (l *look) order() {
	if len(l.errands) == 0 {
		return
	}
	leading := l.leadingBacklogs()
	l.dormant = 0
	for _, e := range l.errands {
		e.rank = l.rankOf(e.backlog)
		e.leads = e.samplesAtOnce || leading[reading{e.group, e.topic}] == e.backlog
		if e.rank == dormant {
			l.dormant++
		}
	}
	follows := func(e *errand) int {
		if e.leads {
			return 0
		}
		return 1 + int(e.rank)
	}
	slices.SortStableFunc(l.errands, func(a, b *errand) int {
		return cmp.Or(cmp.Compare(follows(a), follows(b)), cmp.Compare(a.lag(), b.lag()))
	})
}

// step makes a pass, and reports whether it had anything to do.
func (l *look) step(ctx context.Context) bool {
	if ctx.Err() != nil {
		return false
	}
	l.order()
	pl, jobs := l.choose()
	if jobs == nil && !l.hasRecords && !l.Brief {
		l.hasRecords = true
		pl, jobs = l.choose()
	}
	isRead := map[*errand]bool{}
	for _, j := range jobs {
		isRead[j.errand] = true
	}
	searched := lists.Where(l.errands, func(e *errand) bool {
		isSettled := e.first >= 0 || e.Read >= e.log.end || e.isUnknown
		isEstimateEnough := e.estimate.isKnown && !e.leads
		if isSettled || isEstimateEnough {
			return false
		}
		isTiered := l.sparesTier(e.partition, e.Read)
		needsRank := l.pass == 0 && !l.hasRound && !isTiered // a batch can be too large to give the backlog a rank
		willBeRead := isRead[e] || e.isDeferred && (e.active || isTiered) && l.pass == 0
		return needsRank || !willBeRead
	})
	l.waves.Together(func() { l.read(pl, jobs) }, func() { l.searchFor(ctx, searched) })
	l.pass++
	return len(jobs)+len(searched) > 0
}

// begin makes the passes that show which groups are suspicious, and for how long they have been.
func (l *look) begin(ctx context.Context) {
	for l.step(ctx) {
		l.order()
		if !slices.ContainsFunc(l.errands, func(e *errand) bool { return e.leads && e.first < 0 && e.Read < e.log.end }) {
			return
		}
	}
}

// finish makes the other passes.
func (l *look) finish(ctx context.Context) {
	for l.step(ctx) {
		continue
	}
	for _, e := range l.errands {
		e.counted = e.Method == traffic.Fetched
	}
}

// unsampled returns the sorted groups whose leading backlog has no sample for lack of bytes.
func (l *look) unsampled() []string {
	names := map[string]bool{}
	for _, e := range l.errands {
		missesSample := e.lacksBytes && e.Sample == nil
		// A missing sample only matters for the leading backlog of a group with members, and only if fetching is on.
		if e.leads && e.active && missesSample && l.FetchLimit > 0 {
			names[e.group] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// searchFor makes the next stage of some searches. Searches in the same partition share their results.
func (l *look) searchFor(ctx context.Context, all []*errand) {
	now := l.now().UnixMilli()
	times := map[partition][]int64{}
	for _, e := range all {
		ages := []time.Duration{longPause, flow.Dormant}
		e.search.staysNear = l.sparesTier(e.partition, e.Read)
		if e.active || e.named || e.search.staysNear {
			ages = ages[:1]
		}
		times[e.partition] = append(times[e.partition], e.search.times(e.Read, now, l.knowsPeaks(e.log.leader), ages...)...)
	}
	for p, asked := range times {
		slices.Sort(asked)
		times[p] = slices.Compact(asked)
	}
	found := l.lookUpOr(times, func(p partition, why obstacle) { l.skip(ctx, timeLag, why, p.topic) })
	for _, e := range all {
		if e.first >= 0 || e.search.stage == 0 { // a Fetch has got further
			continue
		}
		e.isUnknown = found[e.partition] == nil
		if e.isUnknown {
			e.search.stage--
			continue
		}
		for _, v := range found[e.partition] {
			e.search.narrow(e.Read, e.log.end, v)
		}
		exactness := precision
		if l.rankOf(e.backlog) == dormant {
			exactness = l.leastAge(e.backlog) / dormantShare
		}
		if e.search.isDone(exactness.Milliseconds()) {
			e.found(traffic.Searched, e.Read, e.search.low)
		}
	}
}
