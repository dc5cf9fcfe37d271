package msgpack

import (
	"bytes"
	"strconv"

	"github.com/tinylib/msgp/msgp"

	"github.com/kscope/kscope/internal/value/walk"
)

// Append appends the shortest MessagePack for a value in JSON. A number with a point or an exponent becomes a double.
func Append(dst []byte, n *walk.Node) (_ []byte, err error) {
	switch n.Kind() {
	case "null":
		return msgp.AppendNil(dst), nil
	case "boolean":
		return msgp.AppendBool(dst, n.Text[0] == 't'), nil
	case "string":
		return msgp.AppendString(dst, n.Unquote()), nil
	case "number":
		return appendNumber(dst, n)
	case "object":
		dst = msgp.AppendMapHeader(dst, uint32(len(n.Inner)))
	default:
		dst = msgp.AppendArrayHeader(dst, uint32(len(n.Inner)))
	}
	for i := 0; i < len(n.Inner) && err == nil; i++ {
		if n.Kind() == "object" {
			dst = msgp.AppendString(dst, n.Inner[i].Name)
		}
		dst, err = Append(dst, &n.Inner[i])
	}
	return dst, err
}

func appendNumber(dst []byte, n *walk.Node) ([]byte, error) {
	if v, err := strconv.ParseUint(string(n.Text), 10, 64); err == nil {
		return msgp.AppendUint64(dst, v), nil
	}
	if v, err := strconv.ParseInt(string(n.Text), 10, 64); err == nil {
		return msgp.AppendInt64(dst, v), nil
	}
	v, fits := n.Float(64)
	if !fits || !bytes.ContainsAny(n.Text, ".eE") {
		return nil, n.Expected("a number of 64 bits")
	}
	return msgp.AppendFloat64(dst, v), nil
}
