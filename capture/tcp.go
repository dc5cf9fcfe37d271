package capture

import (
	"time"

	"github.com/kscope/kscope/capture/pcap"
)

// Transit divides the time from the first byte of a request to the last one of its response. What the
// parts leave is the time behind earlier requests. It is zero without Assembler.Observed, and if
// a program has made up the packets, as a proxy and a Writer do.
type Transit struct {
	// Known reports that the round trip was measured, so that the durations are valid.
	Known bool
	// Unacknowledged reports that the broker's TCP has not acknowledged all of a request without a response.
	Unacknowledged bool
	// Forwarded reports that a proxy has passed the exchange on, and that the capture has just had that copy.
	Forwarded bool
	// Retransmissions are the repeated segments on the connection since its last exchange.
	Retransmissions int32
	// RoundTrip is the shortest one of the connection so far. ToClient is its part between the place
	// of the capture and the client, which looks like a pause of the client.
	RoundTrip, ToClient time.Duration
	// Network includes ToClient, queues, retransmissions and the transfer of both messages. Broker
	// includes waits on purpose. Client is a transfer during which the client did not read, or did not write.
	Network, Broker, Client time.Duration
	// Halted is the part of Broker in the middle of the response, in which TCP had nothing to send.
	Halted time.Duration
}

// Interval is what TCP shows about a connection in about a second, or since its last packet before that.
type Interval struct {
	// Conn has a negative number if it uses TLS with a broker and the capture lacks the handshake. Nothing else
	// reports such a connection.
	Conn     *Conn
	From, To time.Time
	// Sent has the data of the client, and then that of the broker.
	Sent [2]Sending
	// Timed reports that the capture has packets without data. If a filter has left them out, only
	// handshakes show round trips.
	Timed bool
	// Opening is the time of the handshake, in the first interval of a connection that had to repeat its SYN.
	Opening time.Duration
}

// Sending describes the data of one end in an Interval.
type Sending struct {
	Segments      int // with new data
	Retransmitted int // segments, without the copies that only the capture has
	// Lost are the different segments that arrived by a retransmission, except after an Outage.
	// Recovery is the time for which they have held up the connection.
	Lost     int
	Recovery time.Duration
	// LostFirst are the Lost segments that were sent before any data of the connection had arrived.
	LostFirst int

	Delivered int64         // bytes that were acknowledged
	Busy      time.Duration // in which bytes waited for that
	Largest   int           // segment among them; network cards can split it
	Flight    int           // the most bytes that waited at a time
	Window    int           // the largest that the receiver has announced, without its scale

	// Acks are the acknowledgements that show the time from the place of the capture to the receiver and
	// back. Delay is the sum of these times. Late ones took much longer than Fastest, which is the shortest time in
	// the whole connection, and negative if it is unknown.
	Acks, Late              int
	Delay, Longest, Fastest time.Duration

	// Blocked is the time in which the receiver had a window of zero, because its program did not read.
	// Full is the longest such time that reaches into the interval.
	Blocked time.Duration
	Full    Span

	Stall Stall // zero if there is none
}

// Span is a time with a beginning and an end.
type Span struct{ From, To time.Time }

// Length returns the time from the beginning to the end.
func (s Span) Length() time.Duration { return s.To.Sub(s.From) }

// Outage is the length from which a Stall is more than the loss of some packets.
const Outage = 3 * time.Second

// Stall is a time of a second or more in which TCP got nothing through, although it tried. While it lasts,
// each Interval has it with the same beginning.
type Stall struct {
	Span
	Repeats int // retransmissions and keepalives without a response
	Bytes   int // that waited
	// Size is the size of the first segment that waited, or of the smallest retransmission. It is 0 if only
	// keepalives or FIN were sent.
	Size int
	// Missing reports that the segments were lost before the place of the capture: later ones arrived,
	// and the receiver asked for these. Size is then that of the gap.
	Missing   bool
	Heard     time.Time // the last packet of the receiver; zero if the capture has none
	Recovered bool
	// OneWay reports that the opposite direction worked: the receiver kept repeating data that had arrived.
	OneWay bool
	ICMP   pcap.ICMP // the last error that the sender got meanwhile, if any
}
