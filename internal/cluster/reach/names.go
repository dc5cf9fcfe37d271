package reach

import (
	"errors"
	"net"
	"sync"

	"github.com/kscope/kscope/client"
)

// resolvedNames has the host names that have resolved. It is safe for concurrent use.
type resolvedNames struct {
	mu    sync.Mutex
	hosts map[string]bool
}

// vanished is the error for a name that has resolved before. The name of a pod or a container is missing while it restarts.
type vanished struct{ error }

// Unwrap returns the error of the attempt.
func (v vanished) Unwrap() error { return v.error }

// add notes that the name in an address has resolved.
func (r *resolvedNames) add(addr string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hosts == nil {
		r.hosts = map[string]bool{}
	}
	r.hosts[hostOf(addr)] = true
}

func (r *resolvedNames) has(addr string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.hosts[hostOf(addr)]
}

// classify returns the error of an attempt to connect, which is marked if its name has vanished.
func (r *resolvedNames) classify(err error) error {
	failure, ok := errors.AsType[*client.Error](err)
	if !ok {
		return err
	}
	if failure.Step != client.Resolve && !is[*net.DNSError](err) {
		r.add(failure.Addr) // a later step has failed
		return err
	}
	if r.has(failure.Addr) {
		return vanished{err}
	}
	return err
}

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr) // it was dialed, so it is valid
	return host
}
