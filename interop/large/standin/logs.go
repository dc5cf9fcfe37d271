package main

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/record"
)

// step returns the number of the last step that has begun.
func (c *cluster) step() int64 { return (time.Now().UnixMilli() - c.began) / stepMillis }

func (c *cluster) timeOf(step int64) int64 { return c.began + step*stepMillis }

// perStep returns the number of records that a partition gets in each step.
func (c *cluster) perStep(topic int, index int32) int64 {
	if topic == c.topics {
		return int64(len(c.groupsIn[index]) * partitions)
	}
	return batchRecords
}

func (c *cluster) end(topic int, index int32) int64 { return (c.step() + 1) * c.perStep(topic, index) }

func (c *cluster) listOffsets(q *kmsg.ListOffsetsRequest) kmsg.Response {
	r := &kmsg.ListOffsetsResponse{Version: q.Version}
	for _, asked := range q.Topics {
		t := kmsg.ListOffsetsResponseTopic{Topic: asked.Topic}
		topic, _ := c.number(asked.Topic)
		for _, in := range asked.Partitions {
			p := kmsg.ListOffsetsResponseTopicPartition{Partition: in.Partition}
			p.Offset, p.Timestamp = c.lookUp(topic, in.Partition, in.Timestamp)
			t.Partitions = append(t.Partitions, p)
		}
		r.Topics = append(r.Topics, t)
	}
	return r
}

// lookUp returns the first record of a partition from a time on, which can be a special one of ListOffsets.
func (c *cluster) lookUp(topic int, index int32, at int64) (offset, timestamp int64) {
	const latest, earliest, newest = -1, -2, -3
	step := max((at-c.began+stepMillis-1)/stepMillis, 0)
	switch at {
	case latest:
		return c.end(topic, index), -1
	case earliest:
		return 0, -1
	case newest:
		step = c.step()
	}
	if step > c.step() || c.perStep(topic, index) == 0 {
		return -1, -1
	}
	return step * c.perStep(topic, index), c.timeOf(step)
}

func (c *cluster) fetch(q *kmsg.FetchRequest) kmsg.Response {
	r, sent := &kmsg.FetchResponse{Version: q.Version}, 0
	for _, asked := range q.Topics {
		t := kmsg.FetchResponseTopic{Topic: asked.Topic}
		topic, _ := c.number(asked.Topic)
		for _, in := range asked.Partitions {
			p, end := kmsg.NewFetchResponseTopicPartition(), c.end(topic, in.Partition)
			p.Partition, p.HighWatermark, p.LastStableOffset, p.LogStartOffset = in.Partition, end, end, 0
			limit := max(min(int(q.MaxBytes)-sent, int(in.PartitionMaxBytes)), 0)
			p.RecordBatches = c.read(topic, in.Partition, in.FetchOffset, limit, sent == 0)
			sent += len(p.RecordBatches)
			t.Partitions = append(t.Partitions, p)
		}
		r.Topics = append(r.Topics, t)
	}
	if sent == 0 && q.MinBytes > 0 {
		time.Sleep(time.Duration(q.MaxWaitMillis) * time.Millisecond)
	}
	return r
}

// read returns the batches from an offset on. Kafka cuts the last one at the limit, unless it is the first of its response.
func (c *cluster) read(topic int, index int32, offset int64, limit int, isFirst bool) []byte {
	data := []byte{}
	for end := c.end(topic, index); offset < end && len(data) < limit; {
		var batch []byte
		batch, offset = c.batchAt(topic, index, offset)
		if isFirst && len(data) == 0 {
			limit = max(limit, len(batch))
		}
		data = append(data, batch...)
	}
	return data[:min(len(data), limit)]
}

// batchAt returns the batch with an offset, and the offset after it.
func (c *cluster) batchAt(topic int, index int32, offset int64) (batch []byte, next int64) {
	step := offset / c.perStep(topic, index)
	var records []kmsg.Record
	if topic == c.topics {
		records = c.commits(c.groupsIn[index][offset%c.perStep(topic, index)/partitions], step)
	} else {
		records = c.orders(topic, index, step)
	}
	count := int64(len(records))
	first := offset - offset%count
	return encode(records, first, c.timeOf(step)), first + count
}

func (c *cluster) commits(group int, step int64) []kmsg.Record {
	all := make([]kmsg.Record, partitions)
	key := kmsg.OffsetCommitKey{Version: 1, Group: groupName(group), Topic: c.topicName(group)}
	value := kmsg.OffsetCommitValue{Version: 3, Offset: c.committed(group, step), LeaderEpoch: -1, CommitTimestamp: c.timeOf(step)}
	for i := range all {
		key.Partition = int32(i)
		all[i].Key, all[i].Value = key.AppendTo(nil), value.AppendTo(nil)
	}
	return all
}

func (c *cluster) orders(topic int, index int32, step int64) []kmsg.Record {
	all := make([]kmsg.Record, batchRecords)
	for i := range all {
		all[i].Key = fmt.Appendf(nil, "order-%d-%d-%d", topic, index, step*batchRecords+int64(i))
		all[i].Value = fmt.Appendf(nil, `{"id":"%s","status":"NEW","total":12.5}`, all[i].Key)
	}
	if topic < c.stuck && step == pillStep {
		all[0].Value = []byte("oops")
	}
	return all
}

func encode(records []kmsg.Record, first, timestamp int64) []byte {
	count := int32(len(records))
	b := kmsg.RecordBatch{
		FirstOffset: first, Magic: 2, LastOffsetDelta: count - 1, NumRecords: count, FirstTimestamp: timestamp, MaxTimestamp: timestamp,
		ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
	}
	for i, r := range records {
		r.OffsetDelta = int32(i)
		r.Length = int32(len(r.AppendTo(nil)) - 1) // without the length itself
		b.Records = r.AppendTo(b.Records)
	}
	data := b.AppendTo(nil)
	binary.BigEndian.PutUint32(data[record.LengthAt:], uint32(len(data)-record.LogOverhead))
	binary.BigEndian.PutUint32(data[record.CRCAt:], record.Checksum(data))
	return data
}
