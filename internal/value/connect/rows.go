package connect

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/value/walk"
)

// This file defines what a change does to the row of its key:
//
//	insert, snapshot   replaces it
//	update             replaces it, except for the columns with the Placeholder, which keep their values
//	delete             removes it, as a flattened row with __deleted does
//	truncate           removes all earlier rows of its table, in all partitions
//	message            nothing

// Placeholder is what Debezium writes for a large column that an update has not changed, because PostgreSQL does not send it.
const Placeholder = "__debezium_unavailable_value"

// placeholderUUID is the Placeholder in an array of UUIDs, which Java's UUID.nameUUIDFromBytes makes of it.
const placeholderUUID = "b68a35a7-17ad-35b3-af2a-ae46edb4545a"

// placeholders has the JSON of the Placeholder in each type of column. Source: UnchangedToastedPlaceholder.java.
var placeholders = lazy.Value(func() []string {
	data := []byte(Placeholder)
	text, encoded := strconv.Quote(Placeholder), strconv.Quote(base64.StdEncoding.EncodeToString(data))
	numbers := strings.ReplaceAll(fmt.Sprint(data), " ", ",")
	pair := "{" + text + ":" + text + "}"
	return []string{text, encoded, "[" + text + "]", "[" + encoded + "]", numbers, pair, strconv.Quote(pair), `["` + placeholderUUID + `"]`}
})

// IsPlaceholder reports whether the compact JSON of a column is the Placeholder.
func IsPlaceholder(column []byte) bool {
	return len(column) > len(Placeholder) && slices.ContainsFunc(placeholders(), func(form string) bool { return form == string(column) })
}

// MayHavePlaceholder reports quickly whether the bytes of a value in JSON, Avro or Protobuf can have the Placeholder.
func MayHavePlaceholder(data []byte) bool {
	has := func(part string) bool { return bytes.Contains(data, []byte(part)) }
	switch {
	case len(data) < len(Placeholder):
		return false
	case has("_unavailable_value"):
		return true
	case data[0] == '{':
		return has("X19kZWJleml1bV91") || hasPlaceholderArray(data)
	}
	return has("\xbe\x01\xbe\x01\xc8\x01") || has("__deb") || has(placeholderUUID[:8]) // numbers with and without zig-zag
}

// hasPlaceholderArray reports whether JSON has the beginning of the Placeholder in an array of numbers or UUIDs.
func hasPlaceholderArray(text []byte) bool {
	for at := bytes.IndexByte(text, '['); at >= 0; at = bytes.IndexByte(text, '[') {
		text = text[at+1:]
		if bytes.HasPrefix(text, []byte("95,95,100,")) || bytes.HasPrefix(text, []byte(`"`+placeholderUUID)) {
			return true
		}
	}
	return false
}

// IsDeletion reports whether compact JSON without an envelope removes the row of its key.
func IsDeletion(text []byte) bool {
	if c, ok := ChangeOf(text); ok {
		return c.Name == Delete
	}
	if !bytes.HasPrefix(text, []byte("{")) {
		return false
	}
	deleted := string(walk.MemberOf(text, "__deleted"))
	return deleted == `"true"` || deleted == "true" || string(walk.MemberOf(text, "__op")) == `"d"`
}

// member returns the member of an object with its offset. Its Text is nil if there is none.
func member(object walk.Node, name string) (found walk.Node) {
	if len(object.Text) == 0 || object.Text[0] != '{' {
		return found
	}
	for _, item := range object.Items() {
		if item.Name == name {
			found = item
		}
	}
	return found
}

// payloadOf returns a value without its envelope.
func payloadOf(text []byte) walk.Node {
	root := walk.Node{Text: text}
	if _, _, ok := Split(text); ok {
		return member(root, "payload")
	}
	return root
}

// Restore returns the compact JSON of a value with earlier values in the place of each Placeholder. These come from the old row
// in the change, or else from the previous value of its key, which may be nil. It also reports whether a Placeholder is left.
func Restore(text, previous []byte) (restored []byte, isPartial bool) {
	row, earlier := payloadOf(text), []walk.Node{payloadOf(previous)}
	if _, ok := ChangeOf(earlier[0].Text); ok {
		earlier[0] = member(earlier[0], "after")
	} else if IsDeletion(earlier[0].Text) {
		earlier = nil
	}
	if c, ok := ChangeOf(row.Text); ok && c.Name == Update {
		row, earlier = member(row, "after"), append([]walk.Node{member(row, "before")}, earlier...)
	} else if ok { // an insert has a Placeholder if an update has changed the key, so the previous value is of another row
		row, earlier = member(row, "after"), nil
	}
	if !bytes.HasPrefix(row.Text, []byte("{")) {
		return text, false
	}
	end := 0
	for _, column := range row.Items() {
		if !IsPlaceholder(column.Text) {
			continue
		}
		known := knownIn(earlier, column.Name)
		if known == nil {
			isPartial = true
			continue
		}
		restored = append(append(restored, text[end:column.Offset]...), known...)
		end = column.Offset + len(column.Text)
	}
	return append(restored, text[end:]...), isPartial
}

// knownIn returns the first value of a column in some rows that can be a large one, or nil.
func knownIn(rows []walk.Node, name string) []byte {
	for _, row := range rows {
		text := member(row, name).Text
		if text != nil && string(text) != "null" && string(text) != `""` && !IsPlaceholder(text) {
			return text
		}
	}
	return nil
}

// Position is the place of a change in the log of its database, for a comparison between partitions.
type Position struct {
	table string
	marks [7]string // in the order of their reliability; "" if the change lacks one
}

// PositionOf returns the position of a change in compact JSON without an envelope.
func PositionOf(text []byte) (p Position) {
	root := walk.Node{Text: text}
	source := member(root, "source")
	of := func(object walk.Node, name string) string {
		return strings.TrimPrefix(string(member(object, name).Text), "null")
	}
	p.table = of(source, "db") + of(source, "schema") + of(source, "table")
	// The times beside the source are those of the connector, which reads the changes in their order.
	p.marks = [...]string{
		of(source, "lsn"), of(source, "file"), of(source, "pos"), of(root, "ts_ns"), of(root, "ts_us"), of(root, "ts_ms"), of(source, "ts_ms"),
	}
	return p
}

// SharesTable reports whether two changes can be of the same table.
func (p *Position) SharesTable(other *Position) bool {
	return p.table == other.table || p.table == "" || other.table == ""
}

// Compare returns the order of two changes, or 0 if it is unknown.
func (p *Position) Compare(other *Position) int {
	for i, own := range p.marks {
		if mark := other.marks[i]; own != "" && mark != "" && own != mark {
			return cmp.Or(cmp.Compare(len(own), len(mark)), strings.Compare(own, mark))
		}
	}
	return 0
}
