package model

import (
	"hash/fnv"
	"slices"

	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/record"
)

// Topic is a topic, with a sample of its records.
type Topic struct {
	Name       string
	Partitions Value[int]
	MinInSync  Value[int] // min.insync.replicas
	// Inferred reports that the traffic does not show that a topic id belongs to this name.
	Inferred bool
	Written  Evidence // records that were produced in the traffic

	Blank   bool // records were left out of the sample, because kscope redact has overwritten them
	Formats []*Format
	// Keyed is the number of produced records with a key in the sample. Keys are the most frequent
	// ones; their counts are lower limits.
	Keyed int64
	Keys  []Key
	// Split are keys that two clients have written to different partitions, of SplitCount such
	// records. Spreading are clients that do so by themselves.
	Split      []SplitKey
	SplitCount Evidence
	Spreading  []*Client

	revealed        bool      // Name is an id, whose name Metadata has reported since
	passed, sampled int64     // records
	writers         []*Client // whose first records were sampled
}

// Format counts the values of one kind in the sample of a topic.
type Format struct {
	format.Format // of the first one
	Evidence
	Place
	Offset int64   // of the first one; negative if the broker has not returned it
	Writer *Client // nil if it was only fetched
}

// Key is a key with the number of its records.
type Key struct {
	Text      string // its beginning
	Count     int64
	Partition int32
	hash      uint64
}

// SplitKey is a key in two partitions.
type SplitKey struct {
	Key        []byte
	Clients    [2]*Client
	Partitions [2]int32
}

type keyID struct {
	topic *Topic
	hash  uint64
}

// keyPlace is where a key was written to first, when its topic had a number of partitions.
type keyPlace struct {
	client    *Client
	partition int32
	of        int
}

// The sample of a topic has its first records, then one of sampleEvery, and the first batch of
// each client. Reading all records would take longer than everything else together.
const (
	sampleFirst = 2000
	sampleEvery = 64
	maxKeyText  = 256
)

func (c *Cluster) topic(name string) *Topic {
	t, _ := c.topics.At(name)
	t.Name = name
	return t
}

// wants reports whether a number of records belongs to the sample. The client is nil for
// fetched ones.
func (t *Topic) wants(records int, client *Client) bool {
	t.passed += int64(records)
	if t.sampled < sampleFirst+t.passed/sampleEvery {
		t.writers = remember(t.writers, client)
		return true
	}
	before := len(t.writers)
	t.writers = remember(t.writers, client)
	return len(t.writers) > before
}

// walk calls do for the records in the complete batches of some bytes, except control records,
// until it returns false.
func (c *Cluster) walk(data []byte, do func(*record.Record) bool) {
	for {
		b, ok := record.ReadBatch(data)
		if !ok {
			return
		}
		if data = data[b.Size:]; b.Control {
			continue
		}
		for c.walker.Start(&b); c.walker.Next(); {
			if !do(&c.walker.Record) {
				return
			}
		}
	}
}

// sample adds records to the sample of their topic. Their offsets are relative to base, which is
// negative if it is unknown. The client is nil for fetched records.
func (c *Cluster) sample(x *exchange, p *Partition, data []byte, base int64, client *Client) {
	t, left := p.topic, sampleFirst
	c.walk(data, func(r *record.Record) bool {
		offset := base + r.Offset
		if base < 0 {
			offset = -1
		} else if client == nil && offset < p.sampled {
			return true
		}
		if t.sampled++; isBlank(r.Key) || isBlank(r.Value) {
			t.Blank = true
			return false
		}
		// A consumer can get records before their producer gets its response.
		again := client != nil && offset >= 0 && offset < p.fetched
		t.count(Format{Format: format.Of(r.Value), Place: p.Place, Offset: offset, Writer: client}, x.Seen, again)
		if client == nil {
			p.fetched = offset + 1
		}
		if client != nil && len(r.Key) > 0 {
			c.key(x, p, r.Key)
		}
		left--
		return left > 0
	})
}

// count adds a value to its format. If it may have been counted before, it only adds its writer.
func (t *Topic) count(v Format, s Seen, again bool) {
	i := slices.IndexFunc(t.Formats, func(known *Format) bool { return known.Kind == v.Kind })
	switch {
	case i < 0:
		added := v
		added.Add(s, 1)
		t.Formats = append(t.Formats, &added)
	case !again:
		t.Formats[i].Add(s, 1)
	case t.Formats[i].Place == v.Place && t.Formats[i].Offset == v.Offset:
		t.Formats[i].Writer = v.Writer
	}
}

// key adds the key of a produced record.
func (c *Cluster) key(x *exchange, p *Partition, key []byte) {
	h := fnv.New64a()
	h.Write(key)
	t, hash := p.topic, h.Sum64()
	t.Keyed++
	t.countKey(key, hash, p.Index)
	first, added := c.keys.At(keyID{t, hash})
	switch {
	case added || first.of != t.Partitions.V:
		*first = keyPlace{x.client, p.Index, t.Partitions.V}
	case first.partition == p.Index:
	case first.client == x.client:
		t.Spreading = remember(t.Spreading, x.client)
	default:
		t.SplitCount.Add(x.Seen, 1)
		known := slices.ContainsFunc(t.Split, func(s SplitKey) bool { return string(s.Key) == string(key) })
		if !known && len(t.Split) < 16 && len(key) <= maxKeyText {
			t.Split = append(t.Split, SplitKey{slices.Clone(key), [2]*Client{first.client, x.client}, [2]int32{first.partition, p.Index}})
		}
	}
}

// countKey finds frequent keys with the algorithm of Misra and Gries.
func (t *Topic) countKey(key []byte, hash uint64, partition int32) {
	const most = 16
	for i := range t.Keys {
		if t.Keys[i].hash == hash {
			t.Keys[i].Count++
			return
		}
	}
	if len(t.Keys) < most {
		t.Keys = append(t.Keys, Key{string(key[:min(len(key), 64)]), 1, partition, hash})
		return
	}
	for i := range t.Keys {
		t.Keys[i].Count--
	}
	t.Keys = slices.DeleteFunc(t.Keys, func(k Key) bool { return k.Count == 0 })
}
