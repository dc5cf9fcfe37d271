package client

import (
	"io"
	"math/bits"
	"net"
)

// ReadInBulk lets the connection read large responses in fewer steps, which takes less processor time. A response that
// times out can then lack the last bytes that have arrived. It only has an effect on Linux.
func (c *Conn) ReadInBulk() { c.bulk.isOn = true }

// bulkReader reads a large frame in few steps. A broker sends it in many small parts, above all with TLS, and to wake
// up for each of them takes longer than to read it.
//
// It relies on frame.Reader, which only passes a large buffer if the frame fills it.
type bulkReader struct {
	io.Reader          // the socket, or TLS on it
	socket    net.Conn // of TCP
	isOn      bool
	awaited   int    // bytes that the socket waits for; 0 for any
	progress  func() // is called after some bytes; may be nil
	arrived   int    // since that call
}

// Read implements io.Reader.
func (r *bulkReader) Read(b []byte) (int, error) {
	const (
		held       = 20 << 10 // more than the incomplete record that TLS can have taken from the socket
		least      = 32 << 10
		most       = 512 << 10
		noticeable = 4 << 10 // so that a peer cannot hold a connection with a byte at a time
	)
	awaited := 0
	if certain := len(b) - held; r.isOn && certain >= least {
		awaited = min(1<<(bits.Len(uint(certain))-1), most) // a power of two changes rarely
	}
	if awaited != r.awaited {
		r.awaited = awaited
		setLowWater(r.socket, awaited)
	}
	n, err := r.Reader.Read(b)
	r.arrived += n
	if r.arrived >= noticeable && r.progress != nil {
		r.arrived = 0
		r.progress()
	}
	return n, err
}
