//go:build unix && !(linux && amd64)

package trace

import (
	"golang.org/x/sys/unix"

	"github.com/kscope/kscope/internal/traffic/program/tap"
)

// Tracer does nothing on this system or processor.
type Tracer struct{}

// New returns a Tracer.
func New(*tap.Sender, chan<- func()) *Tracer { return &Tracer{} }

// Watch does nothing.
func (*Tracer) Watch(int) (over func()) { return func() {} }

// Changed does nothing.
func (*Tracer) Changed(int, unix.WaitStatus) {}
