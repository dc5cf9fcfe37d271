//go:build !linux

package exam

import (
	"context"
	"fmt"
	"net"
	"os"

	"github.com/kscope/kscope/interop/tool"
)

// namespace only exists on Linux.
type namespace struct {
	inner, outer *os.File
	dial         func(ctx context.Context, network, addr string) (net.Conn, error)
	prefix       func() []string
	close        func()
}

func newNamespace(context.Context) (*namespace, error) {
	return nil, fmt.Errorf("faults of the network need Linux: %w", tool.ErrMissing)
}
