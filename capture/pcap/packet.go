package pcap

import (
	"io"
	"iter"
	"strconv"
	"time"
)

// Packet is a captured packet.
type Packet struct {
	Time time.Time
	Link Link   // the format of Data
	Data []byte // captured bytes; valid until the next packet is read
	Len  int    // length on the wire, at least len(Data)
	// Comment is the text that a pcapng file has for the packet.
	Comment string
	// Origin is the same for packets of one file, and differs between files. Their times can be
	// from different clocks.
	Origin int
}

// Link is the type of the headers that packets begin with, as registered at
// https://www.tcpdump.org/linktypes.html.
type Link uint32

// The supported link types.
const (
	Null     Link = 0 // loopback of BSD and macOS: address family in the host's byte order
	Ethernet Link = 1
	rawBSD   Link = 12 // other numbers for Raw, which some systems write into files
	rawOther Link = 14
	Raw      Link = 101 // IPv4 or IPv6 without a link header
	Loop     Link = 108 // like Null in network byte order
	Cooked   Link = 113 // Linux, interface "any"
	IPv4     Link = 228
	IPv6     Link = 229
	Cooked2  Link = 276
)

// Supported reports whether a Decoder can read packets of the type.
func (l Link) Supported() bool {
	switch l {
	case Null, Ethernet, rawBSD, rawOther, Raw, Loop, Cooked, IPv4, IPv6, Cooked2:
		return true
	}
	return false
}

// String returns the number of the type.
func (l Link) String() string { return strconv.Itoa(int(l)) }

// Source is a source of packets: a Reader or an Interface.
type Source interface {
	// Next reads the next packet into p. At the end the error is io.EOF.
	Next(p *Packet) error
}

// Segments iterates over the TCP segments in the packets of a source. A segment is valid
// until the next one. The last value is an error, unless the source ended.
func Segments(source Source) iter.Seq2[*Segment, error] {
	return func(yield func(*Segment, error) bool) {
		var p Packet
		var d Decoder
		var s Segment
		for {
			if err := source.Next(&p); err != nil {
				if err != io.EOF {
					yield(nil, err)
				}
				return
			}
			if d.Decode(&p, &s) && !yield(&s, nil) {
				return
			}
		}
	}
}
