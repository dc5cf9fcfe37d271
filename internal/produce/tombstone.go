package produce

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
)

// checkNullValue returns an error unless a null value without "tombstone":true can only be a tombstone. Tools print null for a
// field that does not exist, and kscope records for bytes that it cannot decode.
func (in *Input) checkNullValue(f *field) error {
	const hint = `"tombstone":true in the line deletes the key`
	switch {
	case string(f.line.object["tombstone"]) == "false":
		return errors.New(`value is null, which is a tombstone, but the line has "tombstone":false`)
	case f.sum == content.WasBytes:
		return errors.New("value is null because it has bytes that were not decoded, but valueBase64 with these is missing; " + hint)
	case in.Tombstones, f.sum == content.WasNull:
		return nil
	case f.sum != "":
		return errors.New("value has become null, as it does after a typo in jq; " + hint)
	}
	return errors.New("value is null, which can stand for undecoded bytes or for a typo in jq; " + hint + ", and so does --tombstones")
}

// checkNullKey returns an error if a null key has replaced another one.
func (in *Input) checkNullKey(f *field) error {
	const hint = "remove all fields that begin with key to write none"
	_, isStated := f.line.object["keyBase64"]
	isBinary := slices.ContainsFunc(in.keys.usual, func(s shape) bool { return s.kind != format.Text && s.kind != format.JSON })
	switch {
	case f.sum == content.WasNull:
	case f.shown == nil && f.isPlain():
		if f.sum != "" && f.line.object["exchanges"] != nil { // it is no selection
			in.noteOnce("key was removed, as it is after a typo in JavaScript, so the record has none")
		}
	case f.sum == content.WasBytes, f.sum == "" && !f.isPlain():
		return errors.New("key is null because it has bytes that were not decoded, but keyBase64 with these is missing")
	case f.sum != "":
		return errors.New("key has become null, as it does after a typo in jq; " + hint)
	case isStated, f.line.isWhole():
	case isBinary:
		return errors.New("key is null, as the binary keys of this topic are too without keyBase64; keep that field, or " + hint)
	default:
		in.noteOnce("the key is null, as a binary one is too without keyBase64; select checksum as well to detect that")
	}
	return nil
}

// checkRewrite reports that a value has only bytes, where the user may have removed it or set it to null to delete the key.
func (in *Input) checkRewrite(r *Record, f *field) error {
	const hint = `"tombstone":true deletes the key`
	state := "is null"
	if f.shown == nil {
		state = "was removed"
	}
	switch compacts := in.Target.mayCompact; {
	case !f.isOnlyBytes(), f.shown == nil && f.sum == "", f.hasNewBytes, in.Verbatim:
	case compacts && f.wasShown():
		return fmt.Errorf("value was removed, but the bytes of %s would become the value of the key; --verbatim writes them, and %s", f.member, hint)
	case compacts && in.kinshipOf(r).isOwn:
		return fmt.Errorf("value %s, but the bytes of %s would return to their compacted topic; --verbatim writes them, and %s", state, f.member, hint)
	case compacts, in.kinshipOf(r).isOwn:
		in.noteOnce("value %s, but the bytes of %s are written; %s", state, f.member, hint)
	case f.shown == nil && f.wasShown():
		in.noteOnce("value was removed, so the bytes of %s are written", f.member)
	}
	return nil
}

// wantedKey is the key of a tombstone, as its line has it.
type wantedKey struct {
	*field
	err         error // why the JSON has no bytes, which does not matter if the topic has them
	isTombstone bool  // the original record
}

// want prepares the search for the key of a tombstone. A copy of a key is never encoded, because that makes it another key.
func (in *Input) want(r *Record, key *field, isTombstone bool) {
	r.wanted = &wantedKey{field: key, isTombstone: isTombstone}
	if key.isCopy && !key.isRenamed() {
		r.wanted.err = in.checkCopy(&in.keys, r, key)
		r.wanted.isTombstone = isTombstone && !in.converts(&in.keys, key) // otherwise its values have got another key
		return
	}
	r.Key, r.wanted.err = in.bytesOf(&in.keys, r, key)
	if r.encodings[0] != nil || r.wanted.err != nil { // as text, 1.10 is not 1.1
		r.keyJSON = key.json
	}
}

// aim gives a tombstone the bytes and the partition of its key in the topic. A partition that is set has to be one of these.
func (in *Input) aim(r *Record) error {
	t, w := in.Target, r.wanted
	isDecided := t.Partition >= 0 || t.Partitioner != Automatic
	if isDecided && in.Verbatim || w.isCopy && w.err != nil {
		return w.err
	}
	all, err := in.homesOfKey(r)
	all = lists.Where(all, func(h home) bool { return w.isCopy && h.key == string(r.Key) || w.hasTypes(in.decodeHome(h)) })
	switch {
	case err != nil && isDecided:
		in.noteOnce("tombstones may miss their keys, because the topic cannot be read: %v", err)
		return w.err
	case err != nil:
		return fmt.Errorf("the tombstone needs its key from the topic, which cannot be read: %w; "+
			"--partitioner key or TOPIC/PARTITION writes it unchecked", err)
	case len(all) == 0 && w.isTombstone && !in.index.hadKeys: // compaction had removed the key before the topic was saved
		return w.err
	case len(all) == 0 && (isDecided || w.isTombstone && w.isCopy && !w.isEdited): // its key has expired, or was never copied
		if err := in.checkUnknownIDs(r); err != nil && !isDecided {
			return err
		}
		in.noteOnce("the topic has no record with this key, so the tombstone deletes nothing%s", in.index.hint())
		return w.err
	case len(all) == 0:
		return fmt.Errorf("the topic has no record with this key, so the tombstone would delete nothing%s; --partitioner key writes it anyway",
			in.index.hint())
	}
	h, err := in.chooseHome(r, all)
	isRestored := w.isTombstone && w.isCopy && (t.Partitioner == Original || !in.index.hadKeys)
	if err != nil && isRestored {
		in.noteOnce("the tombstone is copied as it is, although it misses its key in %s", partitionsOf(all))
		return nil
	}
	if err != nil {
		return err
	}
	r.Key, r.Partition = []byte(h.key), h.partition
	r.setSchemaHeaders(true, h.headers)
	r.hasStoredKey = true
	r.origin.hasNewKey = r.origin.hasNewKey && !w.sum.IsOfBytes(r.Key) // its line can only have lost keyRaw
	return in.checkFound(r)
}

// checkFound returns an error if the JSON of a tombstone can mean another key than the one that it has found. That the topic
// has only this one shows nothing, because the other can have been deleted.
func (in *Input) checkFound(r *Record) error {
	w := r.wanted
	if w.isCopy || w.json == nil {
		return nil
	}
	own := in.Schemas.EditAny(true, in.Target.Topic, r.Key, r.Headers)
	if own == nil {
		return nil
	}
	if _, err := own.EncodeAs(w.json, w.names); isUndecided(err) || errors.Is(err, value.ErrUnknownRules) {
		return in.keys.errEncoding(own, err)
	}
	var others []string
	for _, other := range in.index.versions {
		if other == nil || other.Type == own.Type || w.names.Type != "" || w.schemaID == own.ID.String() && other.ID != own.ID {
			continue
		}
		if _, err := other.EncodeAs(w.json, w.names); err == nil || isUndecided(err) {
			others = append(others, other.Type)
		}
	}
	if slices.Sort(others); others != nil {
		return in.keys.errOtherTypes(own, slices.Compact(others), nil)
	}
	return in.checkFile(&in.keys, own)
}

func (x *keyIndex) hint() string {
	if x.undecoded {
		return " (some of its keys are binary, and need --registry, --key-schema or keyBase64)"
	}
	return ""
}

func (in *Input) decodeHome(h home) content.Field {
	return in.Decoder.Key(&content.Record{Topic: in.Target.Topic, Key: []byte(h.key), Headers: h.headers})
}

// hasTypes reports whether a key has the type and the branches that a field names. Their namespaces are optional.
func (f *field) hasTypes(key content.Field) bool {
	is := func(actual, named string) bool { return actual == named || strings.HasSuffix(actual, "."+named) }
	branches := key.BranchNames()
	for path, named := range f.names.Branches {
		if !is(branches[path], named) {
			return false
		}
	}
	return f.names.Type == "" || is(key.Type, f.names.Type) || is(branches[""], f.names.Type)
}

// chooseHome returns the one of several similar keys that a tombstone is for.
func (in *Input) chooseHome(r *Record, all []home) (home, error) {
	t, w := in.Target, r.wanted
	hasBytes := w.isCopy || in.Verbatim
	some := lists.Where(all, func(h home) bool { return !hasBytes || h.key == string(r.Key) })
	if len(some) == 0 {
		return home{}, errors.New("the topic has this key only with other bytes, such as another schema id; " +
			`a line with only key and "tombstone":true deletes that`)
	}
	if named := lists.Where(some, func(h home) bool { return in.decodeHome(h).ID.String() == w.schemaID }); w.schemaID != "" && len(named) > 0 {
		some = named
	}
	placed := lists.Where(some, func(h home) bool {
		if t.Partitioner == ByKey {
			return h.partition == t.partitionOf([]byte(h.key))
		}
		return r.Partition < 0 || h.partition == r.Partition
	})
	if len(placed) == 0 {
		return home{}, fmt.Errorf("the tombstone would miss its key, which is in %s; write it to %s/%d",
			partitionsOf(some), t.Topic, some[0].partition)
	}
	isLive := func(h home) bool { return !h.isDeleted }
	live := lists.Where(placed, isLive)
	if len(live) > 1 {
		return home{}, errSeveral(t, live)
	}
	chosen := append(live, placed...)[0] // a deletion can be repeated
	others := lists.Where(all, func(h home) bool { return isLive(h) && (h.key != chosen.key || h.partition != chosen.partition) })
	if len(others) > 0 {
		in.noteOnce("the topic also has this key in %s, where this tombstone does not delete it", describe(others, chosen))
	}
	return chosen, nil
}

func errSeveral(t *Target, live []home) error {
	if slices.ContainsFunc(live, func(h home) bool { return h.key != live[0].key }) {
		return errors.New("the topic has this key with different bytes, such as with two schema ids; " +
			`read its records with kscope records -o json, and set "tombstone":true in those to delete`)
	}
	return fmt.Errorf("the topic has this key in %s; write a tombstone to each, such as %s/%d", partitionsOf(live), t.Topic, live[0].partition)
}

// describe returns where some keys are, besides one.
func describe(others []home, chosen home) string {
	if slices.ContainsFunc(others, func(h home) bool { return h.key != chosen.key }) {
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
