// Package vector writes and verifies test vectors: JSON Lines with the bytes and the JSON
// of messages.
//
// Deprecated: The package keeps existing programs working and gets no new features. Use
// kscope vectors and kscope verify.
package vector
