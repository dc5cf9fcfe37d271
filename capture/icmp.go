package capture

import (
	"time"

	"github.com/kscope/kscope/capture/pcap"
)

// rejection is the last ICMP error about the packets of an end.
type rejection struct {
	pcap.ICMP
	at time.Time
}

// AddControl adds a packet without a segment. An ICMP error about an open connection becomes part of its Attempt or Stall.
func (a *Assembler) AddControl(c *pcap.Control) {
	icmp, quoted, ok := c.ICMP()
	if !ok {
		return
	}
	key, s := keyOf(&quoted)
	f := a.flows[key]
	if f == nil {
		return
	}
	if _, isAttempt := f.refused(); !isAttempt || f.ends[s].initial == quoted.Seq {
		f.ends[s].rejection = &rejection{icmp, c.Time}
	}
}

// rejected returns the last ICMP error of an end since a time, or none.
func (e *end) rejected(since time.Time) pcap.ICMP {
	if e.rejection == nil || e.rejection.at.Before(since) {
		return pcap.ICMP{}
	}
	return e.rejection.ICMP
}
