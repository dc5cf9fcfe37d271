// Package msgpack converts between MessagePack and JSON.
//
// MessagePack has no mark, and each short run of bytes is some value of it. So it is only sure for a map or an array that takes
// all bytes, and has a text, a timestamp or a double of a usual size in it. Bytes become base64. Timestamps and numbers that JSON
// lacks become texts, and so do keys that are numbers. Other extensions are the base64 of their encoding.
package msgpack
