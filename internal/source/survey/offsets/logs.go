package offsets

import (
	"context"
	"hash/crc32"
	"maps"
	"math"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/node/fetch"
	"github.com/kscope/kscope/internal/node/lookup"
	"github.com/kscope/kscope/internal/source/survey/brokers"
	"github.com/kscope/kscope/internal/source/survey/inventory"
)

// MostTurns is the number of polls after which each start and each last stable offset is renewed at the latest.
const MostTurns = 20

// Log has the offsets of a partition.
type Log struct {
	Start, Stable, End int64
	Epoch              int32 // of the leader that has returned End, or -1

	isWatched bool  // the start and the last stable offset can matter
	lowest    int64 // the lowest offset of a group, or noReader
}

const noReader = math.MaxInt64

// Starts has the first offsets of the logs.
type Starts struct {
	places.Map[int64]
	due turn
}

// turn has the topics of which a poll asks for all offsets.
type turn map[string]bool

// turnOf returns the topics whose turn it is, and those that the last poll lacks.
func (s *Stage) turnOf(scope inventory.Scope) turn {
	topics := s.topicsOf(scope)
	partitions := lists.Total(topics, func(name string) int { return len(scope.Leaders[name]) })
	turns := uint32(min(max((partitions+Spare-1)/Spare, 1), MostTurns))
	due := turn{}
	for _, name := range topics {
		id, isKnown := s.topicIDs[name]
		due[name] = !isKnown || id != scope.TopicIDs[name] || crc32.ChecksumIEEE([]byte(name))%turns == s.polls%turns
	}
	return due
}

// topicsOf returns the sorted topics whose logs the polls follow.
func (s *Stage) topicsOf(scope inventory.Scope) []string {
	all := slices.Sorted(maps.Keys(scope.Leaders))
	return slices.DeleteFunc(all, func(name string) bool { return !scope.IsExamined(name) && !s.Follows(name) })
}

// eachLeader runs a task for each leader of followed partitions. The partitions are sorted.
func (s *Stage) eachLeader(scope inventory.Scope, do func(*brokers.Broker, []places.Place)) {
	topics := s.topicsOf(scope)
	counts := map[int32]int{}
	for _, topic := range topics {
		for _, l := range scope.Leaders[topic] {
			counts[l.ID]++
		}
	}
	led := map[int32][]places.Place{}
	for id, n := range counts {
		led[id] = make([]places.Place, 0, n)
	}
	for _, topic := range topics {
		for _, l := range scope.Leaders[topic] {
			led[l.ID] = append(led[l.ID], places.Of(topic, l.Index))
		}
	}
	s.pool.Each(func(n *brokers.Broker) {
		if list := led[n.ID]; len(list) > 0 {
			do(n, list)
		}
	})
}

// AskStarts returns the first offsets. Where they cannot matter, they can be those of an earlier poll.
func (s *Stage) AskStarts(ctx context.Context, scope inventory.Scope) Starts {
	s.polls++
	starts := Starts{roomFor[int64](scope), s.turnOf(scope)}
	s.eachLeader(scope, func(n *brokers.Broker, led []places.Place) {
		var asked []places.Place
		for _, p := range led {
			last := s.last.Find(p)
			if last == nil || last.isWatched || starts.due[p.Topic] {
				asked = append(asked, p)
			} else {
				starts.Set(p, last.Start)
			}
		}
		for i, start := range s.logs.ListOffsets(ctx, n, asked, lookup.Earliest, fetch.Uncommitted) {
			if start >= 0 {
				starts.Set(asked[i], start)
			}
		}
	})
	return starts
}

// roomFor returns an empty map with room for the partitions of the examined topics.
func roomFor[V any](scope inventory.Scope) places.Map[V] {
	all := make(places.Map[V], len(scope.Leaders))
	for topic, list := range scope.Leaders {
		if scope.IsExamined(topic) {
			all.Reserve(topic, len(list))
		}
	}
	return all
}

// interest is what the groups of a poll show about a partition.
type interest struct {
	lowest   int64
	isBehind bool
}

// interests returns the partitions that have readers.
func (s *Stage) interests(p *Present) places.Map[interest] {
	all := roomFor[interest](p.Scope)
	note := func(at Position, isNamed bool) {
		x, hasReader := all.Get(at.Place)
		if !hasReader || at.Offset < x.lowest {
			x.lowest = at.Offset
		}
		x.isBehind = x.isBehind || isNamed || at.Offset != s.last.At(at.Place).End && s.HasWaited(at)
		all.Set(at.Place, x)
	}
	named := p.NamedGroups()
	for _, g := range p.Polled {
		isNamed := slices.Contains(named, g.Name)
		for _, at := range g.Positions {
			note(at, isNamed)
		}
		for _, at := range p.Uncommitted(g) {
			note(Position{at.Place, s.last.At(at.Place).Start}, isNamed)
		}
	}
	for _, q := range p.SharePartitions {
		note(Position{q.Offset.Place, q.Offset.Value}, slices.Contains(named, q.Group))
	}
	return all
}

// expect returns a log without its offsets, which shows whether they can matter.
func (s *Stage) expect(p *Present, at places.Place, interests places.Map[interest]) Log {
	last, isKnown := s.last.Get(at)
	x, hasReader := interests.Get(at)
	log := Log{lowest: noReader, isWatched: last.Stable < last.End}
	if hasReader && isKnown {
		hasStayed := p.Watch && x.lowest == last.lowest && x.lowest < last.End
		log.isWatched = log.isWatched || x.isBehind || hasStayed
	}
	if hasReader {
		log.lowest = x.lowest
	}
	return log
}

// askEnds gives the present its logs. Where the last stable offset cannot matter, it can be taken to be the end.
func (s *Stage) askEnds(ctx context.Context, p *Present, starts Starts) {
	p.Logs = roomFor[Log](p.Scope)
	interests := s.interests(p)
	s.eachLeader(p.Scope, func(n *brokers.Broker, led []places.Place) {
		logs := lists.Map(led, func(at places.Place) Log { return s.expect(p, at, interests) })
		var asked []places.Place
		for i, at := range led {
			isDue := logs[i].isWatched || starts.due[at.Topic] || s.last.Find(at) == nil
			if isDue && n.Version("ListOffsets") >= lookup.IsolationSince { // older brokers have no transactions
				asked = append(asked, at)
			}
		}
		// In this order, a record that arrives between both requests does not look like a transaction.
		var ends []lookup.Result
		var stables []int64
		s.pool.Together(
			func() { ends = s.logs.ListWithEpochs(ctx, n, led, lookup.Latest, fetch.Uncommitted) },
			func() { stables = s.logs.ListOffsets(ctx, n, asked, lookup.Latest, fetch.Committed) },
		)
		for i, at := range led {
			logs[i].Stable, logs[i].End, logs[i].Epoch = ends[i].Offset, ends[i].Offset, ends[i].Epoch
			if len(asked) > 0 && asked[0] == at {
				logs[i].Stable = stables[0]
				asked, stables = asked[1:], stables[1:]
			}
			s.addLog(p, at, logs[i], starts)
		}
	})
	s.last, s.topicIDs = p.Logs, p.TopicIDs
}

// addLog adds a log to the present, if all its offsets are known.
func (s *Stage) addLog(p *Present, at places.Place, log Log, starts Starts) {
	start, hasStart := starts.Get(at)
	if !hasStart || log.Stable < 0 || log.End < 0 {
		return
	}
	last := s.last.At(at)
	log.End = max(log.End, log.Stable)
	log.Start = min(start, log.End) // the start of an earlier poll can be that of a log which was replaced
	isOpen := log.Stable < log.End
	log.isWatched = log.isWatched || isOpen || log.End < last.End
	if isOpen && last.Stable == log.Stable && last.Stable < last.End {
		p.held = append(p.held, at)
	}
	p.Logs.Set(at, log)
}
