package lab

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// Roundtrip sends a frame to addr ("host:port") over a new connection and
// returns the frame that comes back. Both include their int32 size.
func Roundtrip(ctx context.Context, addr string, request []byte) ([]byte, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // ends reads and writes
	defer stop()
	if _, err := conn.Write(request); err != nil {
		return nil, errors.Join(ctx.Err(), err)
	}
	response, err := frame.NewReader(conn, message.MaxFrame).Next()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", addr, errors.Join(ctx.Err(), err))
	}
	return response, nil
}
