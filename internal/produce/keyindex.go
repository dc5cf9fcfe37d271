package produce

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"unique"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/walk"
)

// Limits of a keyIndex.
const (
	indexBytes = 256 << 20
	entryBytes = 192 // besides the bytes of the key
	// mostReads limits how often the topic is read for updates, because each key that had no room needs another read.
	mostReads = 5
)

// home is a key in a partition. Compaction treats the same key with other bytes, or in another partition, as another one.
type home struct {
	key       string
	headers   []value.Header // about its schema
	timestamp int64          // of its newest record in the topic
	partition int32
	source    int32 // the partition from which the input has copied it, or -1
	isDeleted bool  // by its newest record
	isOfInput bool  // that record is, so the topic may not have it yet
	isStored  bool  // the topic has it
	copied    copied
}

// copied is the place of the last record of the input with some key. It is zero if there is none.
type copied struct {
	topic     unique.Handle[string]
	partition int32
	offset    int64
}

// keyIndex has the keys of a topic and of the input so far, by their names; see nameOf.
type keyIndex struct {
	homes      map[string][]home
	versions   map[version]*value.Editor // the schemas of the keys of the topic
	room       int                       // bytes for further names
	reads      int                       // of the topic
	err        error                     // of the last one
	isPartial  bool                      // names of the topic were left out; those that it has are complete
	hadKeys    bool                      // the topic, besides those of the input
	undecoded  bool                      // some of them have a schema that is unknown
	unknownIDs map[value.ID]bool         // of those, as far as they have one
}

// version is a schema of keys.
type version struct {
	id  value.ID
	typ string
}

// nameOf returns what the forms of a key have in common: its text, its JSON in one spelling, or else its bytes.
func nameOf(key content.Field) string {
	key.Err = nil // a long is still a number if the user names the type int
	if guess := key.Guess(); guess != "" {
		key = key.As(guess)
	}
	if key.JSON == nil {
		return string(key.Bytes)
	}
	return nameOfJSON(key.JSON)
}

func nameOfJSON(text []byte) string {
	if text[0] == '"' || walk.Count(text) > walk.MaxTree {
		return string(literal(text))
	}
	return string(walk.Canonical(text))
}

// add adds a record with the name of its key. It returns nil if there is no room.
func (x *keyIndex) add(name string, r *content.Record, isOfInput bool) *home {
	all, isKnown := x.homes[name]
	if !isKnown && x.room < 0 {
		x.isPartial = x.isPartial || !isOfInput
		return nil
	}
	i := slices.IndexFunc(all, func(h home) bool { return h.partition == r.Partition && h.key == string(r.Key) })
	if i < 0 {
		h := home{key: string(r.Key), headers: keyHeaders(r), partition: r.Partition, source: -1}
		i, all, x.room = len(all), append(all, h), x.room-entryBytes-len(name)-len(r.Key)
		x.homes[name] = all
	}
	h := &all[i]
	h.isStored, x.hadKeys = h.isStored || !isOfInput, x.hadKeys || !isOfInput
	if !isOfInput {
		h.timestamp = r.Timestamp
	}
	if isOfInput || !h.isOfInput {
		h.isDeleted, h.isOfInput = r.Value == nil, isOfInput
	}
	return h
}

// addKey adds the key of a line of JSON, because a later line can delete it. It is an error if keys from several partitions
// become one: their records have no order, so an old value or tombstone could replace the present value.
func (in *Input) addKey(r *Record) error {
	t, o := in.Target, r.origin
	h := in.index.add(nameOf(in.Decoder.Key(&r.Record)), &r.Record, true)
	if h == nil || !t.isCompacted {
		return nil
	}
	if err := in.checkOrder(r, h); err != nil {
		return err
	}
	if t.Partition >= 0 || t.Partitioner != Automatic || o.partition < 0 || o.hasNewPartition {
		return nil
	}
	if h.source >= 0 && h.source != o.partition {
		return fmt.Errorf("the input has this key from partitions %d and %d, so an old record could replace the present one; "+
			"--partitioner original keeps them apart, and --partitioner key merges them", h.source, o.partition)
	}
	h.source = o.partition
	return nil
}

// checkOrder returns an error if the input has had a newer record for the same key from the same partition.
func (in *Input) checkOrder(r *Record, h *home) error {
	o, before := r.origin, h.copied
	if o.offset < 0 || in.Overwrites || o.isProven && r.Value == nil { // checkOutdated has compared that with the topic
		return nil
	}
	h.copied = copied{unique.Make(o.topic), o.partition, o.offset}
	if before.topic == h.copied.topic && before.partition == o.partition && o.offset < before.offset {
		return fmt.Errorf("an earlier line has this key from offset %d, so an old record would replace a newer one; %s", before.offset, overwriteHint)
	}
	return nil
}

// homesOfKey returns the keys of the topic and of the input that mean the same as that of a record: with its bytes, with the
// JSON of its line, or in another version of its schema.
func (in *Input) homesOfKey(r *Record) ([]home, error) {
	var names []string
	var key content.Field
	if r.wanted == nil || r.wanted.err == nil {
		key = in.Decoder.Key(&r.Record)
		names = append(names, nameOf(key))
	}
	if r.keyJSON != nil {
		names = append(names, nameOfJSON(r.keyJSON))
	}
	if r.wanted == nil && key.Format == value.Text { // enough to refuse an update, but not to choose what to delete
		names = append(names, withOtherQuotes(r.Key))
	}
	if err := in.readKeys(names); err != nil {
		return nil, err
	}
	names = append(names, in.namesInVersions(r, key)...) // the first read has found the versions
	if err := in.readKeys(names); err != nil {
		return nil, err
	}
	var all []home
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		all = append(all, in.index.homes[name]...)
	}
	return all, nil
}

// checkUnknownIDs returns an error if a key that was not found can be in the topic with another schema id. A key without
// one only gets a note, and so does one that can be a large number.
func (in *Input) checkUnknownIDs(r *Record) error {
	ids := in.index.unknownIDs
	if len(ids) == 0 || len(ids) == 1 && ids[in.Decoder.Key(&r.Record).ID] {
		return nil
	}
	if in.keys.shapeOf(&r.Record).hasSchemaID() {
		return errors.New("the topic can have this key with another schema id, so that the record would miss it; " +
			"--registry checks that, and --partitioner key writes it anyway")
	}
	in.noteOnce("records may miss their keys, because some keys of the topic seem to have a schema id; --registry or --key-schema checks that")
	return nil
}

// withOtherQuotes returns a text as a string of JSON, as a serializer for JSON writes it, or the text of such a string.
func withOtherQuotes(text []byte) string {
	if isValid, _ := walk.Valid(text); isValid && text[0] == '"' {
		return string(literal(text))
	}
	return string(quote(text))
}

// readKeys completes the index for some names. It reads the topic once, and again only for names that had no room.
func (in *Input) readKeys(names []string) error {
	x := &in.index
	isMissing := func(name string) bool { _, ok := x.homes[name]; return !ok }
	if x.err != nil || x.reads > 0 && !(x.isPartial && slices.ContainsFunc(names, isMissing)) {
		return x.err
	}
	for _, name := range lists.Where(names, isMissing) {
		x.homes[name] = nil // it gets room
	}
	x.reads++
	x.err = in.Target.Scan(func(r *content.Record) {
		if r.Key == nil {
			return
		}
		key := in.Decoder.Key(r)
		x.undecoded = x.undecoded || key.JSON == nil && key.Guess() == ""
		if key.JSON == nil && key.ID.Kind != value.NoID && len(x.unknownIDs) < 2 { // one of two differs from any id
			x.unknownIDs[key.ID] = true
		}
		x.add(nameOf(key), r, false)
		if v := (version{key.ID, key.Type}); hasVersions(key) && x.versions[v] == nil {
			x.versions[v] = in.Schemas.EditAny(true, in.Target.Topic, slices.Clone(r.Key), keyHeaders(r))
		}
	})
	return x.err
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

// namesInVersions returns the names of the decoded key of a record in the other schemas of its type that the topic has. A field
// that only one of two versions has makes no difference as long as it has its default.
func (in *Input) namesInVersions(r *Record, key content.Field) (names []string) {
	if !hasVersions(key) || walk.Count(key.JSON) > walk.MaxTree {
		return nil
	}
	own, topic, types := r.encodings[0], in.Target.Topic, value.Names{Branches: key.BranchNames(), AreOlder: true}
	for v, other := range in.index.versions {
		if other == nil || v.id == key.ID || v.typ != key.Type {
			continue
		}
		if own == nil {
			own = in.Schemas.EditAny(true, topic, r.Key, r.Headers)
		}
		text, fewer := key.JSON, appendCommon(nil, new(walk.Scan(key.JSON, 0)), new(walk.Scan(other.JSON, 0)))
		if own != nil {
			if data, err := own.EncodeAs(fewer, types); err == nil && bytes.Equal(data, r.Key) {
				text = fewer
			}
		}
		if data, err := other.EncodeAs(text, types); err == nil {
			names = append(names, nameOf(in.Decoder.Key(&content.Record{Topic: topic, Key: data, Headers: other.Headers})))
		}
	}
	return names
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
