package sets

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/sink/column"
	"github.com/kscope/kscope/internal/text/prose"
)

// Counts counts records by the values of some columns.
type Counts struct {
	Columns *column.Set
	Total   int // records

	memory, used int
	groups       map[string]*Group // by their identities
	identity     []byte
}

// Group is the records with the same values.
type Group struct {
	Records     int
	First, Last int64 // the lowest and the highest timestamp; negative if the records have none

	values string // those of the first record; see column.Set.AppendValues
}

// NewCounts returns a Counts for the columns in Names, with a limit of memory in bytes.
func NewCounts(o column.Options, memory int) (*Counts, error) {
	if names := strings.TrimSpace(o.Names); names == "" || names[0] == '+' {
		return nil, fmt.Errorf("expected fields such as key or value.country, found %q", o.Names)
	}
	columns, err := column.New(o)
	if err != nil {
		return nil, err
	}
	if columns.HasWildcard() {
		return nil, fmt.Errorf("expected single fields such as row.country, found %q", o.Names)
	}
	return &Counts{Columns: columns, memory: memory, groups: map[string]*Group{}}, nil
}

// Append implements ledger.Collector.
func (c *Counts) Append(dst []byte, r column.Record) []byte { return c.Columns.AppendValues(dst, r) }

// groupBytes is the memory of a group without its values.
const groupBytes = 100

// Add implements ledger.Collector.
func (c *Counts) Add(values []byte, timestamp int64) error {
	c.identity = appendIdentity(c.identity[:0], values)
	g := c.groups[string(c.identity)]
	if g == nil {
		c.used += groupBytes + len(values) + len(c.identity)
		if c.used > c.memory {
			return fmt.Errorf("more than %s do not fit into %d MiB; raise --keep, or select fewer records",
				prose.Count(len(c.groups), "different value"), c.memory>>20)
		}
		g = &Group{First: timestamp, Last: timestamp, values: string(values)}
		c.groups[string(c.identity)] = g
	}
	c.Total++
	g.Records++
	g.Last = max(g.Last, timestamp)
	if timestamp >= 0 && (timestamp < g.First || g.First < 0) {
		g.First = timestamp
	}
	return nil
}

// appendIdentity appends the same bytes for all values that are equal.
func appendIdentity(dst, values []byte) []byte {
	for len(values) > 0 {
		var v column.Value
		v, values = column.CutValue(values)
		if v.Kind == column.IsMissing {
			dst = append(dst, 0)
			continue
		}
		if v.Kind == column.IsNumber {
			v.Text = withoutLastZeros(v.Text)
		}
		dst = append(binary.AppendUvarint(dst, uint64(len(v.Text))+1), v.Text...)
	}
	return dst
}

// withoutLastZeros returns 12.5 for 12.50, and 7 for 7.0.
func withoutLastZeros(number []byte) []byte {
	if bytes.IndexByte(number, '.') < 0 || bytes.ContainsAny(number, "eE") {
		return number
	}
	return bytes.TrimSuffix(bytes.TrimRight(number, "0"), []byte("."))
}

// Len returns the number of groups.
func (c *Counts) Len() int { return len(c.groups) }

// Groups returns the groups, the most frequent first. Equally frequent ones are in the order of their first records.
func (c *Counts) Groups() []*Group {
	type ranked struct { // sorting is much faster without following pointers
		records int
		first   int64
		*Group
	}
	ranks := make([]ranked, 0, len(c.groups))
	for _, g := range c.groups {
		ranks = append(ranks, ranked{g.Records, g.First, g})
	}
	slices.SortFunc(ranks, func(a, b ranked) int {
		if order := cmp.Or(cmp.Compare(b.records, a.records), cmp.Compare(a.first, b.first)); order != 0 {
			return order
		}
		return cmp.Compare(a.values, b.values)
	})
	all := make([]*Group, len(ranks))
	for i, r := range ranks {
		all[i] = r.Group
	}
	return all
}

// Values returns the value of each column.
func (g *Group) Values() (all []column.Value) {
	for rest := []byte(g.values); len(rest) > 0; {
		var v column.Value
		v, rest = column.CutValue(rest)
		all = append(all, v)
	}
	return all
}
