package lab

import (
	"bytes"
	"context"
	"errors"
	"net"
	"testing"
	"time"
)

func TestRoundtripEndsWithItsContext(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts, but nothing responds
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := Roundtrip(ctx, l.Addr().String(), bytes.Repeat([]byte{0}, 4)); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v, want deadline exceeded", err)
	}
}
