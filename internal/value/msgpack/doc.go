// Package msgpack converts MessagePack to JSON.
//
// MessagePack has no mark, and each short run of bytes is some value of it. So only a map or an array counts, which takes all
// bytes and has a text in it. Bytes become base64, timestamps and numbers that JSON lacks become texts, and so do keys that are
// numbers. Other extensions are the base64 of their encoding.
package msgpack
