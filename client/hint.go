package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
	"syscall"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/internal/foreign"
	"github.com/kscope/kscope/internal/prose"
)

// hint returns a suggestion for the error of a step. It refers to settings by
// their names in Kafka's configuration files.
func (c *Conn) hint(s Step, err error) string {
	closed := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
	size := (*frame.SizeError)(nil)
	switch {
	case errors.Is(err, context.Canceled):
		return ""
	case errors.As(err, &size) && bytes.HasPrefix(size.Start, []byte{tlsAlert, tlsMajor}):
		return "the port uses TLS: set security.protocol to SSL or SASL_SSL"
	case errors.As(err, &size):
		return foreign.Describe(size.Start)
	case outOfFiles(err):
		return "this process has no free file descriptor: raise the limit with ulimit -n, or LimitNOFILE in a systemd unit"
	case s == Resolve && !timedOut(err):
		return "check the host name; names that are used inside a cluster often cannot be resolved outside of it"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "nothing listens on this port: check that the broker is running, and the ports of its listeners"
	case s == Connect && timedOut(err):
		return "the host does not respond: check the address, and firewalls on the way"
	case s == Encrypt && closed:
		return "listeners without TLS close the connection on a TLS handshake: if this is one, " + c.cfg.withoutTLS()
	case s == Encrypt && timedOut(err):
		return "if this listener does not use TLS, " + c.cfg.withoutTLS()
	case (s == Receive || s == Send) && closed:
		return c.closedHint()
	case s == Authenticate && errors.As(err, new(*url.Error)) && errors.As(err, new(x509.UnknownAuthorityError)):
		return "add the issuer of the token endpoint's certificate with the option ssl.truststore.location inside the login module, or with https.ca.location"
	case s == Authenticate:
		return kerberosHint(err.Error())
	}
	return c.tlsHint(err)
}

// outOfFiles reports whether err is due to the limit of open files. The errors of the resolver
// contain only the text of their cause.
func outOfFiles(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) || strings.Contains(err.Error(), syscall.EMFILE.Error())
}

// withoutTLS returns what to do if a listener has no TLS. It does not suggest to send a
// password without encryption, because an attacker who intercepts the connection can
// imitate such a listener.
func (c *Config) withoutTLS() string {
	if c.SASL != nil && c.SASL.SendsSecret {
		return "use another one, because " + c.SASL.Name + " without TLS reveals the password or token"
	}
	return "set security.protocol to PLAINTEXT or SASL_PLAINTEXT"
}

// kerberosHint returns a suggestion for an error of the Kerberos library, which has
// no types for them.
func kerberosHint(text string) string {
	for _, known := range []struct{ text, hint string }{
		{"KDC_ERR_C_PRINCIPAL_UNKNOWN", "the realm has no such client principal: check principal in sasl.jaas.config"},
		{"KDC_ERR_S_PRINCIPAL_UNKNOWN", "the realm has no such service principal: it consists of sasl.kerberos.service.name and the host name in the address"},
		{"KDC_ERR_PREAUTH_FAILED", "the password or the keytab does not match the principal"},
		{"integrity verification failed", "the password or the keytab does not match the principal"},
		{"KRB_AP_ERR_SKEW", "the clocks of this machine and of the KDC differ too much"},
		{"communication error with KDC", "the KDC does not respond: check kdc in krb5.conf ($KRB5_CONFIG)"},
		{"communicate with KDC", "the KDC does not respond: check kdc in krb5.conf ($KRB5_CONFIG)"},
	} {
		if strings.Contains(text, known.text) {
			return known.hint
		}
	}
	return ""
}

// A TLS listener responds to plain requests with an alert, which starts with these
// bytes (RFC 8446, 5.1).
const (
	tlsAlert = 0x15
	tlsMajor = 0x03
)

// closedHint returns a suggestion for a connection that was closed instead of a
// response.
func (c *Conn) closedHint() string {
	switch {
	case c.cfg.TLS == nil && c.cfg.SASL == nil && !c.received:
		return "listeners with TLS or SASL close the connection on plain requests: if this is one, set security.protocol to SSL, SASL_PLAINTEXT or SASL_SSL"
	case c.cfg.TLS == nil && !c.received:
		return "TLS listeners close the connection on plain requests: if this is one, set security.protocol to SASL_SSL"
	case c.cfg.SASL == nil:
		return "SASL listeners accept only ApiVersions before authentication and close the connection on other requests; brokers also close it on malformed requests"
	}
	return "brokers close the connection on requests that are malformed, larger than socket.request.max.bytes, or not allowed on the listener"
}

// tlsHint returns a suggestion for a failed TLS handshake.
func (c *Conn) tlsHint(err error) string {
	var (
		record  tls.RecordHeaderError
		unknown x509.UnknownAuthorityError
		host    x509.HostnameError
		invalid x509.CertificateInvalidError
		op      *net.OpError
	)
	switch {
	case errors.As(err, &record):
		return cmp.Or(foreign.Describe(record.RecordHeader[:]), "the port does not use TLS: "+c.cfg.withoutTLS())
	case errors.As(err, &unknown):
		return unknownHint(unknown.Cert)
	case errors.As(err, &host):
		return hostHint(host)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return fmt.Sprintf("the certificate is valid from %s to %s; check the clock",
			invalid.Cert.NotBefore.UTC().Format("2006-01-02 15:04"), invalid.Cert.NotAfter.UTC().Format("2006-01-02 15:04 MST"))
	case strings.Contains(err.Error(), "protocol version"):
		return "the broker supports no TLS version in ssl.enabled.protocols"
	case errors.As(err, &op) && op.Op == "remote error":
		return alertHint(op.Err.Error())
	}
	return ""
}

func unknownHint(cert *x509.Certificate) string {
	if cert == nil {
		return ""
	}
	if cert.Subject.String() == cert.Issuer.String() {
		return fmt.Sprintf("the certificate %s is self-signed: add it to ssl.truststore.location to trust it", cert.Subject)
	}
	return fmt.Sprintf("the certificate %s was issued by %s: add the issuer's certificate to ssl.truststore.location", cert.Subject, cert.Issuer)
}

func hostHint(e x509.HostnameError) string {
	names := e.Certificate.DNSNames
	for _, ip := range e.Certificate.IPAddresses {
		names = append(names, ip.String())
	}
	const off = "an empty ssl.endpoint.identification.algorithm disables the check"
	if len(names) == 0 {
		return fmt.Sprintf("the certificate %s has no subject alternative names, and the common name is ignored; %s", e.Certificate.Subject, off)
	}
	return fmt.Sprintf("the certificate is valid for %s: connect to one of these, or set the server name; %s", prose.List(names), off)
}

// alertHint returns a suggestion for a TLS alert from the broker.
func alertHint(alert string) string {
	switch {
	case strings.Contains(alert, "certificate required"), strings.Contains(alert, "bad certificate"), strings.Contains(alert, "unknown certificate"):
		return "the broker requires a client certificate that it trusts: set ssl.keystore.location, and check that the broker's truststore contains the issuer"
	case strings.Contains(alert, "handshake failure"):
		return "there is no common cipher suite, or the broker requires a client certificate (ssl.keystore.location)"
	}
	return ""
}
