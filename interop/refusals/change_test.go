package refusals

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/record"
)

// change sets one field to another value.
type change struct {
	text  string
	apply func()
}

// changer lists the possible changes of a request. The lists are the same for all nodes.
type changer struct {
	layout *layout.Layout // a copy in which a change can allow null
	name   string         // that no other case uses
	fields [][]change
}

// changeOne changes a random field of a body, and returns the layout that encodes the result.
func changeOne(rng *rand.Rand, l *layout.Layout, fields object, name string) (changed *layout.Layout, text string) {
	own := *l
	own.Ops = slices.Clone(l.Ops)
	c := &changer{layout: &own, name: name}
	c.addStruct(0, fields, "")
	if len(c.fields) == 0 {
		return l, "unchanged"
	}
	values := c.fields[rng.IntN(len(c.fields))]
	chosen := values[rng.IntN(len(values))]
	chosen.apply()
	return c.layout, chosen.text
}

// add adds a field with its possible values.
func (c *changer) add(path string, values []any, set func(any)) {
	var all []change
	for _, v := range values {
		text := fmt.Sprint(v)
		switch v := v.(type) {
		case string:
			text = fmt.Sprintf("%.12q", strings.Replace(v, c.name, "", 1))
		case []any:
			text = fmt.Sprintf("[%d]", len(v))
		case assigned:
			text = "next"
		case nil:
			text = "null"
		}
		all = append(all, change{strings.TrimPrefix(path, ".") + "=" + text, func() { set(v) }})
	}
	c.fields = append(c.fields, all)
}

func (c *changer) addStruct(parent int, fields object, path string) {
	l := c.layout
	for op := range l.Fields(parent) {
		key := l.Info[op].Key
		c.addValue(op, fields[key], path+"."+key, func(v any) { fields[key] = v })
	}
	if l.Schema.FlexibleAt(l.Version) {
		c.add(path+".tag", []any{0, 1, 99}, func(tag any) {
			fields[body.TagsKey] = []any{object{"tag": tag, "data": make([]byte, 16)}}
		})
	}
}

func (c *changer) addValue(op int, old any, path string, set func(any)) {
	var values []any
	switch kind := c.layout.Ops[op].Kind; {
	case kind == layout.Bool:
		values = []any{old != true}
	case kind.IsInt():
		values = numbers(path, kind, old)
	case kind == layout.Float64:
		values = []any{-1, 0, 0.5, 1e30}
	case kind == layout.UUID:
		values = []any{"AAAAAAAAAAAAAAAAAAAAAA", "MkU3OEVBNTcwNTJENDM2Qg"}
	case kind.IsString():
		values = []any{nil, "", c.name + "other", c.name + "a b(", c.name + strings.Repeat("x", 300), c.name + strings.Repeat("y", 5000)}
	case kind.IsRecords():
		values = []any{nil, ""}
		c.addBatch(old.(*batch), path)
	case kind.IsBytes():
		values = []any{nil, "", "/w=="}
	case kind.IsArray():
		values = []any{nil, []any{}}
		elements, _ := old.([]any)
		for i := range elements {
			values = append(values, append(slices.Clone(elements), elements[i]))
			c.addValue(op+1, elements[i], fmt.Sprintf("%s[%d]", path, i), func(v any) { elements[i] = v })
		}
	default:
		fields, ok := old.(object)
		if ok {
			c.addStruct(op, fields, path)
		}
		if kind != layout.NullableStruct {
			return
		}
		values = []any{nil}
	}
	c.add(path, values, func(v any) {
		c.layout.Ops[op].Nullable = c.layout.Ops[op].Nullable || v == nil
		set(v)
	})
}

// numbers returns other values of an integer. None makes a node wait long or create many partitions.
func numbers(path string, kind layout.Kind, old any) []any {
	lowest, highest := kind.Range()
	if n, ok := old.(assigned); ok { // a small number could be the right one on only one of the nodes
		return []any{n + 1, -1, -2, min(highest, 1<<30)}
	}
	values := []any{-7, -3, -2, -1, 0, 1, 2, 3, 4, lowest}
	isCostly := func(name string) bool { return strings.HasSuffix(path, "."+name) }
	if !slices.ContainsFunc([]string{"maxWaitMs", "numPartitions", "count"}, isCostly) {
		values = append(values, 99, highest)
	}
	if n, err := strconv.Atoi(fmt.Sprint(old)); err == nil {
		values = slices.DeleteFunc(values, func(v any) bool { return v == n })
	}
	return values
}

func (c *changer) addBatch(b *batch, path string) {
	set := func(fields object, key string, values ...any) {
		c.add(path+"."+key, values, func(v any) { fields[key] = v })
	}
	for _, key := range []string{"baseOffset", "partitionLeaderEpoch", "lastOffsetDelta", "producerId", "producerEpoch", "baseSequence"} {
		set(b.fields, key, numbers(key, layout.Int16, b.fields[key])...)
	}
	const nanoseconds = 1 << 60
	set(b.fields, "baseTimestamp", -2, -1, 0, nanoseconds)
	set(b.fields, "maxTimestamp", -2, -1, 0, nanoseconds)
	set(b.fields, "attributes", 0, 1, 2, 3, 4, 8, 16, 32, 64, 128)
	last := b.fields["records"].([]any)[1].(object)
	set(last, "offsetDelta", -1, 0, 5)
	set(last, "timestampDelta", -1, 1000, math.MaxInt32)
	set(last, "value", nil, "")
	set(last, "headers", []any{object{"key": "", "value": nil}}, []any{object{"key": "a"}, object{"key": "a"}})

	damages := batchDamages()
	for _, name := range slices.Sorted(maps.Keys(damages)) {
		var all []change
		for _, n := range damages[name].values {
			all = append(all, change{fmt.Sprintf("%s.%s=%d", path[1:], name, n), func() {
				b.damage = func(data []byte) []byte { return damages[name].apply(data, n) }
			}})
		}
		c.fields = append(c.fields, all)
	}
}

// damage is a change that an encoder does not make.
type damage struct {
	values []int
	apply  func(batch []byte, value int) []byte
}

func batchDamages() map[string]damage {
	// add changes the int32 at an offset. For a shorter field, that is the one which ends with it.
	add := func(at int) func([]byte, int) []byte {
		return func(b []byte, n int) []byte {
			binary.BigEndian.PutUint32(b[at:], binary.BigEndian.Uint32(b[at:])+uint32(n))
			if at > record.CRCAt { // the CRC covers the field
				binary.BigEndian.PutUint32(b[record.CRCAt:], record.Checksum(b))
			}
			return b
		}
	}
	return map[string]damage{
		"batchLength+":  {[]int{-1000, -40, -1, 1, 12}, add(record.LengthAt)},
		"crc+":          {[]int{1}, add(record.CRCAt)},
		"count+":        {[]int{-2, -1, 1}, add(record.CountAt)},
		"codec+":        {[]int{1, 2, 3, 4, 5}, add(record.AttributesAt - 2)},
		"firstByte+":    {[]int{-2, 2}, add(record.HeaderLen - 3)},
		"magic":         {[]int{-1, 0, 1, 3}, func(b []byte, n int) []byte { b[record.MagicAt] = byte(n); return b }},
		"repeatedBytes": {[]int{1, 20, 1000}, func(b []byte, n int) []byte { return append(b, b[:min(n, len(b))]...) }},
	}
}
