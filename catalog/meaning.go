package catalog

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/protocol/facts"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/schema"
)

// MeaningKind is the kind of values that a field has.
type MeaningKind string

// The kinds of meanings. The empty kind means plain numbers, text or bytes.
const (
	ErrorCodeValue MeaningKind = "error-code"   // see Catalog.Error
	APIKeyValue    MeaningKind = "api-key"      // see Catalog.API
	TimestampMs    MeaningKind = "timestamp-ms" // milliseconds since 1970; negative for none
	DurationMs     MeaningKind = "duration-ms"
	TopicID        MeaningKind = "topic-id"
	RecordsValue   MeaningKind = "records"    // record batches, which old schemas declare as bytes
	Operations     MeaningKind = "operations" // a set of ACL operations with bit n for operation n, or one of Names
	FlagsValue     MeaningKind = "flags"      // a set of Flags
	NamedValue     MeaningKind = "value"      // one of Names

	// The names of things. Schemas declare most of them as the entity type of a field.
	TopicName       MeaningKind = "topic-name"
	GroupID         MeaningKind = "group-id"
	TransactionalID MeaningKind = "transactional-id"
)

// entities returns the meanings of entity types in schemas.
func entities() map[string]MeaningKind {
	return map[string]MeaningKind{"topicName": TopicName, "groupId": GroupID, "transactionalId": TransactionalID}
}

// Meaning describes the values of a field.
type Meaning struct {
	Kind  MeaningKind
	Names map[int64]string // of a NamedValue
	Flags []Flag
	// Groups label the bits of Flags that contain a number. Their Text is the name of the number 0.
	Groups []BitGroup
}

// Flag is the name of a value's bits: the value has the flag if it equals Bits
// under Mask.
type Flag struct {
	Mask, Bits int64
	Name       string
}

// meaningRule is a pattern of meanings.txt.
type meaningRule struct {
	message string // "" for any, else a pattern
	path    string // of several segments; "" for any path to the field
	field   string // pattern of the last segment
	meaning Meaning
}

// meanings contains the rules for each type, in the order of the file.
type meanings struct{ byType map[string][]meaningRule }

func readMeanings() *meanings {
	m := &meanings{map[string][]meaningRule{}}
	must(facts.Lines("meanings.txt", readData("meanings.txt"), func(l facts.Line) error {
		head, names, _ := strings.Cut(l.Text, " = ")
		parts := strings.Fields(head)
		if len(parts) < 3 {
			return l.Errorf("expected kind, type and patterns")
		}
		meaning := Meaning{Kind: MeaningKind(parts[0])}
		var err error
		if meaning.Kind == FlagsValue {
			meaning.Flags, meaning.Groups, err = flagNames(names)
		} else {
			meaning.Names, err = valueNames(names)
		}
		if err != nil {
			return l.Errorf("%s", err)
		}
		for _, pattern := range parts[2:] {
			m.byType[parts[1]] = append(m.byType[parts[1]], ruleOf(pattern, meaning))
		}
		return nil
	}))
	return m
}

func valueNames(text string) (map[int64]string, error) {
	if text == "" {
		return nil, nil
	}
	names := map[int64]string{}
	parts := words(text)
	for i := 0; i+1 < len(parts); i += 2 {
		n, err := strconv.ParseInt(parts[i], 10, 64)
		if err != nil {
			return nil, err
		}
		names[n] = parts[i+1]
	}
	return names, nil
}

// words splits a text at spaces outside quotes.
func words(text string) []string {
	quoted := false
	return strings.FieldsFunc(text, func(r rune) bool {
		if r == '"' {
			quoted = !quoted
		}
		return r == '"' || r == ' ' && !quoted
	})
}

// flagNames parses "BIT name" and, for bits that contain a number,
// "FROM-TO:NUMBER name". The name of the number 0 is "LABEL: name", and gives a group.
func flagNames(text string) (flags []Flag, groups []BitGroup, err error) {
	parts := words(text)
	for i := 0; i+1 < len(parts); i += 2 {
		place, number, wide := strings.Cut(parts[i], ":")
		if !wide {
			number = "1"
		}
		from, to, span := strings.Cut(place, "-")
		if !span {
			to = from
		}
		lo, err := strconv.ParseUint(from, 10, 6)
		hi, err2 := strconv.ParseUint(to, 10, 6)
		n, err3 := strconv.ParseUint(number, 10, 63)
		if err := errors.Join(err, err2, err3); err != nil {
			return nil, nil, err
		}
		mask := int64(2<<(hi-lo)-1) << lo
		if n == 0 {
			label, name, _ := strings.Cut(parts[i+1], ": ")
			groups = append(groups, BitGroup{mask, label, name})
			continue
		}
		flags = append(flags, Flag{mask, int64(n << lo), parts[i+1]})
	}
	return flags, groups, nil
}

func ruleOf(pattern string, m Meaning) meaningRule {
	r := meaningRule{field: pattern, meaning: m}
	message, rest, ok := strings.Cut(pattern, ".")
	if !ok {
		return r
	}
	r.message = message
	if field, any := strings.CutPrefix(rest, "*."); any {
		r.field = field
		return r
	}
	r.path, r.field = rest, rest[strings.LastIndexByte(rest, '.')+1:]
	return r
}

func (r meaningRule) fits(message, fieldPath, field string) bool {
	return facts.Matches(r.field, field) && (r.message == "" || facts.Matches(r.message, message)) &&
		(r.path == "" || r.path == fieldPath)
}

// Meaning returns the meaning of a field's values, given the message's name, the
// field's path and its type. The message need not exist in the catalog.
func (c *Catalog) Meaning(message, fieldPath string, t schema.FieldType) Meaning {
	field := fieldPath[strings.LastIndexByte(fieldPath, '.')+1:]
	for _, r := range c.meanings().byType[t.String()] {
		if r.fits(message, fieldPath, field) {
			return r.meaning
		}
	}
	return Meaning{}
}

// Meanings returns the meanings of a layout's fields, one for each op. The
// elements of an array have the meaning of the array; ops that are not fields have
// none. The names of literals are converted to those of schemas: request_api_key
// to RequestApiKey, and baseTimestamp to BaseTimestamp.
func (c *Catalog) Meanings(l *layout.Layout) []Meaning {
	all := make([]Meaning, len(l.Ops))
	if l.Ops[0].Kind.IsStruct() {
		c.addMeanings(l, 0, "", all)
	}
	names := entities()
	for i := range all {
		if f := l.Info[i].Field; f != nil && all[i].Kind == "" {
			all[i].Kind = names[f.EntityType]
		}
	}
	return all
}

// addMeanings adds the fields of the struct at op, whose path ends with a dot.
func (c *Catalog) addMeanings(l *layout.Layout, op int, path string, all []Meaning) {
	for i := range l.Fields(op) {
		info := &l.Info[i]
		inner := i
		if l.Ops[i].Kind.IsArray() {
			inner++
		}
		at := path + info.Name
		if l.Schema == nil {
			at = path + camel(info.Name)
		}
		all[i] = c.Meaning(l.Name, at, info.FieldType())
		all[inner] = all[i]
		if l.Ops[inner].Kind.IsStruct() {
			c.addMeanings(l, inner, at+".", all)
		}
	}
}

func camel(name string) string {
	var b strings.Builder
	for word := range strings.SplitSeq(name, "_") {
		if word != "" {
			b.WriteString(strings.ToUpper(word[:1]) + word[1:])
		}
	}
	return b.String()
}

// ValueName returns the name of a value with the given meaning: of an error code,
// an API or a named value, or the names in a set, separated by commas. It returns
// "" if the value has no name.
func (c *Catalog) ValueName(m Meaning, value int64) string {
	switch m.Kind {
	case ErrorCodeValue:
		if int64(int16(value)) == value {
			e, _ := c.Error(int16(value))
			return e.Name
		}
	case APIKeyValue:
		api, err := c.API(int(value))
		if err == nil {
			return api.Name
		}
	case NamedValue:
		return m.Names[value]
	case FlagsValue:
		return flagList(m.Flags, value)
	case Operations:
		return c.operations(m, value)
	}
	return ""
}

// ValueText returns the text that views print next to a value: its ValueName or,
// for timestamps, the time in UTC. It is empty for error code 0 and for
// timestamps that are not set.
func (c *Catalog) ValueText(m Meaning, value int64) string {
	switch {
	case m.Kind == ErrorCodeValue && value == 0, m.Kind == TimestampMs && value <= 0:
		return ""
	case m.Kind == TimestampMs:
		return time.UnixMilli(value).UTC().Format("2006-01-02T15:04:05.000Z")
	}
	return c.ValueName(m, value)
}

func flagList(flags []Flag, value int64) string {
	var names []string
	for _, f := range flags {
		if value&f.Mask == f.Bits {
			names = append(names, f.Name)
		}
	}
	return strings.Join(names, ", ")
}

// operations returns the names of a set of ACL operations, which are those of
// fields with a single operation.
func (c *Catalog) operations(m Meaning, value int64) string {
	if name, ok := m.Names[value]; ok {
		return name
	}
	names := c.Meaning("", "Operation", schema.FieldType{Elem: "int8"}).Names
	var set []string
	for bit := range int64(32) {
		if value>>bit&1 != 0 && names[bit] != "" {
			set = append(set, names[bit])
		}
	}
	return strings.Join(set, ", ")
}
