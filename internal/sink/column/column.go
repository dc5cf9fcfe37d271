package column

import (
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

// Record is a record in a list.
type Record struct {
	*content.Record
	Time   time.Time // zero if it has none
	Remark string    // such as aborted
}

// Column is a field of records.
type Column struct {
	Name  string // as the user writes it
	Title string
	Role  Role

	short      string // replaces Title if there is little room, unless it is ""
	otherTitle string // replaces both if another column has the same Title
	isPath     bool   // the title is the user's own text, whose case matters
	sought     []word // that the filter looks for in this field only
	// of returns nil for a missing value, json.Number or bool for what is no text, *content.Field, or else what row.Text takes.
	of func(*reader) any
	// plain may be nil; see plain.go.
	plain func(dst []byte, s *Set, r *reader, width int) (_ []byte, ok bool)
}

// Role is the kind of the cells of a column, which decides how they are shown.
type Role string

// The roles.
const (
	Time     Role = "time"
	Number   Role = "number"
	Offset   Role = "offset"   // lists add the remark
	Topic    Role = "topic"    // it is the same in many lists
	Place    Role = "place"    // the topic with the partition
	Name     Role = "name"     // a short text
	Minor    Role = "minor"    // like Name, but left out if there is little room
	Contents Role = "contents" // of the record
	Summary  Role = "summary"  // the exception, the value and the headers
)

// reader is a record whose cells are being made.
type reader struct {
	Record
	row.Picker
	decoder *content.Decoder
	formats [2]string // for its Shape, as far as they are known

	// The texts of an earlier record, which the next ones mostly share.
	second int64
	zone   *time.Location
	clock  string    // of that second, without the milliseconds
	topic  [2]string // as it is, and on one line
}

// builtin returns the columns that are no paths of a filter, or that show more than a filter compares.
func builtin() []Column {
	return []Column{
		{Name: "time", Title: "Time", Role: Time, plain: plainTime, of: func(r *reader) any { return orNil(r.Time) }},
		{Name: "topic", Title: "Topic", Role: Topic, plain: plainTopic, of: func(r *reader) any { return orNil(r.Topic) }},
		{Name: "partition", Title: "Partition", short: "Part", Role: Number, plain: plainPartition, of: func(r *reader) any { return natural(int64(r.Partition)) }},
		{Name: "topicPartition", Title: "Partition", short: "Part", otherTitle: "Topic/Partition", Role: Place, of: placeOf},
		{Name: "offset", Title: "Offset", Role: Offset, plain: plainOffset, of: func(r *reader) any { return natural(r.Offset) }},
		{Name: "remark", Title: "Remark", Role: Name, of: func(r *reader) any { return orNil(r.Remark) }},
		{Name: "producer", Title: "Producer", Role: Minor, of: func(r *reader) any { return orNil(r.Producer) }},
		{Name: "size", Title: "Size", Role: Number, of: func(r *reader) any { return natural(int64(r.Size())) }},
		{Name: "key", Title: "Key", Role: Contents, plain: plainKey, of: func(r *reader) any { return r.Picker.Key() }},
		{Name: "value", Title: "Value", Role: Contents, of: func(r *reader) any { return r.Picker.Value() }},
		{Name: "headers", Title: "Headers", Role: Contents, of: headersOf},
		{Name: "valueFormat", Title: "Format", Role: Minor, of: func(r *reader) any { return string(r.Picker.Value().Format) }},
		{Name: "valueSchemaId", Title: "Schema", Role: Name, of: func(r *reader) any { return orNil(r.Picker.Value().ID.String()) }},
		{Name: "exception", Title: "Exception", Role: Contents, of: func(r *reader) any { return orNil(FailureOf(r.Headers).reason()) }},
		{Name: "exceptionMessage", Title: "Message", Role: Contents, of: func(r *reader) any { return orNil(FailureOf(r.Headers).Message) }},
		{Name: "summary", Title: "Value", otherTitle: "Summary", Role: Summary, plain: plainSummary, of: func(r *reader) any { return r.Picker.Value() }},
	}
}

// ofPath returns the column for a part of the key, the value or the headers.
func ofPath(p row.Path) Column {
	return Column{Name: p.Name, Title: p.Name, isPath: true, Role: Contents, of: func(r *reader) any { return r.Pick(&p) }}
}

// IsRight reports whether pages align the cells to the right.
func (c Column) IsRight() bool { return c.Role == Number || c.Role == Offset }

// HasContents reports whether the cells have text from the key, the value or the headers.
func (c Column) HasContents() bool { return c.Role == Contents || c.Role == Summary }

func orNil[T comparable](v T) any {
	var zero T
	if v == zero {
		return nil
	}
	return v
}

// natural returns nil for a negative number, which is unknown.
func natural(n int64) any {
	if n < 0 {
		return nil
	}
	return json.Number(strconv.FormatInt(n, 10))
}

func placeOf(r *reader) any {
	if r.Partition == content.NoPartition {
		return orNil(r.Topic)
	}
	return cmp.Or(r.Topic, "-") + "/" + strconv.Itoa(int(r.Partition))
}

func headersOf(r *reader) any {
	all := make([]string, len(r.Headers))
	for i, h := range r.Headers {
		all[i] = r.header(h)
	}
	return orNil(strings.Join(all, gap))
}

func (r *reader) header(h value.Header) string { return h.Name + "=" + r.decoder.Header(h).Cell() }
