package env

import (
	"context"
	"errors"
	"net"
	"net/http"
	"time"
)

// NewServer returns a server that closes the connections of clients that do not send or
// read. The playground has 5 MB, which slow connections must be able to load in time.
func NewServer(h http.Handler) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       10 * time.Second,
		WriteTimeout:      2 * time.Minute,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
	}
}

// Serve handles requests with such a server until the context ends.
func Serve(ctx context.Context, l net.Listener, h http.Handler) error {
	server := NewServer(h)
	stop := context.AfterFunc(ctx, func() { server.Close() })
	defer stop()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
