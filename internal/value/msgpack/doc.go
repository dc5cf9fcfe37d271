// Package msgpack converts between MessagePack and JSON.
//
// MessagePack has no magic number, and almost any few bytes are a valid value. So the format is only certain for a map or an
// array that spans all bytes, and contains a text, a timestamp or a double of a usual size. Bytes become base64. Timestamps and
// numbers that JSON lacks become texts, and so do keys that are numbers. Other extensions are the base64 of their encoding.
package msgpack
