package guarantees

import (
	"cmp"
	"slices"
	"time"

	kafka "github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// holes are the times at which the capture lacks traffic of a client.
type holes struct {
	entry
	client  *model.Client
	periods periods
}

// periods are in the order of their ends.
type periods []model.Period

const (
	// nearHole is how long before or after a hole the missing traffic can have been.
	nearHole = 5 * time.Second
	maxHoles = 16
)

// add adds a period. If there are many, the last one grows instead.
func (all *periods) add(p model.Period) {
	n := len(*all)
	if n == 0 || n < maxHoles && p.From.Sub((*all)[n-1].To) >= nearHole {
		*all = append(*all, p)
		return
	}
	last := &(*all)[n-1]
	last.To = model.Later(last.To, p.To)
	if p.From.Before(last.From) {
		last.From = p.From
	}
}

// near reports whether one of the periods is near another period.
func (all periods) near(during model.Period) bool {
	return slices.ContainsFunc(all, func(p model.Period) bool {
		return during.From.Before(p.To.Add(nearHole)) && p.From.Before(during.To.Add(nearHole))
	})
}

// findHoles notes what the capture lacks of an exchange, and of its connection before it.
func (b *Book) findHoles(x *exchange) {
	// The packets after a hole wait for the missing ones, while other connections go on.
	since := func() model.Period { return model.Period{From: cmp.Or(x.conn.last, x.At), To: b.cluster.Now} }
	if lost := x.Exchange.Conn.Holes; lost > x.conn.holes {
		x.conn.holes = lost
		b.lossy.add(since())
	}
	x.incomplete = x.hasHole() || x.Outcome == string(kafka.Open) && b.WasLossy(x.At)
	if x.incomplete {
		b.hole(x.client, since())
	}
}

// hasHole reports whether the capture lacks a part of the exchange, or of its connection before it.
func (x *exchange) hasHole() bool {
	info := x.Exchange.Conn
	if x.conn.last.IsZero() && !info.Complete {
		x.conn.skipped = info.Skipped // the rest of the exchanges that were open when the capture began
	}
	before := x.conn.skipped
	if x.Received > 0 { // a hole can hide the responses to several requests
		x.conn.skipped = info.Skipped + info.Holes
	}
	lacksMessage := x.Sent == 0 || x.Outcome == string(kafka.Lost) && info.ClosedBy == ""
	unreadable := x.Missing > 0 || x.Undecoded != "" || info.OneWay
	return lacksMessage || unreadable || info.Skipped+info.Holes > before
}

// mayBeOld reports whether a request can be one from before the capture, which TCP has sent again.
func (x *exchange) mayBeOld() bool { return !x.Exchange.Conn.Complete && x.At.Before(x.conn.first) }

func (b *Book) hole(c *model.Client, p model.Period) {
	h, _ := b.holes.At(c, 0)
	h.client = c
	h.periods.add(p)
}

// WasLossy reports whether the capture has lost packets of any connection near a time. A connection that
// is silent from then on can have ended in those packets.
func (b *Book) WasLossy(at time.Time) bool { return b.WasLossyIn(model.Period{From: at, To: at}) }

// WasLossyIn is WasLossy for a period.
func (b *Book) WasLossyIn(during model.Period) bool { return b.lossy.near(during) }

// sawAll reports whether the capture has all traffic of a client in a period.
func (b *Book) sawAll(c *model.Client, during model.Period) bool {
	if b.Partial || during.From.Before(b.forgotten.Add(nearHole)) {
		return false
	}
	return !b.HasHoles(c, during)
}

// HasHoles reports whether the capture lacks bytes of a client near a period.
func (b *Book) HasHoles(c *model.Client, during model.Period) bool {
	h := b.holes.Peek(c)
	return h != nil && h.periods.near(during)
}

// Incomplete returns the number of clients with holes in their traffic.
func (b *Book) Incomplete() int { return b.holes.Len() + b.Evicted()[kindHoles] }
