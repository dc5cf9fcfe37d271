package relay

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/kscope/kscope/internal/observe/procfs"
	"github.com/kscope/kscope/internal/observe/uplink"
)

// Relay handles the calls that a Filter reports.
type Relay struct {
	Tap   *uplink.Sender
	Ports []uint16 // of the servers whose connections are relayed; all if there are none
	// Skip reports whether the connections of a process are left alone.
	Skip func(pid int) bool
	// Handshake is called before a connection of a process opens. It returns a function that is
	// called, at least once, when a handshake of TLS is over or has not taken place.
	Handshake func(pid int) (over func())

	filter *Filter
	names  sync.Map // *names by the inodes of relayed sockets

	mu      sync.Mutex
	sending int           // connections whose clients can send more
	drained chan struct{} // is closed when sending becomes 0
}

// names are the addresses of a real connection.
type names struct{ local, peer netip.AddrPort }

// Serve handles calls until the filter fails.
func (r *Relay) Serve(f *Filter) error {
	r.filter = f
	for {
		c, err := f.next()
		if err != nil {
			return os.NewSyscallError("seccomp", err)
		}
		if c.number == unix.SYS_CONNECT {
			go r.connect(c)
		} else {
			f.finish(c, r.name(c))
		}
	}
}

// Drained returns a channel that is closed when all clients have closed their connections, and
// their bytes are forwarded.
func (r *Relay) Drained() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.drained == nil {
		r.drained = make(chan struct{})
		close(r.drained)
	}
	return r.drained
}

// addSender delays Drained until sent is called.
func (r *Relay) addSender() (sent func()) {
	r.countSender(1)
	return func() { r.countSender(-1) }
}

func (r *Relay) countSender(n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sending == 0 {
		r.drained = make(chan struct{})
	}
	if r.sending += n; r.sending == 0 {
		close(r.drained)
	}
}

// name handles getpeername and getsockname.
func (r *Relay) name(c *call) error {
	var stat unix.Stat_t
	thread := int(c.thread)
	if unix.Stat(fmt.Sprintf("/proc/%d/fd/%d", thread, int32(c.args[0])), &stat) != nil || stat.Mode&unix.S_IFMT != unix.S_IFSOCK {
		return errContinue
	}
	known, ok := r.names.Load(stat.Ino)
	var size [4]byte
	if !ok || procfs.Read(thread, c.args[2], size[:]) != len(size) || !r.filter.waits(c) {
		return errContinue
	}
	b := formatAddress(known.(*names).peer)
	if c.number == unix.SYS_GETSOCKNAME {
		b = formatAddress(known.(*names).local)
	}
	room := min(uint32(len(b)), binary.NativeEndian.Uint32(size[:]))
	if !procfs.Write(thread, c.args[1], b[:room]) || !procfs.Write(thread, c.args[2], binary.NativeEndian.AppendUint32(nil, uint32(len(b)))) {
		return errContinue
	}
	return nil
}

// connect handles a call of connect, and then relays the connection.
func (r *Relay) connect(c *call) {
	l, err := r.begin(c)
	if l == nil {
		if err != nil && r.filter.waits(c) {
			r.Tap.Note("connections of %s are not observed (%v); kscope proxy can show them", procfs.Name(int(c.thread)), err)
		}
		r.filter.finish(c, errContinue)
		return
	}
	l.run(func(result error) { r.filter.finish(c, result) })
}

// begin returns the link for a call, or nil if the call is left alone.
func (r *Relay) begin(c *call) (*link, error) {
	thread := int(c.thread)
	address := make([]byte, min(uint32(c.args[2]), unix.SizeofSockaddrInet6))
	n := procfs.Read(thread, c.args[1], address)
	if n == 0 && !procfs.Accessible(thread) {
		return nil, errors.New("the system protects the process")
	}
	to := parseAddress(address[:n])
	if !to.IsValid() || len(r.Ports) > 0 && !slices.Contains(r.Ports, to.Port()) || r.Tap.Closed() {
		return nil, nil
	}
	pid := procfs.Process(thread)
	if r.Skip(pid) {
		return nil, nil
	}
	process, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return nil, os.NewSyscallError("pidfd_open", err)
	}
	defer unix.Close(process)
	if !r.filter.waits(c) {
		return nil, nil
	}
	fd, err := unix.PidfdGetfd(process, int(int32(c.args[0])), 0)
	if err == unix.EBADF {
		return nil, nil
	} else if err != nil {
		return nil, os.NewSyscallError("pidfd_getfd", err)
	}
	var l *link
	switch from := localAddress(fd); {
	case !isNew(fd) || from.Addr().Is4() != to.Addr().Is4():
	case !procfs.SharesNetwork(thread):
		err = errors.New("the process has a network of its own")
	default:
		l, err = r.newLink(pid, fd, from, to)
	}
	if l == nil {
		unix.Close(fd)
	}
	return l, err
}
