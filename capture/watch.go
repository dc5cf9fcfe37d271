package capture

import (
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/exchange"
)

const (
	intervalTime = time.Second
	// leastBare is the share of packets without data, in percent, below which a filter has left them out.
	leastBare = 3
)

// watch follows TCP on a connection, in the order of the capture.
type watch struct {
	senders   [2]sender
	from      instant // of the interval
	genuine   bool    // a system has sent the packets
	handshake bool    // it has shown the round trip
	opening   time.Duration
	repeats   int32 // since the last exchange
	stranger  *Conn // see Interval.Conn
}

// timed reports whether the capture has the packets that are only acknowledgements.
func (a *Assembler) timed() bool { return a.bare > 0 && a.bare*100 >= a.watched*leastBare }

// observe adds a segment to the watch of its connection.
func (a *Assembler) observe(f *flow, s side, p *pcap.Segment) {
	now := instantOf(p.Time)
	if f.watch == nil {
		f.watch = &watch{from: now}
		for i := range f.watch.senders {
			f.watch.senders[i].fastest, f.watch.senders[i].patience = -1, otherAckTime
		}
	}
	w := f.watch
	w.genuine = w.genuine || p.HasWindow
	if w.genuine {
		a.watched++
		a.bare += int64(count(p.Len == 0 && p.Flags&(pcap.SYN|pcap.FIN|pcap.RST) == 0))
	}
	if f.conn != nil && now.since(w.from) >= intervalTime {
		f.conn.report(now, false)
	}
	if p.Flags&pcap.RST != 0 {
		return
	}
	from, to := &w.senders[s], &w.senders[s.other()]
	if now.since(from.sent) >= leastHalt && p.Len > 0 && f.isInMessage(s) {
		from.resume(p, to, now)
	}
	if from.send(p, now) {
		w.repeats++
		to.unheard += count(before(p.Seq, from.acked))
		a.Stats.Retransmitted += int64(count(p.Len > 0 && w.genuine))
	}
	if p.Flags&pcap.ACK != 0 && to.known {
		if p.Flags&pcap.SYN != 0 && !w.handshake {
			w.accept(to, now)
		}
		to.acknowledge(p, now, a.timed())
	}
	if p.Flags&pcap.SYN == 0 {
		to.window(p.HasWindow && p.Window == 0, w.from, now)
		to.Window = max(to.Window, int(p.Window))
	}
	from.spoke = now
}

func (f *flow) isInMessage(s side) bool { return f.conn != nil && !f.conn.streams[s].Between() }

// accept adds the response to a SYN.
func (w *watch) accept(client *sender, now instant) {
	w.handshake = client.repeats == 0
	if !w.handshake {
		w.opening, client.repeats = now.since(client.waits), 0
	}
}

// half returns the time from the place of the capture to the receiver of a side and back, or -1.
func (w *watch) half(s side, timed bool) time.Duration {
	const margin = 10 * time.Millisecond
	d := w.senders[s].fastest
	switch {
	case w.handshake:
		return d
	case !timed:
		return -1
	case d > ackTime-margin && d < ackTime+margin: // all acknowledgements were delayed on purpose
		return 0
	}
	return d
}

// watched returns the description and the client of a connection that is Kafka's or can be, and otherwise nil.
func (c *conn) watched() (*Conn, side) {
	a, f := c.assembler, c.flow
	if c.info != nil {
		if c.state == kafka || c.info.TLS != nil && a.isBroker(c.info.Broker) || isHosted(c.info) {
			return c.info, c.client
		}
		return nil, 0
	}
	client := c.guessClient()
	broker := f.ends[client.other()].addr
	if c.cause(client) != LateTLS || !a.isBroker(broker) {
		return nil, 0
	}
	if f.watch.stranger == nil {
		f.watch.stranger = &Conn{Number: -int(f.openedAt), Client: f.ends[client].addr, Broker: broker, First: f.opened, Unrecognized: true}
	}
	return f.watch.stranger, client
}

// isHosted reports whether a connection has TLS like Kafka's on one of the further ports that listeners often have, as those of MSK do.
func isHosted(c *Conn) bool {
	return c.MayHideKafka() && c.Broker.Port() >= 9095 && c.Broker.Port() <= 9098
}

// report ends the interval of a connection that is Kafka's, or can be.
func (c *conn) report(now instant, isLast bool) {
	a, w := c.assembler, c.flow.watch
	if w == nil || !w.genuine {
		return
	}
	info, client := c.watched()
	if info == nil {
		return
	}
	if isLast && info == w.stranger {
		info.Turns, info.OneWay = c.finalTurns(client), !c.flow.ends[client.other()].seen
	}
	v := &a.interval
	*v = Interval{Conn: info, From: w.from.time(), To: now.time(), Timed: a.timed(), Opening: w.opening}
	for i, side := range [...]side{client, client.other()} {
		s, receiver := &w.senders[side], &w.senders[side.other()]
		if s.full != 0 {
			s.blocked(w.from, now)
		}
		// Without packets of the receiver, the capture has only one direction, or the path was dead before it began.
		if (receiver.spoke != 0 || s.isAtStart()) && (isLast || !s.Stall.Recovered) {
			c.addStall(s, receiver, now)
		}
		if !s.Stall.From.IsZero() {
			s.Stall.ICMP = c.flow.ends[side].rejected(s.Stall.From)
		}
		s.Fastest = w.half(side, v.Timed)
		v.Sent[i], s.Sending = s.Sending, Sending{}
	}
	w.from, w.opening = now, 0
	a.Observed(v)
}

// addStall adds the stall that lasts at the end of an interval, if there is one.
func (c *conn) addStall(s, receiver *sender, now instant) {
	a := c.assembler
	if a.closing && receiver.fin && !c.flow.over {
		// Only the response to FIN may show what was sent. A closed socket would reset the connection if it arrived.
		s.lacks = s.hole.size > 1
	}
	if a.closing && s.lacks { // nothing arrives that could show it
		now = max(now, instantOf(a.now))
	}
	if s.isStalled(now) {
		s.Stall = s.stall(now)
		if receiver.spoke != 0 {
			s.Stall.Heard = receiver.spoke.time()
		}
	}
}

// transit divides the time of an exchange.
func (c *conn) transit(x *exchange.Exchange) Transit {
	w := c.flow.watch
	if !w.genuine {
		return Transit{}
	}
	client, broker := &w.senders[c.client], &w.senders[c.client.other()]
	client.patience = ackTime * 4 / 3
	t := Transit{Retransmissions: w.repeats}
	w.repeats = 0
	if x.Request.Frame == nil {
		return t
	}
	sent := instantOf(x.Request.Last)
	if x.Response.Frame == nil {
		t.Unacknowledged = client.repeats > 0 && len(client.flights) > 0 && client.flights[0].at <= sent
		return t
	}
	timed := c.assembler.timed()
	toBroker := w.half(c.client, timed)
	if toBroker < 0 {
		return t
	}
	t.Known, t.ToClient = true, max(w.half(c.client.other(), timed), 0)
	t.RoundTrip = toBroker + t.ToClient

	began, responded := instantOf(x.Request.First), instantOf(x.Response.First)
	arrived := min(client.arrived(sent, toBroker), responded)
	t.Network = max(arrived.since(sent), 0) + t.ToClient
	if !c.answered.IsZero() {
		arrived = max(arrived, instantOf(c.answered))
	}
	t.Broker = max(responded.since(arrived), 0)
	if transfer := max(sent.since(began), 0); client.wasBlocked(began) {
		if !c.answered.IsZero() { // until then, it has waited behind the earlier requests
			transfer = min(transfer, max(sent.since(instantOf(c.answered)), 0))
		}
		t.Broker += transfer
	} else {
		t.Client = client.halted(&x.Request)
		t.Network += transfer - t.Client
	}
	if transfer := x.Response.Transfer(); broker.wasBlocked(responded) {
		t.Client += transfer
	} else {
		t.Halted = broker.halted(&x.Response)
		t.Broker += t.Halted
		t.Network += transfer - t.Halted
	}
	return t
}
