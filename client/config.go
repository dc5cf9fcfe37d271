package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"slices"
	"time"

	"github.com/kscope/kscope/message"
)

// Config contains the settings of a connection. The zero value connects without
// TLS and SASL.
type Config struct {
	ClientID string // in the header of requests; "" for null
	// Timeout bounds the TLS handshake and each exchange. 0 means DefaultTimeout.
	Timeout time.Duration
	// ConnectTimeout bounds name resolution and connecting. 0 means Timeout.
	ConnectTimeout time.Duration
	// MaxResponse is the maximum size of a response in bytes, without the size
	// field. 0 means message.MaxFrame. Responses to ApiVersions, SaslHandshake and
	// SaslAuthenticate, which a client reads before it trusts the broker, have at most
	// 1 MiB whatever the setting.
	MaxResponse int

	// Dialer opens connections instead of the network of this machine, as through a proxy. It resolves names itself, and can be nil.
	Dialer func(ctx context.Context, network, addr string) (net.Conn, error)

	// TLS enables TLS if it is not nil. An empty ServerName means the host of the
	// address.
	TLS *tls.Config
	// Upgrade turns TLS on if the port speaks it. It can be nil, and has no effect with TLS or SASL.
	Upgrade *Upgrade
	// SASL authenticates the client if it is not nil.
	SASL *Mechanism

	// Bootstrap contains the addresses, "host:port", of a configuration file.
	// Dial ignores them.
	Bootstrap []string
}

// DefaultTimeout is the default of Kafka's request.timeout.ms.
const DefaultTimeout = 30 * time.Second

// RevealsSecret reports whether the configuration sends a password or token without
// encryption.
func (c *Config) RevealsSecret() bool { return c.SASL != nil && c.SASL.SendsSecret && c.TLS == nil }

// maxOpening is the maximum size of responses that precede authentication. Those of
// Kafka have a few kilobytes.
const maxOpening = 1 << 20

func (c *Config) maxResponse() int { return cmp.Or(c.MaxResponse, message.MaxFrame) }

// maxResponseTo returns the maximum size of the response to a request.
func (c *Config) maxResponseTo(request []byte) int {
	head, ok := message.Head(request, message.Frame)
	if ok && slices.Contains([]int16{saslHandshakeKey, apiVersionsKey, saslAuthenticateKey}, head.APIKey) {
		return min(c.maxResponse(), maxOpening)
	}
	return c.maxResponse()
}

// Keys of the APIs that precede authentication.
const (
	saslHandshakeKey    = 17
	apiVersionsKey      = 18
	saslAuthenticateKey = 36
)

func (c *Config) timeout() time.Duration { return cmp.Or(c.Timeout, DefaultTimeout) }

// protocol returns the value of security.protocol for the configuration.
func (c *Config) protocol() string {
	return Listener{TLS: c.TLS != nil, SASL: c.SASL != nil}.Protocol()
}

// Times are the instants when the steps of connecting were completed. Steps that did
// not happen have the zero time.
type Times struct {
	Start         time.Time
	Resolved      time.Time // the host name
	Connected     time.Time // TCP
	Encrypted     time.Time // TLS
	Authenticated time.Time // SASL; updated when the session is renewed
}
