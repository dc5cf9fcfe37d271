package relay

import (
	"io"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kscope/kscope/internal/traffic/program/tap"
)

const (
	// hold is how long a call of connect waits for the server. The caller learns of a later refusal only
	// when it repeats its first packet, usually after a second.
	hold = 2 * time.Millisecond
	// openLimit bounds the connection to the waiting socket, which takes no time unless a firewall drops it.
	openLimit = 10 * time.Second
	// handshakeTurns is the number of times that a client begins to send until its secrets exist, also
	// after the two turns of a proxy.
	handshakeTurns = 5
	// handshakeRecord is the first byte of a connection with TLS.
	handshakeRecord = 0x16
)

// link is a relayed connection.
type link struct {
	relay    *Relay
	pid      int
	borrowed int     // the socket of the program
	port     *socket // to which the program connects
	upstream *socket
	real     names
	tap      *tap.Conn

	conns [2]*net.TCPConn // by side
	over  func()          // see Relay.Handshake
	turns atomic.Int32    // changes of the direction; odd after bytes of the client
	reset atomic.Bool     // a side has aborted the connection
}

func (r *Relay) newLink(pid, borrowed int, from, to netip.AddrPort) (l *link, err error) {
	l = &link{relay: r, pid: pid, borrowed: borrowed, real: names{peer: to}}
	if l.port, err = newSocket(netip.AddrPortFrom(loopback(to.Addr()), 0)); err != nil {
		return nil, err
	}
	if l.upstream, err = newSocket(netip.AddrPortFrom(from.Addr(), 0)); err != nil {
		l.port.close()
		return nil, err
	}
	return l, nil
}

// run opens and relays the connection. It calls finish with the result of connect, and sent when
// all bytes of the program are forwarded.
func (l *link) run(finish func(error), sent func()) {
	defer l.port.close()
	defer l.upstream.close()
	release := func(result error) {
		unix.Close(l.borrowed) // or else the program could not close the connection
		finish(result)
	}
	err := l.upstream.connect(l.real.peer)
	l.real.local = localAddress(l.upstream.fd)
	l.tap = l.relay.Tap.Connect(l.real.local, l.real.peer)
	defer l.tap.Send(tap.Forget, tap.Client)
	if err != nil {
		release(err)
		return
	}
	port := localAddress(l.port.fd)
	if _, done := poll(l.upstream.fd, hold); done {
		if err = l.awaitServer(); err == unix.ECONNREFUSED {
			err = redirect(l.borrowed, port) // nothing listens there yet
		}
		if err != nil {
			release(err)
			return
		}
		defer l.conns[tap.Server].Close()
	}
	if err := l.port.silence(); err != nil {
		l.relay.Tap.Note("connections to %s are not observed (%v)", l.real.peer, err)
		release(errContinue)
		return
	}
	l.over = l.relay.Handshake(l.pid)
	defer l.over()
	var stat unix.Stat_t
	_ = unix.Fstat(l.borrowed, &stat) // the descriptor is valid
	result := redirect(l.borrowed, port)
	program := localAddress(l.borrowed)
	if result != errContinue && result != unix.EINPROGRESS {
		release(result)
		return
	}
	l.relay.names.Store(stat.Ino, &l.real)
	defer l.relay.names.CompareAndDelete(stat.Ino, &l.real)
	release(result)
	if l.conns[tap.Server] == nil {
		sent() // the end of kscope must not wait for a silent server
		if l.awaitServer() != nil {
			return
		}
		defer l.conns[tap.Server].Close()
		l.relay.countSender(1)
		sent = func() { l.relay.countSender(-1) }
	}
	l.forward(port, program, sent)
}

func (l *link) awaitServer() (err error) {
	switch l.conns[tap.Server], err = l.upstream.await(); err {
	case nil:
		l.tap.Send(tap.Accept, tap.Server)
	case unix.ECONNREFUSED:
		l.tap.Send(tap.Reset, tap.Server)
	}
	return err
}

// forward completes the connection of the program, and copies bytes until both sides have ended it.
func (l *link) forward(port, program netip.AddrPort, sent func()) {
	client, err := meet(port, program)
	if l.port.close(); err != nil {
		if err != unix.ECONNREFUSED { // the program has closed its socket
			l.relay.Tap.Note("cannot relay a connection to %s (%v); use --disable relay", l.real.peer, err)
		}
		l.tap.Send(tap.Reset, tap.Client)
		sent()
		return
	}
	defer client.Close()
	l.conns[tap.Client] = client
	var wg sync.WaitGroup
	wg.Go(func() { l.copy(tap.Server) })
	l.copy(tap.Client)
	sent()
	l.over()
	wg.Wait()
}

// meet connects to a socket that is itself connecting to the address from.
func meet(from, to netip.AddrPort) (*net.TCPConn, error) {
	s, err := newSocket(from)
	if err != nil {
		return nil, err
	}
	defer s.close()
	if err := s.connect(to); err != nil {
		return nil, err
	}
	_ = s.file.SetDeadline(time.Now().Add(openLimit)) // sockets support it
	return s.await()
}

// copy forwards the bytes of a side. They are observed first, so that no response precedes its request.
func (l *link) copy(side int) {
	from, to := l.conns[side], l.conns[1-side]
	for b := make([]byte, 2<<10); ; {
		n, err := from.Read(b)
		if err == io.EOF && !l.reset.Load() {
			l.tap.Send(tap.Close, side)
			_ = to.CloseWrite() // the other direction reports errors
			return
		} else if err != nil {
			l.aborted(side)
			_ = to.SetLinger(0)
			to.Close()
			return
		}
		l.follow(side, b[0])
		l.tap.Data(side, b[:n])
		if _, err := to.Write(b[:n]); err != nil {
			l.aborted(1 - side) // the other direction ends after its remaining bytes
			return
		}
		if n == len(b) && n < 256<<10 { // idle connections keep small buffers
			b = make([]byte, 4*n)
		}
	}
}

func (l *link) aborted(side int) {
	if !l.reset.Swap(true) {
		l.tap.Send(tap.Reset, side)
	}
}

// follow counts the turns of a handshake, and reports its end.
func (l *link) follow(side int, first byte) {
	turns := l.turns.Load()
	switch {
	case turns >= 2*handshakeTurns-1:
	case turns == 0 && (side == tap.Server || first != handshakeRecord && !beginsProxy(first)):
		l.turns.Store(2 * handshakeTurns)
		l.over()
	case int(turns)%2 == side && l.turns.Add(1) == 2*handshakeTurns-1:
		l.over()
	}
}

// beginsProxy reports whether a first byte can be that of SOCKS5 or of HTTP CONNECT, which TLS can follow.
func beginsProxy(first byte) bool { return first == 5 || first == 'C' }
