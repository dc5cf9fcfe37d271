package row

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/row/compare"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/walk"
)

// Obstacle is the reason why a field of a record could not be read or compared. It is zero if there is none.
type Obstacle struct {
	predicate string // about one record, such as "is not valid JSON"
	field     string // that has another type; "" if the whole key or value is unreadable
}

const isBinary = "is binary and not decoded"

// meet records why the filter cannot be evaluated for the current record. The first reason is kept.
func (c *current) meet(o Obstacle) { c.obstacle = cmp.Or(c.obstacle, o) }

// doubtPart notes why a key or value that is not structured has no fields, unless that is no fault of the record.
func (f *Filter) doubtPart(part *content.Field, isKey bool) {
	isValid, _ := walk.Valid(part.Bytes)
	var predicate string
	switch text := string(part.Bytes[:min(len(part.Bytes), 2)]); {
	case len(part.Bytes) == 0, part.JSON != nil && part.Format != value.Text:
		return
	case !isKey && f.Decoder.LacksSchema(f.record.Record): // these records have a note of their own
		return
	case part.Err != nil:
		predicate = "is invalid for the schema"
	case part.JSON == nil && part.NearlyText() == "":
		predicate = isBinary
	case isValid && (text == `"{` || text == `"[`):
		predicate = "is JSON that was serialized twice"
	case isValid:
		return
	default:
		predicate = "is not valid JSON"
	}
	if isKey {
		predicate = "has a key that " + predicate
	}
	f.record.meet(Obstacle{predicate: predicate})
}

// doubtWord records that a value can contain a search word, although the search has not found it there.
func (f *Filter) doubtWord() {
	switch c := &f.record; {
	case c.Record == nil, !c.isOpaque:
	case len(c.Value) > 0 && !f.Decoder.HasType(false, c.Topic) && format.Prefix(c.Value).Start == 0: // to decode it again would take long
		c.meet(Obstacle{predicate: isBinary})
	default:
		f.doubtPart(c.field(1, f.Decoder.Value), false)
	}
}

// doubtPath notes a scalar in the place of an object on the path of a field.
func (f *Filter) doubtPath(field *recordField, v any) {
	switch v.(type) {
	case nil, []any, map[string]any, content.Large:
	default:
		f.record.meet(Obstacle{"has " + compare.Kind(v) + " instead of an object above " + field.typed, field.typed})
	}
}

// doubtComparison notes two operands whose types do not fit. A plain text can be compared with anything for equality.
func (f *Filter) doubtComparison(c *fieldComparison, op string, a, b any) {
	field := c.field()
	isTyped := field == nil && isOrder(op) || field != nil && (&fieldComparison{op, c.left, c.right}).isTyped()
	if !isTyped || f.record.obstacle != (Obstacle{}) || compare.IsNaN(a) || compare.IsNaN(b) {
		return
	}
	a, b = f.withMeanings(&c.left, a), f.withMeanings(&c.right, b)
	if op == "in" {
		b = membersOf(b)
	}
	own, other := kindsOf(nil, a), kindsOf(nil, b)
	if c.left.field == nil && field != nil {
		own, other = other, own
	}
	if own == nil || other == nil || !isOrder(op) && other[0] == compare.Kind("") {
		return
	}
	name := "a calculation"
	if field != nil {
		name = field.typed
	}
	f.record.meet(Obstacle{fmt.Sprintf("has %s instead of %s in %s", own[0], other[0], name), name})
}

// doubtCalculation notes operands whose types do not allow a calculation. The second one can be nil.
func (f *Filter) doubtCalculation(c *fieldComparison, a, b any) {
	culprit, v := c.left.field, a
	if _, isNumber := compare.Apply("abs", a, nil); b != nil && c.right.field != nil && (isNumber || culprit == nil) {
		culprit, v = c.right.field, b
	}
	name := "an operand"
	if culprit != nil {
		name = culprit.typed
	}
	f.record.meet(Obstacle{predicate: fmt.Sprintf("has %s in %s, to which %s does not apply", compare.Kind(v), name, c.op)})
}

// Obstacle returns what the filter could not read or compare in the record of SetRecord so far.
func (f *Filter) Obstacle() Obstacle { return f.record.obstacle }

// Obstacle is like Filter.Obstacle for the parts that were picked.
func (p *Picker) Obstacle() Obstacle { return p.filter.Obstacle() }

// Unjudged counts records by their obstacles. The zero value has none.
type Unjudged []obstacleCount

type obstacleCount struct {
	Obstacle
	records, selected int
	first             recordPlace
}

type recordPlace struct {
	topic     string
	partition int32
	offset    int64
}

func (p recordPlace) compare(q recordPlace) int {
	return cmp.Or(cmp.Compare(p.topic, q.topic), cmp.Compare(p.partition, q.partition), cmp.Compare(p.offset, q.offset))
}

// String returns a name such as orders/2@41, without the parts that are unknown.
func (p recordPlace) String() string {
	name := value.Printable(p.topic)
	if p.partition >= 0 {
		name += "/" + strconv.Itoa(int(p.partition))
	}
	if p.offset >= 0 {
		name += "@" + strconv.FormatInt(p.offset, 10)
	}
	return name
}

// Add counts a record, unless its obstacle is zero.
func (u *Unjudged) Add(o Obstacle, r *content.Record, isSelected bool) {
	if o.predicate == "" {
		return
	}
	one := obstacleCount{Obstacle: o, records: 1, first: recordPlace{r.Topic, r.Partition, r.Offset}}
	if isSelected {
		one.selected = 1
	}
	u.Merge(Unjudged{one})
}

// Merge adds other counts.
func (u *Unjudged) Merge(other Unjudged) {
	const most = 16 // the kinds of enums have their symbols, so there can be any number
	for _, more := range other {
		at := slices.IndexFunc(*u, func(c obstacleCount) bool { return c.Obstacle == more.Obstacle })
		if at < 0 && len(*u) >= most {
			more.Obstacle = Obstacle{predicate: "has yet another type"}
			at = slices.IndexFunc(*u, func(c obstacleCount) bool { return c.Obstacle == more.Obstacle })
		}
		if at < 0 {
			*u = append(*u, more)
			continue
		}
		c := &(*u)[at]
		c.records += more.records
		c.selected += more.selected
		if more.first.compare(c.first) < 0 {
			c.first = more.first
		}
	}
}

// Notes returns a sentence for each obstacle, among a total of records. The reader is a name such as "the filter".
func (u Unjudged) Notes(total int, reader string) (all []string) {
	for _, c := range slices.SortedFunc(slices.Values(u), func(a, b obstacleCount) int { return a.first.compare(b.first) }) {
		all = append(all, c.note(total, reader))
	}
	return all
}

func (c obstacleCount) note(total int, reader string) string {
	predicate, object, example := c.predicate, "it", "that is"
	if c.records > 1 {
		verb, rest, _ := strings.Cut(predicate, " ")
		predicate, object, example = map[string]string{"is": "are ", "has": "have "}[verb]+rest, "them", "the first is"
	}
	action := "read"
	if c.field != "" {
		action = "compare"
	}
	text := fmt.Sprintf("%s of %s %s, so %s could not %s %s", prose.Number(c.records), prose.Count(total, "record"), predicate, reader, action, object)
	if c.selected == c.records {
		text += ", but has selected " + object
	} else if c.selected > 0 {
		text += ", but has selected " + prose.Number(c.selected)
	}
	if name := c.first.String(); name != "" {
		text += "; " + example + " " + name
	}
	return text
}
