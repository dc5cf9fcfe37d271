package column

import (
	"fmt"
	"strings"

	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
)

// Shape is the formats of the value and the key of a record, and its topic, with commas between them. It is a text so
// that it can be a part of a line.
type Shape string

// The formats of a Shape that package value lacks.
const (
	unknownSchema = "unknown schema"
	// shortText has the size of a binary number, whose bytes can all be printable by chance.
	shortText = "text?"
)

// formatOf returns the format of a key or value for a Shape. It is "" for those that fit all topics, such as a tombstone.
func formatOf(f *content.Field) string {
	hasID := f.ID.Kind != value.NoID
	switch {
	case f.Format == value.Null, f.Format == content.Hidden, f.Bytes != nil && len(f.Bytes) == 0:
		return ""
	case f.Format == value.JSON && hasID:
		return string(value.JSONSchema)
	case f.JSON == nil && f.Err == nil && hasID:
		return unknownSchema
	case f.JSON == nil && f.Err == nil: // Protobuf is then only a guess
		return string(value.Binary)
	case f.Format != value.Text:
		return string(f.Format)
	case len(f.Bytes) > 0 && f.Bytes[0] < ' ' && !wire.IsPrintable(f.Bytes) && format.IsProtobuf(f.Bytes): // its first tag is a line feed
		return string(value.Binary)
	}
	return formatOfText(f.Bytes)
}

func formatOfText(text []byte) string {
	if format.HasScalarSize(text) {
		return shortText
	}
	return string(value.Text)
}

// appendShape appends the Shape of the record.
func (r *reader) appendShape(dst []byte) []byte {
	if r.formats[0] == "" {
		r.formats[0] = formatOf(r.Picker.Value())
	}
	if r.formats[1] == "" && r.Record.Key != nil {
		r.formats[1] = formatOf(r.Picker.Key())
	}
	dst = append(append(dst, r.formats[0]...), ',')
	return append(append(append(dst, r.formats[1]...), ','), r.topicText()...)
}

// ShapeOf returns the Shape of a record that no list has.
func ShapeOf(d *content.Decoder, r *content.Record) Shape {
	return Shape(formatOf(new(d.Value(r))) + "," + formatOf(new(d.Key(r))) + "," + r.Topic)
}

// parts returns the formats of the value and the key, and the topic.
func (s Shape) parts() (formats [2]string, topic string) {
	formats[0], topic, _ = strings.Cut(string(s), ",")
	formats[1], topic, _ = strings.Cut(topic, ",")
	return formats, topic
}

// mostTopics limits the memory of a Census. The records of further topics get no marks.
const mostTopics = 10_000

// Census counts the formats in each topic of a list, to mark the records that differ from the others. The zero value
// has no records.
type Census struct {
	topics map[string]*[2]tally // of the values and the keys

	// Nearly all records have the shape of the one before, so these spare them the maps.
	added   Shape
	pending int // records with that shape that topics lacks
	asked   Shape
	mark    string // for that
}

// tally has the number of records for each format.
type tally map[string]int

// CensusAround returns the Census of the records of a list from one index to another, and of some before and after them.
// A function returns the cells for an index, or nil.
func CensusAround(from, to, records int, cells func(index int) []Cell) *Census {
	const around = 100
	c := &Census{}
	for i := max(from-around, 0); i < min(to+around, records); i++ {
		if all := cells(i); all != nil {
			c.Add(all[len(all)-1].Shape)
		}
	}
	return c
}

// Add counts a record.
func (c *Census) Add(s Shape) {
	if s != c.added {
		c.settle()
		c.added = s
	}
	c.pending++
}

// AddLine is Add for a line of Set.AppendLine.
func (c *Census) AddLine(line []byte) {
	if _, shape, _ := cutShape(line); string(shape) != string(c.added) {
		c.Add(Shape(shape))
	} else {
		c.pending++ // without a copy of the shape
	}
}

// markOf is Mark without a copy of the usual shape.
func (c *Census) markOf(shape []byte) string {
	if c.pending == 0 && string(shape) == string(c.asked) {
		return c.mark
	}
	return c.Mark(Shape(shape))
}

func (c *Census) settle() {
	n := c.pending
	c.pending, c.asked, c.mark = 0, "", ""
	if n == 0 || c.added == "" {
		return
	}
	if c.topics == nil {
		c.topics = map[string]*[2]tally{}
	}
	formats, topic := c.added.parts()
	tallies := c.topics[topic]
	if tallies == nil && len(c.topics) == mostTopics {
		return
	}
	if tallies == nil {
		tallies = &[2]tally{{}, {}}
		c.topics[strings.Clone(topic)] = tallies // a shape can be a part of a long line
	}
	for i, name := range formats {
		if name != "" {
			tallies[i][strings.Clone(strings.TrimSuffix(name, "?"))] += n
		}
	}
}

// Mark returns the formats in which a record differs from most others of its topic, such as JSON or "text key", or
// else "". If no format is the most frequent one, all records have a mark.
func (c *Census) Mark(s Shape) string {
	if c.pending > 0 {
		c.settle()
	}
	if s == c.asked {
		return c.mark
	}
	var marks []string
	if formats, topic := s.parts(); c.topics[topic] != nil {
		for i, label := range [...]string{"", " key"} {
			if c.topics[topic][i].isRare(formats[i]) {
				marks = append(marks, strings.TrimSuffix(formats[i], "?")+label)
			}
		}
	}
	c.asked, c.mark = s, strings.Join(marks, ", ")
	return c.mark
}

// Marked sets the Mark of the last of some cells, which may be nil, and returns them.
func (c *Census) Marked(cells []Cell) []Cell {
	if n := len(cells); n > 0 {
		cells[n-1].Mark = c.Mark(cells[n-1].Shape)
	}
	return cells
}

// leastCompared is the number of records with one format from which another one is remarkable.
const leastCompared = 3

// Difference returns a clause such as "its value is JSON, but 40 of the 40 values around it are Avro", or "" unless
// most records of the topic have another format than one that was added. The place says where the others are.
func (c *Census) Difference(s Shape, place string) string {
	c.settle()
	formats, topic := s.parts()
	if c.topics[topic] == nil {
		return ""
	}
	for i, part := range [...]string{"value", "key"} {
		t := c.topics[topic][i]
		if usual, others := t.usual(); t.isRare(formats[i]) && t[usual] >= leastCompared && 2*t[usual] > others+1 {
			own := strings.TrimSuffix(formats[i], "?")
			return fmt.Sprintf("its %s %s, but %s of the %s %s %s", part, predicate("is", "has", own, usual),
				prose.Number(t[usual]), prose.Count(others, part), place, predicate("are", "have", usual, own))
		}
	}
	return ""
}

// usual returns the most frequent format, and the number of all records but one.
func (t tally) usual() (name string, others int) {
	for format, n := range t {
		if others += n; n > t[name] {
			name = format
		}
	}
	return name, others - 1
}

// predicate returns what values with a format are or have, in contrast to those with another one.
func predicate(is, has, name, other string) string {
	switch f := value.Format(other); {
	case name != unknownSchema:
		return is + " " + name
	case f == value.Avro, f == value.Protobuf, f == value.JSONSchema:
		return has + " the id of an unknown schema"
	}
	return has + " a schema id"
}

// isRare reports whether another format is at least as frequent as one.
func (t tally) isRare(name string) bool {
	own := strings.TrimSuffix(name, "?")
	for other, n := range t {
		mayBeSame := other == own || name == shortText && other == string(value.Binary)
		if name != "" && !mayBeSame && n >= t[own] {
			return true
		}
	}
	return false
}
