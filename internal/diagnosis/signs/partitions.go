package signs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
	"github.com/kscope/kscope/internal/traffic"
)

// WaveLength is the time in which the partitions of a broker move for the same reason.
const WaveLength = 10 * time.Second

// Partitions returns the partitions for which a condition holds, in their order. There are none if
// the traffic has several clusters.
func Partitions(q *check.Pass, holds func(*model.Partition) bool) []*model.Partition {
	return lists.Where(coveredPartitions.Of(q), holds)
}

var coveredPartitions = check.NewSign(func(q *check.Pass) []*model.Partition {
	if HasSeveralClusters(q) {
		return nil
	}
	return lists.Without(partitionsInOrder.In(q.Cluster), func(p *model.Partition) bool { return !q.Covers(p.Topic) })
})

var partitionsInOrder = model.NewIndex(func(c *model.Cluster) []*model.Partition {
	return sortedByPlace(c.Partitions(), func(p *model.Partition) model.Place { return p.Place })
})

// Troubled is like Partitions for a condition that needs something in a model.Trouble. Its time does not grow with the healthy partitions.
func Troubled(q *check.Pass, holds func(*model.Partition) bool) []*model.Partition {
	return lists.Where(troubledPartitions.Of(q), holds)
}

var troubledPartitions = check.NewSign(func(q *check.Pass) []*model.Partition { return Partitions(q, q.HasTrouble) })

// sortedByPlace returns a sorted copy of a list. It sorts the topics first, which are few, because their names are slow to compare.
func sortedByPlace[T any](all []T, placeOf func(T) model.Place) []T {
	topics := lists.GroupBy(all, func(v T) string { return placeOf(v).Topic })
	slices.SortFunc(topics, func(a, b []T) int { return placeOf(a[0]).Compare(placeOf(b[0])) })
	for _, same := range topics {
		slices.SortStableFunc(same, func(a, b T) int { return cmp.Compare(placeOf(a).Index, placeOf(b).Index) })
	}
	return slices.Concat(topics...)
}

// PartitionsWith is like Partitions for the topics that have some traits.
func PartitionsWith(q *check.Pass, traits model.Trait, holds func(*model.Partition) bool) []*model.Partition {
	return Partitions(q, func(p *model.Partition) bool { return holds(p) && q.TraitsIn(p).Has(traits) })
}

// BrokersNamed returns "broker 2" or "brokers 1 and 3".
func BrokersNamed(all []int32) string {
	return words.Named("broker", lists.Map(lists.Distinct(all), func(id int32) string { return strconv.Itoa(int(id)) }))
}

// Moves returns the changes of leaders from the same broker at about the same time together.
func Moves(c *model.Cluster) [][]model.LeaderChange {
	type wave struct {
		from  int32
		began time.Time
	}
	began := map[int32]time.Time{}
	direct := lists.Where(c.LeaderChanges, func(x model.LeaderChange) bool {
		return x.To != model.NoLeader && x.From != model.NoLeader
	})
	return lists.GroupBy(direct, func(x model.LeaderChange) wave {
		if x.At.Sub(began[x.From]) > WaveLength {
			began[x.From] = x.At
		}
		return wave{x.From, began[x.From]}
	})
}

// MovedPlaces returns the different partitions of some changes.
func MovedPlaces(same []model.LeaderChange) []model.Place {
	all := lists.Map(same, func(x model.LeaderChange) model.Place { return x.Place })
	slices.SortStableFunc(all, model.Place.Compare)
	return slices.Compact(all)
}

// MoveText describes changes of leaders that belong together.
func MoveText(same []model.LeaderChange) string {
	to := lists.Map(same, func(x model.LeaderChange) int32 { return x.To })
	return fmt.Sprintf("the leader of %s moved from broker %d to %s",
		words.FewPlaces(MovedPlaces(same)), same[0].From, BrokersNamed(to))
}

// StorageErrors has the failures with KAFKA_STORAGE_ERROR.
var StorageErrors = check.NewSign(func(q *check.Pass) []*model.Failure {
	return lists.Where(q.Failures(), func(x *model.Failure) bool { return x.Error == "KAFKA_STORAGE_ERROR" })
})

// SeesLeader reports whether the traffic has responses of the leader of a partition.
func SeesLeader(q *check.Pass, place model.Place) bool {
	p := q.Partition(place)
	if p == nil || !p.Leader.Known() {
		return false
	}
	leader := q.Node(p.Leader.V)
	return leader != nil && slices.ContainsFunc(Responding.Of(q), func(e *model.Endpoint) bool {
		return q.NodeAt(e) == leader
	})
}

const (
	UnevenRecords               = 200 // in a topic, before its partitions are compared
	UnevenShare   check.Percent = 85  // of them in one partition
)

// SeesAllTopics reports whether a topic that Metadata lacks does not exist.
func SeesAllTopics(q *check.Pass) bool {
	return !slices.ContainsFunc(q.Summary.Gaps, func(g traffic.Gap) bool { return g.Check == "hidden-topics" })
}
