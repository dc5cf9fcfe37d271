package row

import (
	"encoding/json"
	"strconv"
	"time"
)

// AppendJSON appends the fields of r as members of a JSON object without the braces.
// Durations are in milliseconds, and null if a message is missing. Fields that most exchanges
// lack, such as groups, are omitted if they are empty, and follow the others.
func (r *Row) AppendJSON(dst []byte) []byte {
	start := len(dst)
	for _, optional := range [...]bool{false, true} {
		for i := range definitions {
			if d := definitions[i]; (d.empty == "") == optional {
				dst = d.appendMember(dst, r, len(dst) > start)
			}
		}
	}
	return dst
}

func (d *definition) appendMember(dst []byte, r *Row, comma bool) []byte {
	b := dst
	if comma {
		b = append(b, ',')
	}
	b = append(append(append(b, '"'), d.Name...), '"', ':')
	switch whole := d.json(r, b); {
	case len(whole) > len(b):
		return whole
	case d.empty != "":
		return append(b, d.empty...)
	}
	return b[:len(dst)]
}

func (r *Row) appendTime(dst []byte) []byte {
	if r.Sent == 0 || r.Received == 0 {
		return dst
	}
	return appendMilliseconds(dst, r.Time)
}

func appendMilliseconds(dst []byte, d time.Duration) []byte {
	return strconv.AppendFloat(dst, float64(d)/float64(time.Millisecond), 'f', -1, 64)
}

// appendList appends a JSON array, or nothing for an empty list.
func appendList[T any](dst []byte, list []T, element func([]byte, T) []byte) []byte {
	if len(list) == 0 {
		return dst
	}
	before := byte('[')
	for _, v := range list {
		dst, before = element(append(dst, before), v), ','
	}
	return append(dst, ']')
}

func appendNumber(dst []byte, n int) []byte { return strconv.AppendInt(dst, int64(n), 10) }

// appendText appends a JSON string. Most texts need no escapes.
func appendText(dst []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c == '"' || c == '\\' || c >= 0x7f {
			b, _ := json.Marshal(s) // a string has no error
			return append(dst, b...)
		}
	}
	return append(append(append(dst, '"'), s...), '"')
}
