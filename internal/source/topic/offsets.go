package topic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/tape"
)

// Special timestamps of ListOffsets. Source: ListOffsetsRequest.java.
const (
	latest   = -1
	earliest = -2
	newest   = -3 // the record with the highest timestamp; from version 7 on
)

// Levels of isolation.
const (
	uncommitted = 0
	committed   = 1
)

// lookup is a ListOffsets request for the first record at or after a timestamp. If there is none, the response has -1 as offset
// and timestamp.
type lookup struct {
	at        int64
	isolation int
	found     func(p *partition, entry tape.Value)
}

func offsetIn(entry tape.Value) int64 { return entry.Get("Offset").Int() }

// listOffsets sends some lookups for each partition in one round trip. Brokers handle them in their order.
func (c *Cluster) listOffsets(ctx context.Context, all []*partition, lookups ...lookup) error {
	return c.work(ctx, c.offsetsJob(lookups), all)
}

func (c *Cluster) offsetsJob(lookups []lookup) job {
	requests := func(_ *broker, some []*partition) []readonly.Request {
		keys := []string{"partitionIndex", "currentLeaderEpoch", "timestamp"}
		some = inTopics(some)
		return lists.Map(lookups, func(l lookup) readonly.Request {
			topics := body.NewPartitions(keys, len(some))
			for _, p := range some {
				topics.Add(p.topic.name, "", int64(p.index), p.epoch, l.at)
			}
			fields := object{"replicaId": -1, "isolationLevel": l.isolation, "topics": topics, "timeoutMs": c.Config.Timeout.Milliseconds()}
			return readonly.Request{API: "ListOffsets", Versions: from(1), Fields: fields}
		})
	}
	read := func(_ *broker, asked []*partition, responses []readonly.Response) (again []*partition) {
		entries := lists.Map(responses, c.offsetEntries)
		for _, p := range asked {
			if slices.ContainsFunc(entries, func(some map[*partition]tape.Value) bool { return c.refused(p, c.errorOf(some[p])) }) {
				again = append(again, p)
				continue
			}
			p.retry = reach.Backoff{}
			for i, l := range lookups {
				l.found(p, entries[i][p])
			}
		}
		return again
	}
	return job{requests: requests, read: read, late: c.overdue}
}

// overdue handles partitions whose offsets are late, and reports whether they are left out.
func (c *Cluster) overdue(some []*partition) bool {
	for _, p := range some {
		if c.IsHasty {
			p.err = cmp.Or(p.err, errors.New(p.silence()))
		}
	}
	return c.IsHasty
}

// silence says why the offsets of a partition are late.
func (p *partition) silence() string {
	if p.leader < 0 {
		return "it has no leader"
	}
	return fmt.Sprintf("broker %d has not returned offsets", p.leader)
}

func (c *Cluster) offsetEntries(r readonly.Response) map[*partition]tape.Value {
	entries := map[*partition]tape.Value{}
	for t := range r.Body.Get("Topics").Elements() {
		if known := c.topics[t.Get("Name").Text()]; known != nil {
			known.index(entries, t)
		}
	}
	return entries
}

// index adds the entries of the partitions in the struct of a topic in a response.
func (t *topic) index(entries map[*partition]tape.Value, v tape.Value) {
	for entry := range v.Get("Partitions").Elements() {
		entries[t.partition(entry.Get("PartitionIndex").Int())] = entry
	}
}

// errorOf returns the name of the error in a partition's entry of a response, or "". A missing entry is an error too.
func (c *Cluster) errorOf(entry tape.Value) string {
	if !entry.Exists() {
		return "a response without the partition"
	}
	return c.errorIn(entry)
}

// logLookups returns the lookups that set the start and the end of a partition's log.
func logLookups() []lookup {
	return []lookup{
		{earliest, uncommitted, func(p *partition, entry tape.Value) { p.log.From = offsetIn(entry) }},
		{latest, uncommitted, func(p *partition, entry tape.Value) {
			p.log.To = offsetIn(entry)
			p.endEpoch = intOr(entry.Get("LeaderEpoch"), -1)
		}},
	}
}

// measure asks for the start and the end of some logs.
func (c *Cluster) measure(ctx context.Context, all []*partition) error {
	return c.listOffsets(ctx, all, logLookups()...)
}

// Summary describes a topic.
type Summary struct {
	Name       string
	Partitions int
	// Offsets is the sum of the lengths of the logs. Markers and compaction make it more than the records.
	Offsets int64
	Newest  time.Time // the highest timestamp; zero if the topic is empty, or the brokers are older than 3.0
	Missing []Gap     // partitions that are not in the figures
}

// List returns the topics that the user may see, by their names.
func (c *Cluster) List(ctx context.Context) ([]Summary, error) { return c.Summarize(ctx, "") }

// Summarize is like List for the topic with a name, or for all if that is "".
func (c *Cluster) Summarize(ctx context.Context, only string) ([]Summary, error) {
	if err := c.begin(ctx, only); err != nil {
		return nil, err
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.topics)), func(name string) bool { return only != "" && name != only })
	var all []*partition
	for _, name := range names {
		all = append(all, c.topics[name].partitions...)
	}
	hasNewest := c.session.Version("ListOffsets", from(7)) >= 0
	if err := c.measure(ctx, all); err != nil {
		return nil, err
	}
	times := map[*topic]int64{}
	if filled := slices.DeleteFunc(all, func(p *partition) bool { return p.log.Len() == 0 }); hasNewest {
		if err := c.findNewest(ctx, filled, times); err != nil {
			return nil, err
		}
	}
	list := make([]Summary, len(names))
	for i, name := range names {
		list[i] = c.topics[name].summary(times[c.topics[name]])
	}
	return list, nil
}

// remoteTime limits the reading of remote storage for a list of topics.
const remoteTime = 10 * time.Second

// findNewest stores the highest timestamp of each topic in times. The given partitions must not be empty.
func (c *Cluster) findNewest(ctx context.Context, all []*partition, times map[*topic]int64) error {
	// ListOffsets only searches local segments. For a log that has all records in remote storage, its last batch stands in.
	remote := map[*topic][]*partition{}
	err := c.listOffsets(ctx, all, lookup{newest, uncommitted, func(p *partition, entry tape.Value) {
		time := entry.Get("Timestamp").Int()
		times[p.topic] = max(times[p.topic], time)
		if time < 0 {
			p.rest = batch.Range{From: p.log.To - 1, To: p.log.To}
			remote[p.topic] = append(remote[p.topic], p)
		}
	}})
	if err != nil {
		return err
	}
	until := time.Now().Add(remoteTime)
	for t, some := range remote {
		s := &scan{reader: &reader{Cluster: c, partitions: some}, until: until, take: func(last []batch.Batch) error {
			for i := range last {
				times[t] = max(times[t], last[i].MaxTimestamp)
			}
			return nil
		}}
		if err := s.run(ctx, some); err != nil {
			return err
		}
		for _, p := range some {
			p.err = nil
			if p.rest.Len() > 0 { // the last batch could not be read, but the partition still counts with its offsets
				c.noteOnce("newest", "the newest times leave out partitions without local records that could not be read, such as "+p.String())
			}
		}
	}
	return nil
}

func (t *topic) summary(newest int64) Summary {
	s := Summary{Name: t.name, Partitions: len(t.partitions)}
	for _, p := range t.partitions {
		if p.err != nil {
			s.Missing = append(s.Missing, Gap{Topic: t.name, Partition: p.index, Err: p.err})
		} else {
			s.Offsets += p.log.Len()
		}
	}
	if newest > 0 {
		s.Newest = time.UnixMilli(newest)
	}
	return s
}
