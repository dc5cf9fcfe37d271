package connect

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/kscope/kscope/internal/value/walk"
)

// This file defines what a change does to the row of its key:
//
//	insert, snapshot   replaces it
//	update             replaces it, except for the columns with the Placeholder, which keep their values
//	delete             removes it, as a flattened row with __deleted does
//	truncate           removes all earlier rows of its table, in all partitions
//	message            nothing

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

// IsFlattened reports whether compact JSON without an envelope is a row with a field that can mark it as deleted.
func IsFlattened(text []byte) bool {
	return bytes.HasPrefix(text, []byte("{")) && (walk.MemberOf(text, "__deleted") != nil || walk.MemberOf(text, "__op") != nil)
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
