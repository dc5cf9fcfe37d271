package profile

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/record"
)

const (
	// Least is the number of records that show what is usual.
	Least = 5
	// OddSize is the factor by which a large value exceeds the usual ones.
	OddSize = 10
)

// Limits of the work and of the result.
const (
	keptBytes       = 1 << 20 // of the read values, and of the unread ones; the fields of further ones are not compared
	mostHeaders     = 100     // of a record; more are not compared
	mostFormats     = 16
	mostTracked     = 1024 // differences in one part of the records
	mostDifferences = 48
	mostStreaks     = 16 // of one format or difference
)

// Neighbors collects the records around the first one that a group has not read.
type Neighbors struct {
	Offset int64 // of that record

	read, unread side
}

// side has the records before an offset, or those from it on.
type side struct {
	all   []*neighbor
	bytes int // of their values that are kept
}

// neighbor is a copy of the parts of a record that are compared.
type neighbor struct {
	offset  int64
	before  *neighbor // the record before it on its side, or nil
	size    int
	format  format.Format
	value   []byte // nil if it has no fields, or there is no room
	key     leaf
	headers map[string]any // nil if there are too many
}

// Add adds the next record. It ignores one that it has got past, so that the responses with the records can overlap.
func (c *Neighbors) Add(r *record.Record) {
	to := &c.unread
	if r.Offset < c.Offset {
		to = &c.read
	}
	if n := len(to.all); n > 0 && r.Offset <= to.all[n-1].offset {
		return
	}
	e := &neighbor{offset: r.Offset, size: len(r.Value), format: format.Of(r.Value), key: keyFormat(r.Key), headers: headersOf(r)}
	if n := len(to.all); n > 0 {
		e.before = to.all[n-1]
	}
	canHaveFields := e.format.Kind == format.JSON || e.format.HasSchemaID()
	if canHaveFields && to.bytes+e.size <= keptBytes {
		e.value = bytes.Clone(r.Value)
		to.bytes += e.size
	}
	to.all = append(to.all, e)
}

// headersOf returns the names of the headers as an object.
func headersOf(r *record.Record) map[string]any {
	all, rest := map[string]any{}, r.Headers
	for name, _, ok := rest.Next(); ok; name, _, ok = rest.Next() {
		if len(all) == mostHeaders {
			return nil
		}
		all[string(name)] = leaf("")
	}
	return all
}

// Unread returns the number of records from the offset on.
func (c *Neighbors) Unread() int { return len(c.unread.all) }

// Sample describes the records. It returns nil if they lack the one at the offset.
func (c *Neighbors) Sample() *traffic.Sample {
	if c.Unread() == 0 || c.unread.all[0].offset != c.Offset {
		return nil
	}
	all := slices.Concat(c.read.all, c.unread.all)
	s := &traffic.Sample{Offset: c.Offset, Size: c.unread.all[0].size, Median: medianSize(all)}
	for i, e := range all {
		countFormat(s, e, len(all)-1-i)
	}
	if len(s.Formats) == 1 {
		s.Formats[0].Streaks = nil
	}
	s.Contrast = c.Compare(nil)
	return s
}

func countFormat(s *traffic.Sample, e *neighbor, later int) {
	i := slices.IndexFunc(s.Formats, func(known traffic.Sampled) bool { return known.Format == e.format })
	if i < 0 && len(s.Formats) == mostFormats {
		return
	}
	if i < 0 {
		i = len(s.Formats)
		s.Formats = append(s.Formats, traffic.Sampled{Format: e.format, Next: -1})
	}
	known := &s.Formats[i]
	known.Count++
	if e.offset < s.Offset {
		known.Read++
		return
	}
	if known.Next < 0 {
		known.Next, known.Later = e.offset, int64(later)
	}
	known.Streaks = extendStreaks(known.Streaks, e)
}

// extendStreaks adds a record to the last streak if it directly follows that, and else as a new streak if there is room.
func extendStreaks(streaks []traffic.Streak, e *neighbor) []traffic.Streak {
	n := len(streaks)
	switch {
	case n > 0 && e.before.offset == streaks[n-1].Last:
		streaks[n-1].Last = e.offset
		streaks[n-1].Count++
	case n < mostStreaks:
		streaks = append(streaks, traffic.StreakOf(e.offset))
	}
	return streaks
}

// medianSize returns the median size of the values that are not empty, or 0.
func medianSize(all []*neighbor) int {
	sizes := lists.Map(lists.Where(all, func(e *neighbor) bool { return e.size > 0 }), func(e *neighbor) int { return e.size })
	if sizes == nil {
		return 0
	}
	slices.Sort(sizes)
	return sizes[len(sizes)/2]
}

// Decode returns the JSON for a value with a schema id, or nil.
type Decode func(f format.Format, value []byte) []byte

// Compare returns the differences of the unread records. Without decode, only JSON has fields. It changes nothing, and
// needs the record at the offset.
func (c *Neighbors) Compare(decode Decode) (result traffic.Contrast) {
	usual, candidates := c.read.all, c.unread.all
	if len(usual) < Least {
		usual, candidates = slices.Concat(usual, candidates[1:]), candidates[:1]
	}
	median := medianSize(usual)
	for _, part := range parts(median, decode) {
		known := lists.Where(lists.Map(usual, part.of), func(v any) bool { return v != nil })
		if len(known) < Least {
			continue
		}
		if part.of(candidates[0]) != nil {
			result.Compared = append(result.Compared, part.name)
		}
		p := &pattern{hasNames: part.name == traffic.HeaderPart}
		p.learn(known, 0)
		result.Differences = append(result.Differences, part.differences(p, candidates)...)
	}
	for i := range result.Differences {
		d := &result.Differences[i]
		at := slices.IndexFunc(candidates, func(e *neighbor) bool { return e.offset == d.Offset })
		if d.Part == traffic.SizePart {
			d.Size, d.Usual = candidates[at].size, median
		}
		if len(candidates) == 1 { // the later ones were the pattern
			d.Later = int64(c.Unread() - 1)
		}
	}
	slices.SortStableFunc(result.Differences, func(a, b traffic.Difference) int { return cmp.Compare(a.Offset, b.Offset) })
	result.Differences = result.Differences[:min(len(result.Differences), mostDifferences)]
	return result
}

// part is one of those in which records are compared.
type part struct {
	name traffic.Part
	of   func(*neighbor) any // nil if the record cannot be compared in it
}

func parts(median int, decode Decode) []part {
	size := func(e *neighbor) any {
		switch {
		case median == 0, e.size == 0: // an empty value has a format of its own
			return nil
		case e.size >= OddSize*median:
			return leaf("large")
		}
		return leaf("usual")
	}
	headers := func(e *neighbor) any {
		if e.headers == nil {
			return nil
		}
		return e.headers
	}
	fields := func(e *neighbor) any {
		if e.value == nil {
			return nil
		}
		v := parse(e.value[e.format.Start:])
		if v == nil && decode != nil {
			return parse(decode(e.format, e.value))
		}
		return v
	}
	key := func(e *neighbor) any { return e.key }
	return []part{{traffic.SizePart, size}, {traffic.KeyPart, key}, {traffic.HeaderPart, headers}, {traffic.FieldPart, fields}}
}

// tally counts the records with a deviation.
type tally struct {
	traffic.Difference
	object *pattern
	first  int // the number of compared records up to the first one
	last   *neighbor
}

// differences returns the differences of some records from a pattern.
func (p part) differences(usual *pattern, records []*neighbor) []traffic.Difference {
	var all []*tally
	known, compared := map[deviation]*tally{}, 0
	for _, e := range records {
		v := p.of(e)
		if v == nil {
			continue
		}
		compared++
		usual.compare(v, func(d deviation) {
			d.Part = p.name
			if known[d] == nil && len(all) < mostTracked {
				known[d] = &tally{Difference: traffic.Difference{Trait: d.Trait, Offset: e.offset, Alike: -1}, object: d.object, first: compared}
				all = append(all, known[d])
			}
			if t := known[d]; t != nil && t.last != e { // the elements of an array can repeat a deviation
				t.Alike++
				t.last = e
				t.Streaks = extendStreaks(t.Streaks, e)
			}
		})
	}
	for _, t := range all {
		t.Later = int64(compared - t.first)
		if t.IsLasting() && t.Alike >= Least { // no skip passes them, and a new schema can have many differences
			t.Streaks = nil
		}
	}
	return lists.Map(withoutData(all), func(t *tally) traffic.Difference { return t.Difference })
}

// withoutData leaves out the names that can be data, because their object keeps getting new ones.
func withoutData(all []*tally) []*tally {
	isNovel := func(t *tally) bool { return t.IsAddition() && t.Alike == 0 }
	for _, same := range lists.GroupBy(lists.Where(all, isNovel), func(t *tally) *pattern { return t.object }) {
		if same[0].Offset != same[len(same)-1].Offset {
			same[0].object.isOpen = true
		}
	}
	return lists.Where(all, func(t *tally) bool {
		switch {
		case t.object == nil || !t.object.isOpen:
			return true
		case t.object.isReplaced: // it is a map, whose keys were the same for a while
			return false
		}
		return t.IsMissing || t.IsLasting()
	})
}
