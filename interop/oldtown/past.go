package oldtown

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/protocol/partitioner"
)

// compactedOffsets is the gap that compaction has left before the last records of a group.
const compactedOffsets = 500_000

// writePast writes the segments of all partitions, up to the present.
func (t *Town) writePast() error {
	for _, topic := range t.topics {
		for p := range topic.partitions {
			if _, err := writeSegment(t.dir(topic, p), 0, func(s *segment) { t.writeRecords(s, topic, p) }); err != nil {
				return err
			}
		}
	}
	coordinated := make([][]*group, t.commits.partitions)
	for _, g := range t.groups {
		p := partitioner.OfGroup(g.name, len(coordinated))
		coordinated[p] = append(coordinated[p], g)
	}
	for p, groups := range coordinated {
		dir := t.dir(t.commits, int32(p))
		next, err := writeSegment(dir, 0, func(s *segment) { t.writeCompacted(s, groups) })
		if err == nil {
			_, err = writeSegment(dir, next, func(s *segment) { t.writeSinceDawn(s, groups) })
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *Town) dir(topic *topic, partition int32) string {
	return filepath.Join(t.leader(topic, partition).DataDir, fmt.Sprint(topic.name, "-", partition))
}

func (t *Town) writeRecords(s *segment, topic *topic, partition int32) {
	for end := topic.end(partition, 0); s.next < end; {
		for offset := s.next; offset < s.next+topic.batchRecords; offset++ {
			s.add(t.content.key(topic, partition, offset), t.content.value(topic, partition, offset))
		}
		s.endBatch(t.present.Add(topic.written(partition, s.next)))
	}
}

// writeCompacted writes what compaction has left of the time before dawn: the last record of each key.
func (t *Town) writeCompacted(s *segment, groups []*group) {
	const beforeDawn = dawn - time.Hour
	last := func(g *group) moment { return cmp.Or(g.abandoned, beforeDawn) }
	for _, g := range slices.SortedStableFunc(slices.Values(groups), func(a, b *group) int { return cmp.Compare(last(a), last(b)) }) {
		s.next += compactedOffsets
		if g.abandoned != 0 {
			t.writeCommit(s, g, g.abandoned)
			t.writeGeneration(s, g, g.abandoned+delay, false)
		} else {
			t.writeGeneration(s, g, beforeDawn, g.isPresent(dawn))
		}
	}
}

// writeSinceDawn writes every commit, join and leave of the groups that are not abandoned.
func (t *Town) writeSinceDawn(s *segment, groups []*group) {
	type turn struct {
		at    moment
		group *group
	}
	var turns []turn
	for i, g := range groups {
		if g.abandoned != 0 {
			continue
		}
		phase := time.Duration(i) * 137 * time.Millisecond // so that groups do not commit at the same time
		for at := dawn + phase; at < 0; at += g.interval {
			turns = append(turns, turn{at, g})
		}
	}
	slices.SortFunc(turns, func(a, b turn) int { return cmp.Compare(a.at, b.at) })
	for _, turn := range turns {
		g := turn.group
		if isPresent := g.isPresent(turn.at); isPresent != (g.memberID != "") {
			t.writeGeneration(s, g, turn.at, isPresent)
		} else if isPresent {
			t.writeCommit(s, g, turn.at)
		}
	}
}

func (t *Town) writeCommit(s *segment, g *group, at moment) {
	when := t.present.Add(at)
	for p := range g.topic.partitions {
		key := kmsg.OffsetCommitKey{Version: 1, Group: g.name, Topic: g.topic.name, Partition: p}
		value := kmsg.OffsetCommitValue{Version: 3, Offset: g.position(p, at), LeaderEpoch: -1, CommitTimestamp: when.UnixMilli()}
		s.add(key.AppendTo(nil), value.AppendTo(nil))
	}
	s.endBatch(when)
}

// writeGeneration begins the next generation of a group, with a new member or without any.
func (t *Town) writeGeneration(s *segment, g *group, at moment, hasMember bool) {
	when := t.present.Add(at)
	g.generation, g.memberID = g.generation+1, ""
	value := kmsg.GroupMetadataValue{Version: 3, ProtocolType: protocolType, Generation: g.generation, CurrentStateTimestamp: when.UnixMilli()}
	if hasMember {
		g.memberID = fmt.Sprintf("%s-%08x-0000-4000-8000-000000000000", g.clientID(), g.generation)
		value.Protocol, value.Leader = new(assignor), &g.memberID
		value.Members = []kmsg.GroupMetadataValueMember{{
			MemberID: g.memberID, ClientID: g.clientID(), ClientHost: "/127.0.0.1",
			RebalanceTimeoutMillis: sessionMillis, SessionTimeoutMillis: sessionMillis,
			Subscription: g.subscription(), Assignment: g.assignment(),
		}}
	}
	s.add((&kmsg.GroupMetadataKey{Version: 2, Group: g.name}).AppendTo(nil), value.AppendTo(nil))
	s.endBatch(when)
}
