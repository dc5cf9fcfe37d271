// Package pcap reads packets from capture files and network interfaces, and finds the
// TCP segments in them.
//
// A Reader reads the formats pcap and pcapng, also compressed with gzip, zstd, xz, bzip2 or
// lz4, joined with cat, or with tcpdump's messages before, between and after the packets. Its
// errors name other formats, and how to convert them.
//
// A Decoder removes the link and IP headers of a packet, and those of VLANs, MPLS, PPPoE,
// VXLAN, Geneve, IP-in-IP, GRE and ERSPAN, also nested. It counts the packets that have no TCP
// segment by their reason.
//
// Packets may be truncated, as
// those of tcpdump -s 128: a Segment has the length of its payload on the wire beside
// the bytes that were captured.
//
// The package does not reassemble TCP streams; package capture does.
package pcap
