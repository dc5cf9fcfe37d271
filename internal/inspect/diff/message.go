package diff

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// Message is a comparison of two versions of a message, or of two messages.
type Message struct {
	From, To *message.Spec
	// Rows are the parts of both versions in the order of To. A part that only
	// From has follows the part that precedes it there.
	Rows []Row
	// Sizes are the sizes of the smallest samples in bytes, with frame and header.
	Sizes [2]int
	// Notes are differences that affect the whole message.
	Notes []string
	// Differences are those of the messages themselves: name, flexibility.
	Differences []schema.Difference
}

// Row is a part of a message in both versions, or in one of them.
type Row struct {
	Depth    int
	Sign     Sign
	Name     string // in the second version, if the part exists there
	From, To *Cell  // nil if the version does not have the part
	// Differences are those of this field, without the fields inside it.
	Differences []schema.Difference
	// Recoded describes a change of encoding: "uvarint n+1 instead of int16".
	Recoded string
}

// Cell is a part of a message in one version.
type Cell struct {
	Type string // with the schema's attributes: "string, nullable, default null"
	Size int    // in the smallest sample, in bytes, without the parts inside it; 0 for tagged fields
}

// Sign marks a row as unchanged, added, removed or changed.
type Sign string

// The signs.
const (
	Unchanged Sign = " "
	Added     Sign = "+"
	Removed   Sign = "−"
	Changed   Sign = "~" // type, nullability, tag, position, name or encoding
)

// Messages compares two versions of a message, or two messages. It fails if no
// sample of one of them can be written, which a schema loaded at run time may
// cause.
func Messages(from, to *message.Spec) (*Message, error) {
	a, err := newSide(from)
	if err != nil {
		return nil, err
	}
	b, err := newSide(to)
	if err != nil {
		return nil, err
	}
	g := &merger{byPath: map[string][]schema.Difference{}, renamed: map[string]string{}}
	for _, d := range schema.Compare(from.Schema, from.Version, to.Schema, to.Version) {
		g.byPath[d.Path] = append(g.byPath[d.Path], d)
		if d.Kind == schema.FieldRenamed {
			parent := d.Path[:strings.LastIndexByte(d.Path, '.')+1]
			g.renamed[parent+d.From] = d.To
		}
	}
	g.merge(0, "", a.outer, b.outer)
	g.merge(0, "", a.body, b.body)
	m := &Message{From: from, To: to, Sizes: [2]int{a.size, b.size}, Rows: g.rows, Differences: g.byPath[""]}
	m.Notes = m.notes()
	return m, nil
}

func (m *Message) notes() (notes []string) {
	if a, b := m.From.HeaderVersion, m.To.HeaderVersion; a != b {
		notes = append(notes, fmt.Sprintf("The %s header is v%d instead of v%d.", m.To.Type, b, a))
	}
	switch a, b := m.From.Schema.FlexibleAt(m.From.Version), m.To.Schema.FlexibleAt(m.To.Version); {
	case b && !a:
		notes = append(notes, fmt.Sprintf("Version %d is flexible: lengths of strings and bytes and counts of arrays are uvarints n+1, and every struct ends with a count of tagged fields.", m.To.Version))
	case a && !b:
		notes = append(notes, fmt.Sprintf("Version %d is not flexible: lengths of strings are int16, those of bytes and counts of arrays int32, and there are no tagged fields.", m.To.Version))
	}
	if len(m.Differences) == 0 && !slices.ContainsFunc(m.Rows, func(r Row) bool { return r.Sign != Unchanged }) {
		notes = append(notes, "Both versions have the same layout.")
	}
	return notes
}

// merger builds the rows of two versions.
type merger struct {
	byPath  map[string][]schema.Difference
	renamed map[string]string // path and name in the first version -> name in the second
	rows    []Row
}

// merge adds rows for the parts of one struct in both versions.
func (g *merger) merge(depth int, path string, a, b []*part) {
	pairs := g.pairs(path, a, b)
	written := map[*part]bool{}
	i := 0
	removed := func() {
		for ; i < len(a) && (written[a[i]] || pairs[a[i]] == nil); i++ {
			if !written[a[i]] {
				g.one(depth, path, a[i], Removed)
			}
		}
	}
	from := map[*part]*part{}
	for x, y := range pairs {
		from[y] = x
	}
	for _, y := range b {
		removed()
		if x := from[y]; x != nil {
			g.both(depth, path, x, y)
			written[x] = true
			continue
		}
		g.one(depth, path, y, Added)
	}
	removed()
}

// pairs maps each part of a to its counterpart in b.
func (g *merger) pairs(path string, a, b []*part) map[*part]*part {
	pairs := map[*part]*part{}
	for _, x := range a {
		name := x.name
		if now, ok := g.renamed[path+name]; ok {
			name = now
		}
		i := slices.IndexFunc(b, func(y *part) bool { return y.name == name && y.isField == x.isField })
		if i >= 0 {
			pairs[x] = b[i]
		}
	}
	return pairs
}

// one adds rows for a part that only one version has, and for its contents.
func (g *merger) one(depth int, path string, p *part, s Sign) {
	r := Row{Depth: depth, Sign: s, Name: p.name, Differences: g.differences(path, p)}
	if s == Added {
		r.To = &p.cell
	} else {
		r.From = &p.cell
	}
	g.rows = append(g.rows, r)
	for _, inner := range p.parts {
		g.one(depth+1, path+p.name+".", inner, s)
	}
}

func (g *merger) differences(path string, p *part) []schema.Difference {
	if !p.isField {
		return nil
	}
	return g.byPath[path+p.name]
}

func (g *merger) both(depth int, path string, a, b *part) {
	r := Row{Depth: depth, Sign: Unchanged, Name: b.name, From: &a.cell, To: &b.cell, Differences: g.differences(path, b)}
	if a.prefix != b.prefix && a.prefix != "" && b.prefix != "" {
		r.Recoded = b.prefix + " instead of " + a.prefix
	}
	if !b.isField && a.cell.Type != b.cell.Type {
		r.Recoded = b.cell.Type + " instead of " + a.cell.Type // versions of headers
	}
	if len(r.Differences) > 0 || r.Recoded != "" {
		r.Sign = Changed
	}
	g.rows = append(g.rows, r)
	if slices.ContainsFunc(r.Differences, func(d schema.Difference) bool { return d.Kind == schema.Retyped || d.Kind == schema.Redeclared }) {
		for _, inner := range a.parts {
			g.one(depth+1, path+b.name+".", inner, Removed)
		}
		for _, inner := range b.parts {
			g.one(depth+1, path+b.name+".", inner, Added)
		}
		return
	}
	g.merge(depth+1, path+b.name+".", a.parts, b.parts)
}
