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
	WiFi     Link = 105 // IEEE 802.11 without encryption, as Windows captures it
	NFLOG    Link = 239 // Linux, netfilter
	PKTAP    Link = 258 // macOS, interface "any"

	linkPPP        Link = 9
	linkPPPSerial  Link = 50
	linkHDLC       Link = 104
	linkRadiotap   Link = 127
	linkPKTAPApple Link = 149 // the number that macOS itself writes
)

// Supported reports whether a Decoder can read packets of the type.
func (l Link) Supported() bool {
	switch l {
	case Null, Ethernet, rawBSD, rawOther, Raw, Loop, Cooked, IPv4, IPv6, Cooked2,
		WiFi, NFLOG, PKTAP, linkPPP, linkPPPSerial, linkHDLC, linkRadiotap, linkPKTAPApple:
		return true
	}
	return false
}

// String returns the number of the type.
func (l Link) String() string { return strconv.Itoa(int(l)) }

// Name describes the type for users: its number and, for some that are not supported, their name.
func (l Link) Name() string {
	name := "link type " + l.String()
	switch l {
	case 117:
		return name + " (pflog)"
	case 189, 220, 249:
		return name + " (USB)"
	case 192:
		return name + " (PPI)"
	case 197:
		return name + " (ERF)"
	case 252:
		return name + " (Wireshark's exported PDUs)"
	case 253:
		return name + " (netlink)"
	case 290:
		return name + " (Windows ETW)"
	}
	return name
}

// Source is a source of packets: a Reader or an Interface.
type Source interface {
	// Next reads the next packet into p. At the end the error is io.EOF.
	Next(p *Packet) error
}

// Segments iterates over the TCP segments in the packets of a source. A segment is valid
// until the next one. The last value is an error, unless the source ended.
func Segments(source Source) iter.Seq2[*Segment, error] { return new(Decoder).Segments(source) }

// Segments is like the function Segments, and counts the packets in d.
func (d *Decoder) Segments(source Source) iter.Seq2[*Segment, error] {
	return func(yield func(*Segment, error) bool) {
		var p Packet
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
