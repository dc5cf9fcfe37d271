package oldtown

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// What all members have in common. Their sessions outlast the start of the town on a busy machine.
const (
	protocolType  = "consumer"
	assignor      = "range"
	sessionMillis = 300_000
)

// group is a classic consumer group with at most one member, which reads all partitions of one topic.
type group struct {
	name      string
	topic     *topic
	interval  time.Duration // between commits
	abandoned moment        // or 0
	isPresent func(at moment) bool
	// reached returns up to when the group has processed the records of a partition.
	reached func(partition int32, at moment) moment

	// The past leaves these for the present to continue with.
	generation int32
	memberID   string // empty without a member
}

// position returns the offset that the group commits at a moment.
func (g *group) position(partition int32, at moment) int64 {
	return g.topic.end(partition, g.reached(partition, at))
}

// poison puts a poison pill into partition 0, at which the group is stuck for some time.
func (g *group) poison(from moment, length time.Duration) {
	g.topic.pill = g.topic.end(0, from)
	g.reached = func(partition int32, at moment) moment {
		if partition == 0 && at < from+length {
			return min(at-delay, from)
		}
		return at - delay
	}
}

func (g *group) stop(from moment, length time.Duration) {
	g.isPresent = func(at moment) bool { return at < from || at > from+length }
}

func (g *group) halveSpeed(from moment) {
	g.reached = func(_ int32, at moment) moment { return at - delay - max(at-from, 0)/2 }
}

// runHalfHourly makes the group a job, of which one run begins at a moment.
func (g *group) runHalfHourly(run moment) {
	const period, length = 30 * time.Minute, 30 * time.Second
	g.isPresent = func(at moment) bool { return ((at-run)%period+period)%period < length }
}

func (g *group) clientID() string { return g.name + "-1" }

func (g *group) subscription() []byte {
	return (&kmsg.ConsumerMemberMetadata{Topics: []string{g.topic.name}}).AppendTo(nil)
}

func (g *group) assignment() []byte {
	all := kmsg.ConsumerMemberAssignmentTopic{Topic: g.topic.name}
	for p := range g.topic.partitions {
		all.Partitions = append(all.Partitions, p)
	}
	return (&kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{all}}).AppendTo(nil)
}
