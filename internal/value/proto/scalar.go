package proto

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/layout"
)

// contents returns a valid field without its tag and length.
func contents(b []byte) []byte {
	tag, n := binary.Uvarint(b)
	if protowire.Type(tag&7) == protowire.BytesType {
		_, size := binary.Uvarint(b[n:])
		n += size
	}
	return b[n:]
}

func varint(b []byte) uint64 {
	v, _ := binary.Uvarint(b)
	return v
}

func zeroOf(t protowire.Type) []byte {
	if t == protowire.BytesType {
		return nil
	}
	return make([]byte, 8)
}

func scalarOf(t descriptorpb.FieldDescriptorProto_Type) (walk.Scalar, protowire.Type) {
	le, name := binary.LittleEndian, strings.ToLower(strings.TrimPrefix(t.String(), "TYPE_"))
	of := func(json func(dst, b []byte) []byte) walk.Scalar { return walk.Scalar{Type: name, JSON: json} }
	signed := func(read func(b []byte) int64) walk.Scalar {
		return of(func(dst, b []byte) []byte { return strconv.AppendInt(dst, read(b), 10) })
	}
	switch name {
	case "double":
		return of(func(dst, b []byte) []byte { return jsonform.AppendFloat(dst, math.Float64frombits(le.Uint64(b))) }), protowire.Fixed64Type
	case "float":
		return of(func(dst, b []byte) []byte { return walk.AppendFloat32(dst, math.Float32frombits(le.Uint32(b))) }), protowire.Fixed32Type
	case "int32":
		return signed(func(b []byte) int64 { return int64(int32(varint(b))) }), protowire.VarintType
	case "int64":
		return signed(func(b []byte) int64 { return int64(varint(b)) }), protowire.VarintType
	case "uint32":
		return signed(func(b []byte) int64 { return int64(uint32(varint(b))) }), protowire.VarintType
	case "uint64":
		return of(func(dst, b []byte) []byte { return strconv.AppendUint(dst, varint(b), 10) }), protowire.VarintType
	case "sint32":
		return signed(func(b []byte) int64 { return protowire.DecodeZigZag(varint(b) & math.MaxUint32) }), protowire.VarintType
	case "sint64":
		return signed(func(b []byte) int64 { return protowire.DecodeZigZag(varint(b)) }), protowire.VarintType
	case "fixed32":
		return signed(func(b []byte) int64 { return int64(le.Uint32(b)) }), protowire.Fixed32Type
	case "sfixed32":
		return signed(func(b []byte) int64 { return int64(int32(le.Uint32(b))) }), protowire.Fixed32Type
	case "fixed64":
		return of(func(dst, b []byte) []byte { return strconv.AppendUint(dst, le.Uint64(b), 10) }), protowire.Fixed64Type
	case "sfixed64":
		return signed(func(b []byte) int64 { return int64(le.Uint64(b)) }), protowire.Fixed64Type
	case "bool":
		return of(func(dst, b []byte) []byte { return strconv.AppendBool(dst, varint(b) != 0) }), protowire.VarintType
	case "string":
		return walk.String(), protowire.BytesType
	}
	return walk.Bytes("bytes"), protowire.BytesType
}

// enumOf returns the type of an enum. A number without a name stays a number.
func enumOf(name string, e *descriptorpb.EnumDescriptorProto) walk.Scalar {
	names := map[int32][]byte{}
	for _, v := range slices.Backward(e.Value) { // the first of several names counts
		names[v.GetNumber()] = jsonform.AppendString(nil, []byte(v.GetName()))
	}
	if name == "google.protobuf.NullValue" {
		names[0] = []byte("null")
	}
	return walk.Scalar{Type: "enum", JSON: func(dst, b []byte) []byte {
		n := int32(varint(b))
		if text, ok := names[n]; ok {
			return append(dst, text...)
		}
		return strconv.AppendInt(dst, int64(n), 10)
	}}
}

// addHeads adds headOp and endOp.
func addHeads(l *layout.Layout) {
	tag := walk.Scalar{Type: "varint", Show: func(b []byte) string {
		number, typ, n := protowire.ConsumeTag(b)
		if typ != protowire.BytesType {
			return fmt.Sprintf("field %d", number)
		}
		return fmt.Sprintf("field %d, length %d", number, varint(b[n:]))
	}}
	walk.AddLeaf(l, walk.Place{Name: "tag", About: "number and wire type of the field, and how many bytes follow"}, tag)
	walk.AddLeaf(l, walk.Place{Name: "end", About: "end of the group"}, tag)
}

func isBare(name string) bool {
	rest, ok := strings.CutPrefix(name, "google.protobuf.")
	return name == "google.type.Decimal" || ok && slices.Contains([]string{"Struct", "Value", "ListValue", "BoolValue", "BytesValue",
		"DoubleValue", "FloatValue", "Int32Value", "Int64Value", "StringValue", "UInt32Value", "UInt64Value"}, rest)
}

// small contains the fields 1 to 4 of a message that has a text.
type small struct {
	n     [5]int64
	bytes []byte
}

func readSmall(b []byte) (s small, ok bool) {
	for len(b) > 0 {
		number, typ, size := protowire.ConsumeField(b)
		switch {
		case size < 0 || int(number) >= len(s.n):
			return s, false
		case typ == protowire.VarintType:
			s.n[number] = int64(varint(contents(b[:size])))
		case typ == protowire.BytesType && number == 1:
			s.bytes = contents(b[:size])
		default:
			return s, false
		}
		b = b[size:]
	}
	return s, true
}

// textOf returns the text function of a message, or nil.
func textOf(name string) func(dst, b []byte) ([]byte, bool) {
	write := map[string]func(dst []byte, s small) ([]byte, bool){
		"google.protobuf.Timestamp": appendTimestamp,
		"google.protobuf.Duration":  appendDuration,
		"google.type.Date":          appendDate,
		"google.type.TimeOfDay":     appendTimeOfDay,
		"confluent.type.Decimal":    appendDecimal,
	}[name]
	if write == nil {
		return nil
	}
	return func(dst, b []byte) ([]byte, bool) {
		if s, ok := readSmall(b); ok {
			return write(dst, s)
		}
		return dst, false
	}
}

// show returns the function that shows a field with the message in trees, or nil.
func (m *Message) show() func(b []byte) string {
	if m.text == nil {
		return nil
	}
	return func(b []byte) string {
		if _, typ, size := protowire.ConsumeField(b); size != len(b) || typ != protowire.BytesType {
			return ""
		}
		text, _ := m.text(nil, contents(b))
		return strings.Trim(string(text), `"`)
	}
}

// fraction returns the layout of nanoseconds with 0, 3, 6 or 9 digits.
func fraction(nanos int64) string {
	switch {
	case nanos == 0:
		return ""
	case nanos%1e6 == 0:
		return ".000"
	case nanos%1e3 == 0:
		return ".000000"
	}
	return ".000000000"
}

func appendTimestamp(dst []byte, s small) ([]byte, bool) {
	if !walk.IsTime(s.n[1]) || s.n[2] < 0 || s.n[2] >= 1e9 {
		return dst, false
	}
	return walk.AppendTime(dst, s.n[1], s.n[2], "2006-01-02T15:04:05"+fraction(s.n[2])+"Z"), true
}

func appendDuration(dst []byte, s small) ([]byte, bool) {
	seconds, nanos, sign := s.n[1], s.n[2], ""
	if seconds < 0 || nanos < 0 {
		seconds, nanos, sign = -seconds, -nanos, "-"
	}
	if seconds < 0 || nanos < 0 || nanos >= 1e9 {
		return dst, false
	}
	return fmt.Appendf(dst, `"%s%d%ss"`, sign, seconds, fmt.Sprintf(".%09d", nanos)[:len(fraction(nanos))]), true
}

func appendDate(dst []byte, s small) ([]byte, bool) {
	text := fmt.Sprintf("%04d-%02d-%02d", s.n[1], s.n[2], s.n[3])
	if _, err := time.Parse(time.DateOnly, text); err != nil || s.n[4] != 0 {
		return dst, false
	}
	return strconv.AppendQuote(dst, text), true
}

func appendTimeOfDay(dst []byte, s small) ([]byte, bool) {
	if uint64(s.n[1]) > 23 || uint64(s.n[2]) > 59 || uint64(s.n[3]) > 59 || uint64(s.n[4]) >= 1e9 {
		return dst, false
	}
	return walk.AppendTime(dst, s.n[1]*3600+s.n[2]*60+s.n[3], s.n[4], time.TimeOnly+fraction(s.n[4])), true
}

func appendDecimal(dst []byte, s small) ([]byte, bool) {
	if len(s.bytes) > walk.MaxDecimal {
		return dst, false
	}
	return walk.AppendDecimal(dst, s.bytes, int(int32(s.n[3]))), true
}
