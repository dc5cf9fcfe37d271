package exam

import (
	"bytes"
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

func TestLink(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	tool.Require(t, err)
	defer server.Close()
	go func() {
		if c, err := server.Accept(); err == nil {
			defer c.Close()
			_, _ = io.Copy(c, c)
		}
	}()
	node := &lab.Node{ID: 1, Listeners: map[string]string{remoteListener: server.Addr().String()}}
	l, err := newLink(t.Context(), []*lab.Node{node}, 1)
	if errors.Is(err, tool.ErrMissing) {
		t.Skip("LEFT OUT:", err) // also in CI, whose containers can lack the privileges
	}
	tool.Require(t, err)
	defer l.close()
	c, err := l.space.dial(t.Context(), "tcp", remoteAddr(node).String())
	tool.Require(t, err)
	defer c.Close()
	tool.Require(t, c.SetDeadline(time.Now().Add(2*time.Minute)))

	l.set(shape{loss: 0.05})
	sent, got := bytes.Repeat([]byte("odd"), 10_001), make([]byte, 30_003)
	_, err = c.Write(sent)
	tool.Require(t, err)
	if _, err := io.ReadFull(c, got); err != nil || !bytes.Equal(got, sent) {
		t.Fatalf("the echo differs, with error %v", err)
	}
	l.set(shape{judge: resetOld()})
	if _, err = c.Write(sent[:1]); err == nil {
		_, err = c.Read(got)
	}
	if !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("got %v, want a reset", err)
	}
}
