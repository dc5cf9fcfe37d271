package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/schema"
)

// Change describes a version of a message, compared with the one before it.
type Change struct {
	Version int16
	// Text describes the change, such as "adds VoterId; is the first flexible
	// version". It is empty for most first versions.
	Text string
	KIPs []int // Kafka improvement proposals that introduced the version
}

// String returns a sentence such as "Version 1 adds VoterId (KIP-853)".
func (c Change) String() string {
	s := "Version " + strconv.Itoa(int(c.Version))
	switch {
	case c.Text == "":
		s += " is the first version"
	case isPredicate(c.Text):
		s += " " + c.Text
	default:
		s += ": " + c.Text
	}
	if len(c.KIPs) == 0 {
		return s
	}
	names := make([]string, len(c.KIPs))
	for i, kip := range c.KIPs {
		names[i] = "KIP-" + strconv.Itoa(kip)
	}
	return s + " (" + strings.Join(names, ", ") + ")"
}

// isPredicate reports whether a text starts with a verb whose subject is the
// version.
func isPredicate(text string) bool {
	verb, _, _ := strings.Cut(text, " ")
	return slices.Contains([]string{"adds", "removes", "renames", "changes", "moves", "lets", "forbids", "tags",
		"is", "may", "supports", "allows", "returns"}, verb)
}

// Changes returns the changes of all versions of a message, the oldest first.
// Those that changes.txt does not describe are derived from the layouts. The error
// is an *UnknownMessageError.
func (c *Catalog) Changes(name string) ([]Change, error) {
	e, err := c.Lookup(name, "")
	if err != nil {
		return nil, err
	}
	return c.history(e.Name).changes, nil
}

// notesFor returns the notes of a schema: a line for each valid version, except
// for first versions without a description.
func notesFor(changes []Change, valid schema.Versions) []string {
	var notes []string
	for _, c := range changes {
		if valid.Has(c.Version) && c.Text != "" {
			notes = append(notes, c.String())
		}
	}
	return notes
}

// readChangeRows parses a message's lines of changes.txt:
//
//	Name Version [KIP-N ...] [: words]
func readChangeRows(name string) map[int16]Change {
	rows := map[int16]Change{}
	for line := range linesOf(changesText, name+" ") {
		c, err := parseChange(line)
		must(err)
		rows[c.Version] = c
	}
	return rows
}

func parseChange(line string) (Change, error) {
	head, words, _ := strings.Cut(line, ":")
	parts := strings.Fields(head)
	if len(parts) == 0 {
		return Change{}, fmt.Errorf("changes.txt: no version in %q", line)
	}
	version, err := strconv.ParseInt(parts[0], 10, 16)
	c := Change{Version: int16(version), Text: strings.TrimSpace(words)}
	for _, part := range parts[1:] {
		digits, ok := strings.CutPrefix(part, "KIP-")
		kip, numErr := strconv.Atoi(digits)
		if !ok || numErr != nil {
			return c, fmt.Errorf("changes.txt: %q is not a KIP in %q", part, line)
		}
		c.KIPs = append(c.KIPs, kip)
	}
	return c, err
}

// changesOf returns the changes of all versions. Descriptions in rows take
// precedence over those derived from the layouts.
func changesOf(editions []Edition, rows map[int16]Change) []Change {
	all := schema.None
	for _, e := range editions {
		v := e.Schema.Valid
		if all.Empty() {
			all = v
		}
		all = schema.Versions{Lo: min(all.Lo, v.Lo), Hi: max(all.Hi, v.Hi)}
	}
	var changes []Change
	for v := int(all.Lo); v <= int(all.Hi); v++ {
		c := rows[int16(v)]
		c.Version = int16(v)
		if c.Text == "" && v > int(all.Lo) {
			c.Text = derive(editions, int16(v))
		}
		changes = append(changes, c)
	}
	return changes
}

// derive describes the differences between a version and the one before it. Both
// are taken from the newest edition that has them, so that changes between
// releases do not appear as changes of the version.
func derive(editions []Edition, v int16) string {
	var from, to *schema.Message
	for _, e := range editions {
		hasFrom, hasTo := e.Schema.Valid.Has(v-1), e.Schema.Valid.Has(v)
		if hasFrom && hasTo {
			from, to = e.Schema, e.Schema
			break
		}
		if hasFrom && from == nil {
			from = e.Schema
		}
		if hasTo && to == nil {
			to = e.Schema
		}
	}
	if from == nil || to == nil {
		return ""
	}
	return describeDifferences(schema.Compare(from, v-1, to, v), v)
}

// describeDifferences returns a text with one clause for each kind of difference.
func describeDifferences(all []schema.Difference, v int16) string {
	clauses := map[schema.Kind][]string{}
	flexible := false
	for _, d := range all {
		field := d.Path[strings.LastIndexByte(d.Path, '.')+1:]
		switch d.Kind {
		case schema.Flexibility:
			flexible = flexible || d.Path == "" && d.To == "true"
		case schema.Retyped, schema.Redeclared:
			clauses[schema.Retyped] = append(clauses[schema.Retyped], field+" from "+d.From+" to "+d.To)
		case schema.FieldRenamed:
			clauses[d.Kind] = append(clauses[d.Kind], d.From+" to "+d.To)
		case schema.Nullability:
			if d.To == "false" {
				clauses[forbidsNull] = append(clauses[forbidsNull], field)
				continue
			}
			clauses[d.Kind] = append(clauses[d.Kind], field)
		default:
			clauses[d.Kind] = append(clauses[d.Kind], field)
		}
	}
	var parts []string
	for _, c := range wording() {
		if fields := clauses[c.kind]; len(fields) > 0 {
			parts = append(parts, c.verb+strings.Join(unique(fields), ", ")+c.tail)
		}
	}
	if flexible {
		parts = append(parts, "is the first flexible version")
	}
	if len(parts) == 0 {
		return "is the same as version " + strconv.Itoa(int(v)-1)
	}
	return strings.Join(parts, "; ")
}

// forbidsNull is the kind of a schema.Nullability difference for fields that can
// no longer be null.
const forbidsNull schema.Kind = 255

type clause struct {
	kind       schema.Kind
	verb, tail string
}

func wording() []clause {
	return []clause{
		{schema.Added, "adds ", ""},
		{schema.Removed, "removes ", ""},
		{schema.FieldRenamed, "renames ", ""},
		{schema.Retyped, "changes ", ""},
		{schema.Moved, "moves ", ""},
		{schema.Tagging, "tags ", ""},
		{schema.Nullability, "lets ", " be null"},
		{forbidsNull, "forbids null for ", ""},
	}
}

// unique removes duplicates, because several structs may add a field with the same
// name.
func unique(names []string) []string {
	var kept []string
	for _, n := range names {
		if !slices.Contains(kept, n) {
			kept = append(kept, n)
		}
	}
	return kept
}
