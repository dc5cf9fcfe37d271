package capture

import "github.com/kscope/kscope/capture/pcap"

// A file of Writer can be read together with its original, as when a pattern of the shell matches both.
// Its connections have the same addresses and times, but sequence numbers that count from 0.

// isRecorded reports whether a segment from another file belongs to such a copy of f, and counts it.
func (a *Assembler) isRecorded(f *flow, s side, p *pcap.Segment) bool {
	e, o := &f.ends[s], &f.ends[s.other()]
	if p.Flags&(pcap.SYN|pcap.ACK) == pcap.SYN && p.Seq == 0 {
		original := e.known && isRandom(e.next-uint32(e.sent)) || o.known && isRandom(o.next-uint32(o.sent))
		f.recorded = original && !p.Time.Before(f.opened) && !p.Time.After(f.last)
		if f.recorded {
			a.Stats.Connections++
			a.Stats.Copies++
		}
		return f.recorded
	}
	if !f.recorded || p.Flags&pcap.SYN != 0 && p.Seq != 0 {
		return false
	}
	if !e.known {
		return !isRandom(p.Seq)
	}
	return distance(p.Seq, uint32(e.sent)) < distance(p.Seq, e.next)
}

// wasRecorded is like isRecorded for the last connection with a key, which has ended.
func (a *Assembler) wasRecorded(key flowKey, s side, p *pcap.Segment) bool {
	f, ok := a.copies.ended.get(key.hash())
	return ok && f.origin != p.Origin && f.key() == key && !p.Time.After(f.last) && a.isRecorded(f, s, p)
}

// distance returns the difference of two sequence numbers, which wrap around.
func distance(a, b uint32) uint32 { return min(a-b, b-a) }
