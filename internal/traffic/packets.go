package traffic

import (
	"io"

	"github.com/kscope/kscope/capture/pcap"
)

// Ports returns the ports whose packets are wanted, or none for all.
func (f *Feed) Ports() pcap.Ports { return f.options.Ports }

// Packets adds the packets of a source until the feed is done. See Packet for keep.
func (f *Feed) Packets(source pcap.Source, keep func(*pcap.Segment) bool) error {
	var p pcap.Packet
	files, _ := source.(*pcap.Files)
	for !f.Done() {
		if err := source.Next(&p); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		f.buffered(&p, files, keep)
	}
	return nil
}

// buffered adds a packet, and those that follow in the buffer of some files, which may be nil.
func (f *Feed) buffered(p *pcap.Packet, files *pcap.Files, keep func(*pcap.Segment) bool) {
	f.mu.Lock() // once for all of them
	defer f.mu.Unlock()
	defer f.recoverPacket()
	for f.packet(p, keep); files != nil && !f.Done() && files.Buffered(p); {
		f.packet(p, keep)
	}
}

// addControl adds a packet without a segment, which may be nil.
func (f *Feed) addControl(c *pcap.Control) {
	if c == nil {
		return
	}
	f.assembler.AddControl(c)
	switch {
	case f.needs&Transport == 0:
	case f.batcher != nil:
		f.batcher.control(c)
	default:
		f.control(c)
	}
}

func (f *Feed) control(c *pcap.Control) {
	each(f, func() string { return "a packet of " + string(c.Protocol) }, func(to ControlSink) error {
		to.Control(c)
		return nil
	})
}
