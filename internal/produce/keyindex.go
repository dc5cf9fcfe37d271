package produce

import (
	"slices"

	"github.com/kscope/kscope/internal/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/walk"
)

// Limits of a keyIndex.
const (
	indexBytes = 256 << 20
	entryBytes = 192 // besides the bytes of the key
)

// home is a key in a partition. Compaction treats the same key with other bytes, or in another partition, as another one.
type home struct {
	key       string
	headers   []value.Header // about its schema
	partition int32
	isDeleted bool // by its newest record
	isOfInput bool // that record is, so the topic may not have it yet
	isStored  bool // the topic has it
}

// keyIndex has the keys of a topic and of the input so far, by their names; see nameOf.
type keyIndex struct {
	homes     map[string][]home
	room      int  // bytes for further names
	isRead    bool // the topic
	isPartial bool // names were left out; those that it has are complete
	hadKeys   bool // the topic, besides those of the input
	undecoded bool // some of them have a schema that is unknown
}

// nameOf returns what the forms of a key have in common: its text, its JSON in one spelling, or else its bytes.
func nameOf(key content.Field) string {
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

// add adds a record with the name of its key.
func (x *keyIndex) add(name string, r *content.Record, isOfInput bool) {
	all, isKnown := x.homes[name]
	if !isKnown && x.room < 0 {
		x.isPartial = true
		return
	}
	i := slices.IndexFunc(all, func(h home) bool { return h.partition == r.Partition && h.key == string(r.Key) })
	if i < 0 {
		h := home{key: string(r.Key), partition: r.Partition}
		for _, about := range lists.Where(r.Headers, func(h value.Header) bool { return h.IsAboutSchemaOf(true) }) {
			h.headers = append(h.headers, value.Header{Name: about.Name, Value: slices.Clone(about.Value)})
		}
		i, all, x.room = len(all), append(all, h), x.room-entryBytes-len(name)-len(r.Key)
		x.homes[name] = all
	}
	h := &all[i]
	h.isStored, x.hadKeys = h.isStored || !isOfInput, x.hadKeys || !isOfInput
	if isOfInput || !h.isOfInput {
		h.isDeleted, h.isOfInput = r.Value == nil, isOfInput
	}
}

// homesOf returns the keys with some names. It reads the topic once, and again only for names that had no room.
func (in *Input) homesOf(names []string) (all []home, err error) {
	x := &in.index
	isMissing := func(name string) bool { _, ok := x.homes[name]; return !ok }
	if !x.isRead || x.isPartial && slices.ContainsFunc(names, isMissing) {
		for _, name := range lists.Where(names, isMissing) {
			x.homes[name] = nil // it gets room
		}
		err := in.Target.Scan(func(r *content.Record) {
			if r.Key != nil {
				key := in.Decoder.Key(r)
				x.undecoded = x.undecoded || key.JSON == nil && key.Guess() == ""
				x.add(nameOf(key), r, false)
			}
		})
		if err != nil {
			return nil, err
		}
		x.isRead = true
	}
	for _, name := range slices.Compact(names) {
		all = append(all, x.homes[name]...)
	}
	return all, nil
}
