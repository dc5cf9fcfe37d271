package content

import (
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/internal/value/format"
	"github.com/kscope/kscope/internal/value/msgpack"
)

// MessagePack is the format of a key or value that package msgpack has decoded.
const MessagePack value.Format = "MessagePack"

// orMessagePack returns a field that is not decoded as MessagePack, if it is that. It returns all other fields as they are.
func (f Field) orMessagePack() Field {
	const shortestSure = 9 // a number of up to 8 bytes can be a map or an array by chance
	if !f.isUnknown() || !msgpack.MayBe(f.Bytes) || len(f.Bytes) < shortestSure && format.Guess(f.Bytes) != "" {
		return f
	}
	if text := msgpack.JSON(f.Bytes); text != nil {
		f.Result = value.Result{Format: MessagePack, JSON: text}
	}
	return f
}
