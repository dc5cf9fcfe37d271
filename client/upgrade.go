package client

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"sync"
	"sync/atomic"

	"github.com/kscope/kscope/frame"
)

// Upgrade turns TLS on for connections whose port turns out to speak it. If the first exchange of a connection fails as
// it does at a TLS listener, and the port responds to a TLS handshake, the connection is opened again with TLS, and the
// request is repeated. A listener with TLS cannot have acted on the plain one.
//
// The first response decides for all connections with the same Upgrade, so later ones never fall back to plain text.
type Upgrade struct {
	// TLS returns the settings of TLS. It is called at most once, with the address of the port.
	TLS func(addr string) (*tls.Config, error)

	isPlain atomic.Bool
	once    sync.Once
	config  atomic.Pointer[tls.Config]
	err     error
}

// Upgraded returns the settings with which a connection is opened now. They have TLS if Upgrade has turned it on.
func (c *Config) Upgraded() Config {
	now := *c
	if c.Upgrade != nil && c.TLS == nil {
		now.TLS = c.Upgrade.config.Load()
	}
	return now
}

// upgrade handles the result of an exchange. It reports whether the connection was opened again with TLS.
func (c *Conn) upgrade(ctx context.Context, failure error) (isReopened bool, _ error) {
	u := c.cfg.Upgrade
	if u == nil || c.cfg.TLS != nil || c.cfg.SASL != nil {
		return false, failure
	}
	if c.received {
		u.isPlain.Store(true)
	}
	if u.isPlain.Load() || !isLikeTLS(failure) || !c.speaksTLS(ctx) {
		return false, failure
	}
	u.once.Do(func() {
		var config *tls.Config
		config, u.err = u.TLS(c.addr)
		u.config.Store(config)
	})
	if u.err != nil {
		return false, u.err
	}
	c.net.Close()
	c.cfg, c.broken = c.cfg.Upgraded(), nil
	if err := c.establish(ctx); err != nil {
		c.broken = err
		return false, err
	}
	return true, nil
}

// isLikeTLS reports whether a plain request has failed as it does at a listener with TLS.
func isLikeTLS(err error) bool {
	if size, ok := errors.AsType[*frame.SizeError](err); ok {
		return bytes.HasPrefix(size.Start, []byte{tlsAlert, tlsMajor})
	}
	return errors.Is(err, ErrClosed)
}

// speaksTLS reports whether the port responds to the start of a handshake with a certificate or an alert.
func (c *Conn) speaksTLS(ctx context.Context) bool {
	errCertificate := errors.New("the port has sent a certificate")
	stop := &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(tls.ConnectionState) error { return errCertificate }}
	_, err := Dial(ctx, nil, c.addr, Config{TLS: stop, Dialer: c.cfg.Dialer, Timeout: min(c.cfg.timeout(), identifyTimeout)})
	alert, ok := errors.AsType[*net.OpError](err)
	return errors.Is(err, errCertificate) || ok && alert.Op == "remote error"
}
