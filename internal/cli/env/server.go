package env

import (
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
