// Package capture finds Kafka's requests and responses in captured packets.
//
// An Assembler receives TCP segments and returns exchanges:
//
//	segments → stream → frames → exchanges
//
// # Streams
//
// Segments are put into the order in which their receiver saw them: by sequence numbers
// within a direction, and by acknowledgements between the two. Retransmissions and
// duplicates are dropped. A segment that does not arrive becomes a gap of known length.
//
// # Frames
//
// The size of a frame gives its end, so that a gap costs only the bytes in it, and packets
// that were truncated by the capturing program still have exact sizes and times. If a gap
// covers the beginning of a frame, or the capture began in the middle of a connection,
// the next frame is found by its contents.
//
// Connections are recognized as Kafka's by their first request, on any port. A frame that leaves a
// doubt, because it has no client id or is truncated, counts when a response or another request
// confirms it. The headers of the PROXY protocol, SOCKS5 and HTTP CONNECT are skipped, and provide
// the addresses.
//
// # Copies
//
// A connection counts once if it was captured before and after a translation of its addresses, inside
// and outside a tunnel, or by two machines. It has the addresses that were captured first. So does one whose
// directions have different addresses, as on a bridge that translates them.
//
// Connections with TLS are decrypted by package capture/tls if their secrets are known.
// Otherwise, a Conn has what their handshakes reveal.
//
// # TCP as evidence
//
// With Assembler.Observed, each exchange has a [Transit], and each connection a series of [Interval]s:
// round trips, retransmissions, stalls and closed windows. The round trip is the sum of the fastest
// acknowledgements in both directions, so the place of the capture does not matter. Bytes that the
// capture lacks were lost on the path only if their receiver does not acknowledge them. A repeated packet
// is a retransmission only if its IP id or its time shows that it was sent again.
//
// # Guarantees
//
// Every request ends exactly once, with one of the outcomes of package exchange. Every connection is
// counted in Stats. Memory is
// bounded and does not depend on the length of a capture.
//
// # Design
//
// Long frames share their memory. A buffer for each connection would grow with the number
// of consumers. If more than 80 MiB of frames are incomplete or wait for a response,
// further ones keep only their beginning, and the rest counts as missing.
package capture
