package pcap

import (
	"fmt"
	"strconv"
	"strings"
)

// Ports are ranges of TCP ports, each with its first and last one. Without ranges, all ports match.
type Ports [][2]uint16

// MaxPortRanges is the largest number of ranges for an Interface.
const MaxPortRanges = 256

// ParsePorts parses a list such as "9092,19092-19094".
func ParsePorts(list string) (Ports, error) {
	var ports Ports
	for item := range strings.SplitSeq(list, ",") {
		from, to, ok := strings.Cut(item, "-")
		if !ok {
			to = from
		}
		first, err1 := strconv.ParseUint(strings.TrimSpace(from), 10, 16)
		last, err2 := strconv.ParseUint(strings.TrimSpace(to), 10, 16)
		if err1 != nil || err2 != nil || first == 0 || last < first {
			return nil, fmt.Errorf("expected a port from 1 to 65535 or a range such as 9092-9094, found %q", item)
		}
		ports = append(ports, [2]uint16{uint16(first), uint16(last)})
	}
	return ports, nil
}

// Match reports whether a segment is from or to one of the ports.
func (p Ports) Match(s *Segment) bool {
	src, dst := s.Src.Port(), s.Dst.Port()
	for _, r := range p {
		if r[0] <= src && src <= r[1] || r[0] <= dst && dst <= r[1] {
			return true
		}
	}
	return len(p) == 0
}
