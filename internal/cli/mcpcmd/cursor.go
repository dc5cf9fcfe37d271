package mcpcmd

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lazy"
)

// cursor describes the records of a topic that a page has left out, so that the next page has the same ones
// whatever has arrived since. Its text is their timestamps and their offsets: FIRST_LAST+PARTITION@FIRST-LAST+…
type cursor struct {
	times   span
	offsets map[int32]span
}

type span struct {
	first, last int64
	isSet       bool
}

func (s span) with(n int64) span {
	if !s.isSet {
		return span{n, n, true}
	}
	return span{min(s.first, n), max(s.last, n), true}
}

// add adds the JSON of a record.
func (c *cursor) add(line []byte) {
	r := struct {
		Partition         int32
		Offset, Timestamp int64
	}{Timestamp: -1}
	if json.Unmarshal(line, &r) != nil {
		c.offsets = nil
	}
	if c.offsets != nil {
		c.times, c.offsets[r.Partition] = c.times.with(r.Timestamp), c.offsets[r.Partition].with(r.Offset)
	}
}

// text returns "" if the cursor is nil, incomplete or too long.
func (c *cursor) text() string {
	if c == nil || c.offsets == nil {
		return ""
	}
	text := fmt.Appendf(nil, "%d_%d", c.times.first, c.times.last)
	for _, p := range slices.Sorted(maps.Keys(c.offsets)) {
		text = fmt.Appendf(text, "+%d@%d-%d", p, c.offsets[p].first, c.offsets[p].last)
	}
	if len(text) > mostCursor {
		return ""
	}
	return string(text)
}

var cursorSyntax = lazy.Compile(`^(-?\d{1,18})_(-?\d{1,18})\+([\d@+-]+)$`)

// resume limits a call to the records of its cursor. It replaces times such as -2h, which have moved on.
func (c *call) resume(a *recordArguments) {
	m := cursorSyntax().FindStringSubmatch(a.Cursor)
	if m == nil || a.File != "" {
		c.refuse("expected the cursor of an earlier result for a topic of the cluster, found %q", a.Cursor)
		return
	}
	bounds := []*string{&a.From, &a.To}
	if a.Latest { // an earlier end would be that of another table
		bounds = bounds[:1]
	}
	for i, bound := range bounds {
		if _, err := strconv.Atoi(*bound); err != nil && strings.ContainsAny(*bound, "0123456789") {
			ms, _ := strconv.ParseInt(m[1+i], 10, 64) // the syntax is valid
			*bound = time.UnixMilli(ms).UTC().Format(time.RFC3339Nano)
		}
	}
	a.Count, a.Offset = 0, nil
	c.set("ranges", strings.ReplaceAll(m[3], "+", ","))
}
