package drills_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/internal/base/pace"
)

var mistakeFlag = flag.String("mistake", "", "the `name` of the mistake that TestSloppy makes in the topic of that name, or none")

// The mistakes of a sloppy client.
const (
	noMistake        = "none"
	reusesSequence   = "reuses-sequence"
	ignoresError     = "ignores-error"
	keepsLeader      = "keeps-leader"
	keepsCoordinator = "keeps-coordinator"
	ignoresThrottle  = "ignores-throttle"
	ignoresVersions  = "ignores-versions"
	stepsOverCut     = "steps-over-cut"
	deliversEarlier  = "delivers-earlier"
	deliversAborted  = "delivers-aborted"
	deliversMarkers  = "delivers-markers"
	staysAtMarker    = "stays-at-marker"
	givesUp          = "gives-up"
	retriesAtOnce    = "retries-at-once"
)

// sloppy is a small client for partition 0 on a single broker, with one mistake. It has one connection.
type sloppy struct {
	ctx           context.Context
	addr, mistake string
	role          string // its client id
	conn          net.Conn
	offers        map[int16]int16
}

// TestSloppy writes, reads, copies and commits until it is stopped, if a mistake is given.
func TestSloppy(t *testing.T) {
	if *mistakeFlag == "" {
		t.Skip("only runs as the program of a drill")
	}
	ctx, stop := signal.NotifyContext(t.Context(), syscall.SIGTERM)
	defer stop()
	writer := sloppy{ctx: ctx, addr: os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), mistake: *mistakeFlag, role: "writer"}
	reader := writer
	reader.role = "reader"
	var wg sync.WaitGroup
	wg.Go(func() { writer.writeNumbers(*mistakeFlag) })
	reader.readAndCommit(*mistakeFlag)
	wg.Wait()
}

// exchange sends a request in its version, and returns the response.
func (c *sloppy) exchange(request kmsg.Request) (kmsg.Response, error) {
	if _, err := c.conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID(c.role)).AppendRequest(nil, request, 1)); err != nil {
		return nil, err
	}
	var size int32
	if err := binary.Read(c.conn, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(c.conn, frame); err != nil {
		return nil, err
	}
	response, header := request.ResponseKind(), 4
	if response.IsFlexible() {
		header++
	}
	return response, response.ReadFrom(frame[header:])
}

func (c *sloppy) connect() (err error) {
	c.conn, err = net.Dial("tcp", c.addr)
	if err != nil {
		return err
	}
	response, err := c.exchange(kmsg.NewPtrApiVersionsRequest())
	if err != nil {
		return err
	}
	c.offers = map[int16]int16{}
	for _, api := range response.(*kmsg.ApiVersionsResponse).ApiKeys {
		c.offers[api.ApiKey] = api.MaxVersion
	}
	return nil
}

// try sends a request in a version up to the newest one, and waits for its throttle time.
func (c *sloppy) try(request kmsg.Request, newest int16) (kmsg.Response, error) {
	if c.conn == nil {
		if err := c.connect(); err != nil {
			return nil, err
		}
	}
	if c.mistake != ignoresVersions {
		newest = min(newest, c.offers[request.Key()])
	}
	request.SetVersion(newest)
	response, err := c.exchange(request)
	if throttled, ok := response.(kmsg.ThrottleResponse); ok && c.mistake != ignoresThrottle {
		ms, _ := throttled.Throttle()
		pace.Wait(c.ctx, time.Duration(ms)*time.Millisecond)
	}
	return response, err
}

// call repeats a request until it has a response. It returns nil if the client is stopped before that.
func (c *sloppy) call(request kmsg.Request, newest int16) kmsg.Response {
	for {
		response, err := c.try(request, newest)
		if err == nil {
			return response
		}
		if c.conn != nil {
			c.conn.Close()
		}
		c.conn = nil
		if !c.pause() {
			return nil
		}
	}
}

// pause waits a little, and reports whether the client goes on.
func (c *sloppy) pause() bool {
	pace.Wait(c.ctx, 150*time.Millisecond)
	return c.ctx.Err() == nil
}

// backOff is the pause before a retry.
func (c *sloppy) backOff() bool {
	if c.mistake != retriesAtOnce {
		return c.pause()
	}
	pace.Wait(c.ctx, 5*time.Millisecond)
	return c.ctx.Err() == nil
}

func (c *sloppy) findLeader(topic string) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics, request.AllowAutoTopicCreation = []kmsg.MetadataRequestTopic{{Topic: &topic}}, true
	c.call(request, 4)
}

// afterError looks for the new leader of a topic.
func (c *sloppy) afterError(topic string) {
	if c.mistake != keepsLeader {
		c.findLeader(topic)
	}
}

func (c *sloppy) writeNumbers(topic string) {
	c.findLeader(topic)
	id, _ := c.call(kmsg.NewPtrInitProducerIDRequest(), 1).(*kmsg.InitProducerIDResponse)
	for n, sequence := 1, int32(0); id != nil && c.pause(); n++ {
		batch := kmsg.RecordBatch{ProducerID: id.ProducerID, ProducerEpoch: id.ProducerEpoch, FirstSequence: sequence}
		value := fmt.Appendf(nil, "order %d of process %d", n, os.Getpid())
		isStored := c.write(topic, batch, []kmsg.Record{{Value: value}})
		if isStored && (c.mistake != reusesSequence || n%5 != 0) {
			sequence++
		}
	}
}

// write sends records with the producer fields of a batch, and reports whether they are acknowledged.
func (c *sloppy) write(topic string, batch kmsg.RecordBatch, records []kmsg.Record) bool {
	request := kmsg.NewPtrProduceRequest()
	request.Acks, request.TimeoutMillis = -1, 10_000
	request.Topics = []kmsg.ProduceRequestTopic{
		{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: encodeBatch(batch, records)}}},
	}
	for {
		response, _ := c.call(request, 9).(*kmsg.ProduceResponse)
		if response != nil && response.Topics[0].Partitions[0].ErrorCode == 0 {
			return true
		}
		c.afterError(topic)
		isFatal := c.mistake == givesUp && response != nil && response.Topics[0].Partitions[0].ErrorCode == kerr.NotEnoughReplicas.Code
		if c.mistake == ignoresError || isFatal || !c.backOff() {
			return false
		}
	}
}

// The positions in a batch.
const (
	lengthEnd     = 12
	crcEnd        = 21
	lastDeltaAt   = 23
	batchHeaderTo = 61
)

func encodeBatch(batch kmsg.RecordBatch, records []kmsg.Record) []byte {
	for i, r := range records {
		r.OffsetDelta, r.TimestampDelta, r.TimestampDelta64, r.Length = int32(i), 0, 0, 0
		fields := r.AppendTo(nil)[1:]
		batch.Records = append(binary.AppendVarint(batch.Records, int64(len(fields))), fields...)
	}
	batch.Magic, batch.NumRecords, batch.LastOffsetDelta = 2, int32(len(records)), int32(len(records)-1)
	batch.FirstTimestamp = time.Now().UnixMilli()
	batch.MaxTimestamp = batch.FirstTimestamp
	batch.Length = int32(batchHeaderTo - lengthEnd + len(batch.Records))
	batch.CRC = int32(crc32.Checksum(batch.AppendTo(nil)[crcEnd:], crc32.MakeTable(crc32.Castagnoli)))
	return batch.AppendTo(nil)
}

func (c *sloppy) readAndCommit(topic string) {
	c.findLeader(topic)
	c.findCoordinator(topic)
	c.findLeader("copy-" + topic)
	id, _ := c.call(kmsg.NewPtrInitProducerIDRequest(), 1).(*kmsg.InitProducerIDResponse)
	for offset, sequence := int64(0), int32(0); id != nil && c.pause(); {
		var records []kmsg.Record
		records, offset, _ = c.fetch(topic, offset)
		batch := kmsg.RecordBatch{ProducerID: id.ProducerID, ProducerEpoch: id.ProducerEpoch, FirstSequence: sequence}
		if records != nil && c.write("copy-"+topic, batch, records) {
			sequence += int32(len(records))
		}
		request := kmsg.NewPtrOffsetCommitRequest()
		request.Group = topic
		request.Topics = []kmsg.OffsetCommitRequestTopic{
			{Topic: topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset}}},
		}
		response, _ := c.call(request, 5).(*kmsg.OffsetCommitResponse)
		hasMoved := response != nil && response.Topics[0].Partitions[0].ErrorCode == kerr.NotCoordinator.Code
		if hasMoved && c.mistake != keepsCoordinator {
			c.findCoordinator(topic)
		}
	}
}

func (c *sloppy) findCoordinator(group string) {
	c.call(&kmsg.FindCoordinatorRequest{CoordinatorKey: group}, 2)
}

// fetch returns the committed records at an offset, the next offset, and the end of the log.
func (c *sloppy) fetch(topic string, offset int64) (records []kmsg.Record, next, end int64) {
	asked := kmsg.NewFetchRequestTopicPartition()
	asked.FetchOffset, asked.PartitionMaxBytes = offset, 1<<20
	request := kmsg.NewPtrFetchRequest()
	request.MaxWaitMillis, request.MinBytes, request.IsolationLevel = 200, 1, 1
	request.Topics = []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{asked}}}
	response, _ := c.call(request, 12).(*kmsg.FetchResponse)
	if response == nil || response.Topics[0].Partitions[0].ErrorCode != 0 {
		c.afterError(topic)
		return nil, offset, offset
	}
	p := &response.Topics[0].Partitions[0]
	records, next = c.deliver(p, offset)
	if records == nil && c.mistake == staysAtMarker {
		next = offset
	}
	return records, next, p.LastStableOffset
}

// deliver returns the records in the uncompressed batches of a partition, and the next offset.
func (c *sloppy) deliver(p *kmsg.FetchResponseTopicPartition, offset int64) (records []kmsg.Record, next int64) {
	const transactional, control = 0x10, 0x20
	next, data := offset, p.RecordBatches
	for len(data) >= batchHeaderTo {
		var batch kmsg.RecordBatch
		if batch.ReadFrom(data) != nil {
			if c.mistake == stepsOverCut {
				next = int64(binary.BigEndian.Uint64(data)) + int64(binary.BigEndian.Uint32(data[lastDeltaAt:])) + 1
			}
			break
		}
		next, data = batch.FirstOffset+int64(batch.LastOffsetDelta)+1, data[lengthEnd+batch.Length:]
		isOwn := func(a kmsg.FetchResponseTopicPartitionAbortedTransaction) bool {
			return a.ProducerID == batch.ProducerID && a.FirstOffset <= batch.FirstOffset
		}
		isMarker := batch.Attributes&control != 0
		isAborted := !isMarker && batch.Attributes&transactional != 0 && slices.ContainsFunc(p.AbortedTransactions, isOwn)
		if isMarker {
			p.AbortedTransactions = slices.DeleteFunc(p.AbortedTransactions, isOwn)
		}
		if (!isMarker || c.mistake == deliversMarkers) && (!isAborted || c.mistake == deliversAborted) {
			records = append(records, c.recordsFrom(&batch, offset)...)
		}
	}
	return records, next
}

// recordsFrom returns the records of a batch from an offset on.
func (c *sloppy) recordsFrom(batch *kmsg.RecordBatch, offset int64) (all []kmsg.Record) {
	for rest := bytes.NewBuffer(batch.Records); rest.Len() > 0; {
		size, n := binary.Varint(rest.Bytes())
		var r kmsg.Record
		err := r.ReadFrom(rest.Next(n + int(size)))
		if err == nil && (batch.FirstOffset+int64(r.OffsetDelta) >= offset || c.mistake == deliversEarlier) {
			all = append(all, r)
		}
	}
	return all
}

// copyTopic writes the records of a topic to copy-TOPIC.
func (c *sloppy) copyTopic(topic string) {
	const earliest = -2
	asked := kmsg.NewListOffsetsRequestTopicPartition()
	asked.Timestamp = earliest
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{asked}}}
	offset := c.call(request, 1).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset
	var all []kmsg.Record
	for end := offset + 1; offset < end; {
		var records []kmsg.Record
		records, offset, end = c.fetch(topic, offset)
		all = append(all, records...)
	}
	c.findLeader("copy-" + topic)
	c.write("copy-"+topic, kmsg.RecordBatch{ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1}, all)
}
