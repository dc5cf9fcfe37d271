package msgpack

import (
	"errors"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/tinylib/msgp/msgp"

	"github.com/kscope/kscope/internal/protocol/wire"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/jsonform"
)

// MayBe reports whether some bytes begin like a map or an array that is not empty.
func MayBe(data []byte) bool {
	return len(data) > 2 && (data[0] > 0x80 && data[0] <= 0x9f || data[0] >= 0xdc && data[0] <= 0xdf)
}

// JSON returns the JSON for some bytes, or nil if they are probably no MessagePack.
func JSON(data []byte) []byte {
	if !MayBe(data) {
		return nil
	}
	c := converter{rest: data}
	if c.value(0) != nil || len(c.rest) > 0 || !c.hasText {
		return nil
	}
	return c.json
}

var errInvalid = errors.New("no MessagePack within the limits")

// converter appends the values at the beginning of rest to json.
type converter struct {
	rest, json []byte
	hasText    bool
}

func (c *converter) value(depth int) error {
	if depth > walk.MaxDepth || len(c.json) > walk.MaxJSON {
		return errInvalid
	}
	switch typ := msgp.NextType(c.rest); typ {
	case msgp.MapType:
		return c.container(msgp.ReadMapHeaderBytes, "{}", depth)
	case msgp.ArrayType:
		return c.container(msgp.ReadArrayHeaderBytes, "[]", depth)
	case msgp.StrType:
		return c.text()
	default:
		return c.scalar(typ)
	}
}

func (c *converter) container(readHeader func([]byte) (uint32, []byte, error), brackets string, depth int) (err error) {
	var count uint32
	count, c.rest, err = readHeader(c.rest)
	c.json = append(c.json, brackets[0])
	for i := uint32(0); i < count && err == nil; i++ {
		if i > 0 {
			c.json = append(c.json, ',')
		}
		if brackets == "{}" {
			err = c.key()
		}
		if err == nil {
			err = c.value(depth + 1)
		}
	}
	c.json = append(c.json, brackets[1])
	return err
}

func (c *converter) key() (err error) {
	switch typ := msgp.NextType(c.rest); typ {
	case msgp.StrType:
		err = c.text()
	case msgp.IntType, msgp.UintType:
		c.json = append(c.json, '"')
		err = c.scalar(typ)
		c.json = append(c.json, '"')
	default:
		err = errInvalid
	}
	c.json = append(c.json, ':')
	return err
}

func (c *converter) text() error {
	text, rest, err := msgp.ReadStringZC(c.rest)
	if err != nil || !utf8.Valid(text) {
		return errInvalid
	}
	c.rest = rest
	c.hasText = c.hasText || len(text) > 0 && wire.IsText(text)
	c.json = jsonform.AppendString(c.json, text)
	return nil
}

func (c *converter) scalar(typ msgp.Type) error {
	if typ == msgp.InvalidType {
		return errInvalid
	}
	// Skip checks the length, so that the library allocates no more than the bytes that are there.
	rest, err := msgp.Skip(c.rest)
	if err != nil {
		return err
	}
	encoded := c.rest[:len(c.rest)-len(rest)]
	var v any = encoded
	if typ != msgp.ExtensionType {
		v, _, err = msgp.ReadIntfBytes(c.rest)
	} else if at, _, err := msgp.ReadTimeUTCBytes(encoded); err == nil { // NextType overlooks a timestamp at the end of the bytes
		v = at
	}
	c.rest = rest
	switch v := v.(type) {
	case nil:
		c.json = append(c.json, "null"...)
	case bool:
		c.json = strconv.AppendBool(c.json, v)
	case int64:
		c.json = strconv.AppendInt(c.json, v, 10)
	case uint64:
		c.json = strconv.AppendUint(c.json, v, 10)
	case float32:
		c.json = walk.AppendFloat32(c.json, v)
	case float64:
		c.json = jsonform.AppendFloat(c.json, v)
	case time.Time:
		c.json = walk.AppendTime(c.json, v.Unix(), int64(v.Nanosecond()), time.RFC3339Nano)
	case []byte:
		c.json = walk.AppendBase64(c.json, v)
	default:
		c.json = walk.AppendBase64(c.json, encoded)
	}
	return err
}
