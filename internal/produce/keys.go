package produce

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/walk"
)

// home is a key in a partition. Compaction treats the same key with other bytes, or in another partition, as another one.
type home struct {
	key       string
	headers   []value.Header // about its schema
	partition int32

	// These describe its newest record in the topic. The offset is negative if only the input has one.
	offset, timestamp int64
	wasDeleted        bool
	isUnshown         bool // kscope records prints its value as null

	isDeleted bool // after the lines of the input so far
}

// keyIndex has the homes of some keys by their names; see nameOf.
type keyIndex struct {
	target  *Target
	decoder *content.Decoder
	schemas Schemas

	homes     map[string][]home         // a name without any is wanted too
	aliases   map[string][]string       // the names of a wanted key in other versions of its schema
	versioned []*Record                 // the tombstones whose keys have a schema
	versions  map[version]*value.Editor // the schemas of the keys of the topic
	undecoded bool                      // some keys of the topic have a schema that is unknown
	err       error                     // of the read
}

// version is a schema of keys.
type version struct {
	id  value.ID
	typ string
}

func newKeyIndex(target *Target, decoder *content.Decoder, schemas Schemas) *keyIndex {
	return &keyIndex{
		target: target, decoder: decoder, schemas: schemas,
		homes: map[string][]home{}, aliases: map[string][]string{}, versions: map[version]*value.Editor{},
	}
}

// lookUp reads the topic once for the keys of some records of a batch. Without tombstones, it only reads what follows them.
func (c *checker) lookUp(batch []Record, lookups []int) *keyIndex {
	x, needsAll, from := newKeyIndex(c.Target, c.Decoder, c.Schemas), false, map[int32]int64{}
	for _, i := range lookups {
		r := &batch[i]
		for _, name := range x.namesOf(r) {
			x.homes[name] = nil
		}
		if r.wanted != nil && r.Key != nil && hasVersions(x.decoder.Key(&r.Record)) {
			x.versioned = append(x.versioned, r)
		}
		needsAll = needsAll || r.wanted != nil || r.origin.hasNewPartition || r.origin.partition != r.Partition
		if first, ok := from[r.Partition]; !ok || r.origin.offset < first {
			from[r.Partition] = r.origin.offset
		}
	}
	x.addNewest(false)
	visit := func(r *content.Record) { x.addStored(r, false) }
	if needsAll {
		x.err = c.Target.Scan(visit)
		return x
	}
	for _, partition := range slices.Sorted(maps.Keys(from)) {
		x.err = cmp.Or(x.err, c.Target.ScanPart(partition, from[partition], visit))
	}
	return x
}

// addNewest adds the newest records of the topic: all of them, or those whose keys are wanted.
func (x *keyIndex) addNewest(takesAll bool) {
	for _, r := range slices.Backward(x.target.Newest) {
		x.addStored(&r, takesAll)
	}
}

// addStored adds a record of the topic.
func (x *keyIndex) addStored(r *content.Record, takesAll bool) {
	if r.Key == nil {
		return
	}
	key := x.decoder.Key(r)
	x.undecoded = x.undecoded || key.JSON == nil && key.Guess() == ""
	if v := (version{key.ID, key.Type}); hasVersions(key) && x.versions[v] == nil {
		x.addVersion(v, x.schemas.EditAny(true, x.target.Topic, slices.Clone(r.Key), keyHeaders(r)))
	}
	if h := x.homeOf(nameOf(key), r, takesAll); h != nil && r.Offset >= h.offset {
		h.offset, h.timestamp, h.wasDeleted, h.isDeleted = r.Offset, r.Timestamp, r.Value == nil, r.Value == nil
		h.isUnshown = r.Value != nil && isNull(x.decoder.Value(r).JSON)
	}
}

// addFromInput adds a record of the input, whose key a later line can delete.
func (x *keyIndex) addFromInput(r *content.Record) {
	if h := x.homeOf(x.nameOf(r), r, false); h != nil {
		h.isDeleted = r.Value == nil
	}
}

// homeOf returns the home of a record, which it adds if needed. It returns nil if its name is not wanted.
func (x *keyIndex) homeOf(name string, r *content.Record, takesAll bool) *home {
	all, isWanted := x.homes[name]
	if !isWanted && !takesAll || r.Key == nil {
		return nil
	}
	i := slices.IndexFunc(all, func(h home) bool { return h.partition == r.Partition && h.key == string(r.Key) })
	if i < 0 {
		i, all = len(all), append(all, home{key: string(r.Key), headers: keyHeaders(r), partition: r.Partition, offset: -1})
		x.homes[name] = all
	}
	return &all[i]
}

// find returns the homes of the keys that mean the same as that of a record.
func (x *keyIndex) find(r *Record) (all []home) {
	names := x.namesOf(r)
	for _, name := range names {
		names = append(names, x.aliases[name]...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		all = append(all, x.homes[name]...)
	}
	return all
}

// namesOf returns the names for the bytes of the key of a record, and for the JSON of a tombstone.
func (x *keyIndex) namesOf(r *Record) (names []string) {
	if r.Key != nil {
		names = append(names, x.nameOf(&r.Record))
	}
	if w := r.wanted; w != nil && w.json != nil && (r.keyInfo.encoder != nil || w.err != nil) { // as text, 1.10 is not 1.1
		names = append(names, nameOfJSON(w.json))
	}
	return names
}

func (x *keyIndex) nameOf(r *content.Record) string { return nameOf(x.decoder.Key(r)) }

// nameOf returns what the forms of a key have in common: its text, its JSON in one spelling, or else its bytes after any schema id.
func nameOf(key content.Field) string {
	key.Err = nil // a long is still a number if the user names the type int
	if guess := key.Guess(); guess != "" {
		key = key.As(guess)
	}
	if key.JSON == nil {
		return string(key.Bytes[format.Prefix(key.Bytes).Start:])
	}
	return nameOfJSON(key.JSON)
}

func nameOfJSON(text []byte) string {
	if text[0] == '"' || walk.Count(text) > walk.MaxTree {
		return string(literal(text))
	}
	return string(walk.Canonical(text))
}

// keyHeaders returns copies of the headers about the schema of a key.
func keyHeaders(r *content.Record) (all []value.Header) {
	for _, h := range r.Headers {
		if h.IsAboutSchemaOf(true) {
			all = append(all, value.Header{Name: h.Name, Value: slices.Clone(h.Value)})
		}
	}
	return all
}

// hasVersions reports whether a key has a schema that fills in missing fields.
func hasVersions(key content.Field) bool {
	return key.JSON != nil && key.ID.Kind != value.NoID && (key.Format == value.Avro || key.Format == value.Protobuf)
}

// addVersion wants the keys of tombstones in another schema of their type too, which may be nil. A field that only one of
// two versions has makes no difference as long as it has its default.
func (x *keyIndex) addVersion(v version, other *value.Editor) {
	x.versions[v] = other
	if other == nil {
		return
	}
	for _, r := range x.versioned {
		key := x.decoder.Key(&r.Record)
		if v.id == key.ID || v.typ != key.Type || walk.Count(key.JSON) > walk.MaxTree {
			continue
		}
		text, types := key.JSON, value.Names{Branches: key.BranchNames(), AreOlder: true}
		if own := cmp.Or(r.keyInfo.encoder, x.schemas.EditAny(true, x.target.Topic, r.Key, r.Headers)); own != nil {
			fewer := appendCommon(nil, new(walk.Scan(text, 0)), new(walk.Scan(other.JSON, 0)))
			if data, err := own.EncodeAs(fewer, types); err == nil && bytes.Equal(data, r.Key) {
				text = fewer
			}
		}
		if data, err := other.EncodeAs(text, types); err == nil {
			name := x.nameOf(&content.Record{Topic: x.target.Topic, Key: data, Headers: other.Headers})
			if _, isWanted := x.homes[name]; !isWanted {
				x.homes[name] = nil
			}
			x.aliases[nameOf(key)] = append(x.aliases[nameOf(key)], name)
		}
	}
}

// appendCommon appends some JSON without the members that an example lacks.
func appendCommon(dst []byte, n, example *walk.Node) []byte {
	if n.Kind() != "object" || example.Kind() != "object" {
		return append(dst, n.Text...)
	}
	start, known := len(dst), membersOf(example)
	for i := range n.Inner {
		if member := &n.Inner[i]; known[member.Name] != nil {
			dst = appendCommon(append(dst, walk.Member(member.Name)...), member, known[member.Name])
		}
	}
	return walk.Enclose(dst, start, '{', '}')
}

func (h *home) is(other home) bool { return h.key == other.key && h.partition == other.partition }

// besides returns the homes that have a value, except one.
func besides(all []home, own home) []home {
	return lists.Where(all, func(h home) bool { return !h.isDeleted && !h.is(own) })
}

// describe returns where some keys are, besides one.
func describe(others []home, own home) string {
	if slices.ContainsFunc(others, func(h home) bool { return h.key != own.key }) {
		return partitionsOf(others) + " with other bytes"
	}
	return partitionsOf(others)
}

func partitionsOf(all []home) string {
	slices.SortFunc(all, func(a, b home) int { return cmp.Compare(a.partition, b.partition) })
	numbers := slices.Compact(lists.Each(all, func(h home) string { return fmt.Sprint(h.partition) }))
	if len(numbers) == 1 {
		return "partition " + numbers[0]
	}
	return "partitions " + prose.List(numbers)
}
