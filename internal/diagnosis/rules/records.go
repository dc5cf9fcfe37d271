package rules

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value/format"
)

// usualFormat returns the format of most values of a topic, and the number of all values. The
// format is nil if none has two thirds of at least five.
func usualFormat(t *model.Topic) (usual *model.Format, all int64) {
	for _, f := range t.Formats {
		if f.Kind == format.Empty {
			continue
		}
		if all += f.Count; usual == nil || f.Count > usual.Count {
			usual = f
		}
	}
	if all < 5 || 3*usual.Count < 2*all {
		return nil, all
	}
	return usual, all
}

// formatText describes a format: "JSON", or "Confluent's wire format (schema id 41)".
func formatText(f format.Format) string {
	if f.HasSchemaID() {
		return fmt.Sprintf("%s (schema id %s)", f.Kind, f.SchemaID())
	}
	return f.Kind.String()
}

// conflicts reports whether a deserializer for one format certainly fails for the other. Other
// binary formats resemble each other too much.
func conflicts(a, b format.Format) bool {
	isText := func(f format.Format) bool { return f.Kind == format.JSON || f.Kind == format.Text }
	return a.HasSchemaID() && isText(b) || a.Kind == format.JSON && b.HasSchemaID()
}

func mixedFormats(q *inquiry) {
	for _, t := range q.Topics() {
		usual, all := usualFormat(t)
		if usual == nil || len(t.Formats) == 1 || strings.HasPrefix(t.Name, "__") {
			continue
		}
		for _, odd := range t.Formats {
			stopped, certain := q.stoppedAt(odd), conflicts(usual.Format, odd.Format)
			if odd == usual || !certain && !q.failsOn(stopped, odd) {
				continue
			}
			where := odd.Place.String()
			if odd.Offset >= 0 {
				where = "offset " + strconv.FormatInt(odd.Offset, 10) + " of " + where
			}
			f := q.add(&odd.Evidence, odd.Writer, "the value at %s is %s, but %s of %s in a sample of the topic are in %s",
				where, oddText(odd.Format), number(usual.Count), count(all, "value"), formatText(usual.Format)).at(odd.Place)
			if odd.Offset >= 0 {
				f.Offset = new(odd.Offset)
			}
			if odd.Writer != nil {
				f.say("%s wrote it at %s", capital(describe(odd.Writer)), clock(odd.First))
			}
			if odd.Count > 1 {
				f.say("The sample of the topic has %s like it", count(odd.Count-1, "more value"))
			}
			if stopped != nil {
				f.Severity = failure
				f.say("%s has fetched it, and not committed past it", capital(reader(stopped)))
			}
			if !certain {
				f.in(stopped.Group).Cause, f.client = "poison-record", stopped.Client
			}
		}
	}
}

// stoppedAt returns a cursor that has fetched the first value of a format, and is committed up to
// that value. It is nil if there is none.
func (q *inquiry) stoppedAt(odd *model.Format) *model.Cursor {
	if q.byCommit == nil {
		q.byCommit = map[record]*model.Cursor{}
		for _, u := range q.cursors(func(u *model.Cursor) bool {
			return u.Committed.Known() && u.Committed.V >= 0 && u.Delivered.V > u.Committed.V
		}) {
			q.byCommit[record{u.Partition.Place, u.Committed.V}] = u
		}
	}
	return q.byCommit[record{odd.Place, odd.Offset}]
}

// record is the place of a record.
type record struct {
	model.Place
	offset int64
}

// failsOn reports whether a group has stayed before a rare value for too long for that to be chance.
// Many topics have some null or malformed values that their consumers handle.
func (q *inquiry) failsOn(u *model.Cursor, odd *model.Format) bool {
	if u == nil || u.Partition.End.V <= odd.Offset+1 {
		return false
	}
	return q.stalledFor(u) > 0 || u.Group.Deserted() != nil && q.Now.Sub(u.Group.Deserted().Left.At) >= lasting
}

// partitioners are the hash functions of the client libraries, by their names.
func partitioners() map[string]func(key []byte, partitions int32) int32 {
	fnv1a := func(key []byte) uint32 {
		h := fnv.New32a()
		h.Write(key)
		return h.Sum32()
	}
	return map[string]func([]byte, int32) int32{
		"murmur2": func(key []byte, n int32) int32 { return int32(murmur2(key)&0x7fffffff) % n },
		"CRC32":   func(key []byte, n int32) int32 { return int32(crc32.ChecksumIEEE(key) % uint32(n)) },
		"FNV-1a":  func(key []byte, n int32) int32 { return max(int32(fnv1a(key))%n, -(int32(fnv1a(key)) % n)) },
	}
}

// murmur2 is MurmurHash2 with the seed of Kafka's partitioner.
func murmur2(data []byte) uint32 {
	const seed, m = 0x9747b28c, 0x5bd1e995
	h := seed ^ uint32(len(data))
	for ; len(data) >= 4; data = data[4:] {
		k := binary.LittleEndian.Uint32(data) * m
		h = h*m ^ (k^k>>24)*m
	}
	if len(data) > 0 {
		for i, b := range data {
			h ^= uint32(b) << (8 * i)
		}
		h *= m
	}
	h = (h ^ h>>13) * m
	return h ^ h>>15
}

// hashOf returns the name of the only hash function that fits the partitions of a client, or "".
func hashOf(t *model.Topic, c *model.Client) string {
	var fitting []string
	for name, hash := range partitioners() {
		if t.Partitions.V > 0 && !slices.ContainsFunc(t.Split, func(s model.SplitKey) bool {
			i := slices.Index(s.Clients[:], c)
			return i >= 0 && hash(s.Key, int32(t.Partitions.V)) != s.Partitions[i]
		}) {
			fitting = append(fitting, name)
		}
	}
	if len(fitting) != 1 {
		return ""
	}
	return fitting[0]
}

func partitionerMismatch(q *inquiry) {
	for _, t := range q.Topics() {
		split := where(t.Split, func(s model.SplitKey) bool {
			return !slices.Contains(t.Spreading, s.Clients[0]) && !slices.Contains(t.Spreading, s.Clients[1])
		})
		if len(split) < 2 {
			continue
		}
		s := split[0]
		f := q.add(&t.SplitCount, s.Clients[1], "%s and %s write the same keys to different partitions of %s", describe(s.Clients[0]), describe(s.Clients[1]), t.Name)
		f.Subject.Topic = t.Name
		f.say("Records with one key can therefore be read in another order, and are not compacted together")
		for _, c := range s.Clients {
			if name := hashOf(t, c); name != "" {
				f.say("The partitions of %s fit the hash %s", c.Name(), name)
			}
		}
		f.Excerpt = fmt.Sprintf("The key %s is in partitions %d and %d.", quote(string(s.Key)), s.Partitions[0], s.Partitions[1])
	}
}

func quote(text string) string { return strconv.Quote(prose.Cut(text, 60)) }

func hotKey(q *inquiry) {
	for _, t := range q.Topics() {
		if t.Keyed < 100 || t.Partitions.V < 2 || len(t.Keys) == 0 || len(t.Spreading) > 0 {
			continue
		}
		top := slices.MaxFunc(t.Keys, func(a, b model.Key) int { return cmp.Compare(a.Count, b.Count) })
		p := q.Partition(model.Place{Topic: t.Name, Index: top.Partition})
		if p == nil || top.Count*100 < t.Keyed*60 || p.Written*100 < t.Written.Count*50 || p.Written*int64(t.Partitions.V)*2 < t.Written.Count*3 {
			continue
		}
		v := t.Written
		v.Count = int64(len(v.Exchanges))
		f := q.add(&v, nil, "partition %s gets %s of the records of a topic with %s, because most have the same key", p.Place, prose.Percent(p.Written, t.Written.Count), count(t.Partitions.V, "partition"))
		f.at(p.Place).say("It got %s of %s, so that one consumer has nearly all the work", number(p.Written), count(t.Written.Count, "record"))
		if f.Excerpt = "The key is " + quote(top.Text) + "."; top.Count == t.Keyed {
			f.Severity = notice
		}
	}
}
