package pcap

import "net/netip"

// Limits on the fragments that wait for others. TCP avoids fragments, so there are few.
const (
	maxFragmented = 64      // packets
	maxIP         = 1 << 16 // bytes of a packet
)

// fragments joins the fragments of IP packets.
type fragments struct {
	packets map[fragmentKey]*fragmented
	oldest  []fragmentKey // in the order of their first fragment
	joined  int64         // earlier fragments of the packets that add has returned
}

// fragmentKey identifies the packet that a fragment belongs to.
type fragmentKey struct {
	src, dst netip.Addr
	id       uint32
}

// fragmented is an incomplete packet.
type fragmented struct {
	data    []byte
	have    []bool // for each unit of 8 bytes
	got     int    // units that are there
	end     int    // length of the packet; 0 while unknown
	packets int64  // captured ones that it consists of
}

// add adds a fragment and returns the packet's payload if that is now complete. Truncated
// fragments are ignored.
func (f *fragments) add(key fragmentKey, offset int, data []byte, full int, more bool) []byte {
	if len(data) < full || offset+full > maxIP || full <= 0 || more && full%8 != 0 {
		return nil
	}
	p := f.packets[key]
	if p == nil {
		p = f.begin(key)
	}
	if !more {
		p.end = offset + full
	}
	p.put(offset, data[:full])
	if p.end == 0 || p.got < (p.end+7)/8 {
		p.packets += 1 + f.joined // a fragment can be in a fragmented tunnel
		return nil
	}
	delete(f.packets, key)
	f.joined += p.packets
	return p.data[:min(p.end, len(p.data))]
}

func (f *fragments) begin(key fragmentKey) *fragmented {
	if f.packets == nil {
		f.packets = map[fragmentKey]*fragmented{}
	}
	if len(f.oldest) >= maxFragmented {
		delete(f.packets, f.oldest[0])
		f.oldest = append(f.oldest[:0], f.oldest[1:]...)
	}
	p := &fragmented{}
	f.packets[key] = p
	f.oldest = append(f.oldest, key)
	return p
}

func (p *fragmented) put(offset int, data []byte) {
	end := offset + len(data)
	if end > len(p.data) {
		p.data = append(p.data, make([]byte, end-len(p.data))...)
	}
	copy(p.data[offset:], data)
	units := (end + 7) / 8
	if units > len(p.have) {
		p.have = append(p.have, make([]bool, units-len(p.have))...)
	}
	for i := offset / 8; i < units; i++ {
		if !p.have[i] {
			p.have[i] = true
			p.got++
		}
	}
}
