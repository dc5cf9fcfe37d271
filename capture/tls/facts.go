package tls

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Side is an end of a connection.
type Side uint8

// The sides of a connection.
const (
	Client Side = iota
	Server
)

// Facts describe a connection. A handshake of TLS 1.3 shows its certificates and the
// chosen protocol only with the secrets.
type Facts struct {
	ServerName   string          // the host name that the client wants to connect to
	Offered      []uint16        // versions that the client supports
	Version      uint16          // chosen by the server; 0 if its hello was not captured
	CipherSuite  uint16          // the same
	Protocols    []string        // ALPN, offered by the client
	Protocol     string          // ALPN, chosen by the server
	Certificates [2]*Certificate // of client and server, nil if unknown
	EarlyData    bool            // the client sent data before the handshake (0-RTT)
	Alerts       []Alert
	Closed       bool     // the server closed the connection instead of responding to the hello
	Abandoned    bool     // the client closed the connection instead of finishing a handshake of TLS 1.3
	HasData      bool     // the client sent a record of the type for data; in TLS 1.3, its last one of the handshake has that too
	Bytes        [2]int64 // sent by client and server, with everything that belongs to TLS
	Decrypted    bool     // the secrets are known
	// LacksSecret reports for client and server that there is a KeyLog, but that it lacks a secret
	// for some of their records.
	LacksSecret [2]bool
}

// Certificate contains the important fields of a certificate.
type Certificate struct {
	Subject string
	Expires time.Time
	Issuer  string
	Names   string // the host names and IP addresses for which it is valid, separated by spaces
}

// IsFor reports whether a host name or an IP address is among the Names.
func (c *Certificate) IsFor(host string) bool {
	_, domain, _ := strings.Cut(host, ".")
	return slices.ContainsFunc(strings.Fields(c.Names), func(name string) bool {
		return strings.EqualFold(name, host) || strings.EqualFold(name, "*."+domain)
	})
}

// Alert is a message with which a side ends the connection.
type Alert struct {
	From Side
	Code uint8 // 255 if it is encrypted
}

const encryptedAlert = 255

// closeNotify is the alert that ends every connection.
const closeNotify = 0

// maxAlerts bounds the alerts that are kept of a connection.
const maxAlerts = 8

// causes are the usual reasons of alerts by their code and sender.
var causes = map[Alert]string{
	{Client, 42}: "the client does not accept the broker's certificate",
	{Client, 43}: "the client does not accept the broker's certificate",
	{Client, 44}: "the broker's certificate was revoked",
	{Client, 45}: "the broker's certificate has expired",
	{Client, 46}: "the client does not trust the broker's certificate",
	{Client, 48}: "the client does not trust the broker's certificate",
	{Client, 51}: "the broker's signature is invalid",
	{Client, 90}: "the client gave up",

	{Client, encryptedAlert}: "most often the client does not trust the broker's certificate",

	{Server, encryptedAlert}: "most often the broker requires a certificate that it trusts from the client",

	{Server, 42}:  "the broker requires a certificate that it trusts from the client",
	{Server, 43}:  "the broker does not accept the client's certificate",
	{Server, 44}:  "the client's certificate was revoked",
	{Server, 45}:  "the client's certificate has expired",
	{Server, 46}:  "the broker does not trust the client's certificate",
	{Server, 48}:  "the broker does not trust the client's certificate",
	{Server, 40}:  "client and broker have no cipher suite in common, or the broker requires a client certificate",
	{Server, 70}:  "client and broker have no TLS version in common",
	{Server, 71}:  "the client offers only weak cipher suites",
	{Server, 112}: "the broker has no certificate for the requested host name",
	{Server, 116}: "the broker requires a certificate from the client",
}

// Error returns the name of the alert and its usual cause.
func (a Alert) Error() string {
	side := "client"
	if a.From == Server {
		side = "broker"
	}
	text := fmt.Sprintf("%s sent an encrypted alert", side)
	if a.Code != encryptedAlert {
		text = fmt.Sprintf("%s sent alert %d, %s", side, a.Code, tls.AlertError(a.Code).Error()[len("tls: "):])
	}
	if cause := causes[a]; cause != "" {
		text += ": " + cause
	}
	return text
}

// errClosed is the response of a listener without TLS: it reads the hello as the size of a
// request, and closes the connection.
var errClosed = errors.New("broker closed the connection without a response: the listener may not use TLS")

// errAbandoned is how Node.js and Python's asyncio refuse a certificate: they send no alert.
var errAbandoned = errors.New("client closed the connection after the broker's certificate: most often the client does not trust it")

// Failure returns why the client could not connect, or nil if it could: the alert that ended
// the connection, or the absence of a response.
func (f *Facts) Failure() error {
	if f.Closed {
		return errClosed
	}
	for _, a := range f.Alerts {
		if a.Code != closeNotify {
			return a
		}
	}
	if f.Abandoned {
		return errAbandoned
	}
	return nil
}

func (f *Facts) alert(from Side, code uint8) {
	if len(f.Alerts) < maxAlerts {
		f.Alerts = append(f.Alerts, Alert{from, code})
	}
}

func (f *Facts) certificate(from Side, der []byte) {
	if c, err := x509.ParseCertificate(der); err == nil {
		names := c.DNSNames
		for _, ip := range c.IPAddresses {
			names = append(names, ip.String())
		}
		f.Certificates[from] = &Certificate{Subject: c.Subject.String(), Expires: c.NotAfter, Issuer: c.Issuer.String(), Names: strings.Join(names, " ")}
	}
}
