package lab

import (
	"net"
	"testing"

	"github.com/kscope/kscope/interop/tool"
)

func TestOtherConnectionsToTheMarkEndNoPart(t *testing.T) {
	var config net.ListenConfig
	server, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	tool.Require(t, err)
	defer server.Close()
	_, port, err := net.SplitHostPort(server.Addr().String())
	tool.Require(t, err)
	r, err := Record([]string{port})
	tool.Require(t, err)
	defer r.Stop()
	for _, addr := range []net.Addr{r.mark.Addr(), server.Addr()} {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", addr.String())
		tool.Require(t, err)
		defer c.Close()
	}
	if packets, err := r.Cut(t.Context()); err != nil || len(packets) == 0 {
		t.Errorf("%d packets of the connection to the server, error %v", len(packets), err)
	}
}
