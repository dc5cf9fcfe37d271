package javaconf

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// tls returns the configuration for the ssl.* settings.
func (s *settings) tls() *tls.Config {
	s.class("ssl.engine.factory.class", "DefaultSslEngineFactory")
	const verifyKey = "enable.ssl.certificate.verification"
	cfg := &tls.Config{RootCAs: s.truststore(), Certificates: s.keystore()}
	cfg.MinVersion, cfg.MaxVersion = s.protocols()
	s.suites(cfg)
	switch v := s.text("ssl.endpoint.identification.algorithm", "https"); {
	case !s.boolean(verifyKey, true):
		cfg.InsecureSkipVerify = true
		s.note(verifyKey, errors.New("any certificate is accepted, so the connection can be intercepted"))
	case v == "" || strings.EqualFold(v, "none"):
		skipHostname(cfg)
	case !strings.EqualFold(v, "https"):
		s.refuse("ssl.endpoint.identification.algorithm", fmt.Errorf("%q is neither https nor empty", printableValue(v, "https")))
	}
	return cfg
}

// skipHostname disables the verification of the host name, but not of the
// certificate. Package tls has no option for that.
func skipHostname(cfg *tls.Config) {
	next := cfg.VerifyConnection
	cfg.InsecureSkipVerify = true // replaced by VerifyConnection
	cfg.VerifyConnection = func(state tls.ConnectionState) error {
		options := x509.VerifyOptions{Roots: cfg.RootCAs, Intermediates: x509.NewCertPool()}
		for _, c := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(c)
		}
		if _, err := state.PeerCertificates[0].Verify(options); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: state.PeerCertificates, Err: err}
		}
		if next != nil {
			return next(state)
		}
		return nil
	}
}

// truststore returns the trusted authorities, nil for those of the system.
func (s *settings) truststore() *x509.CertPool {
	const prefix = "ssl.truststore."
	key, store := s.store(prefix, prefix+"certificates")
	if store == nil {
		return s.authorities("ssl.ca")
	}
	pool, err := s.trusted(key, store)
	if err != nil {
		s.refuse(key, s.passwordHint(err, prefix+"password"))
	}
	return pool
}

// trusted returns the authorities in the store of a setting. Bundles have some that Go cannot read, which only
// matters if the broker uses one of them.
func (s *settings) trusted(key string, from *store) (*x509.CertPool, error) {
	pool, err := from.trusted()
	if n := len(from.unreadable); err == nil && n > 0 {
		s.note(key, fmt.Errorf("skipped %d of its certificates: %w", n, from.unreadable[0]))
	}
	return pool, err
}

// keystore returns the client's certificates. Like Java, package tls uses one whose issuer the broker accepts.
func (s *settings) keystore() (certs []tls.Certificate) {
	const prefix = "ssl.keystore."
	key, store := s.store(prefix, prefix+"key")
	if store == nil {
		certs, _ = alone(s.keyPair(), nil)
		return certs
	}
	password := s.text("ssl.key.password", store.password)
	var err error
	if key == prefix+"key" {
		certs, err = alone(pemKey(store.data, []byte(s.text(prefix+"certificate.chain", "")), password))
	} else {
		certs, err = store.keys(password)
	}
	if err != nil {
		s.refuse(key, s.passwordHint(err, prefix+"password"))
	}
	if len(certs) > 1 {
		s.note(key, fmt.Errorf("it has %d keys; the first one whose issuer the broker accepts is used", len(certs)))
	}
	return certs
}

// store returns the key or trust store that the settings with a prefix configure: a
// file, or PEM text in the setting inline. The key is the one of the setting used.
func (s *settings) store(prefix, inline string) (key string, _ *store) {
	kind := strings.ToUpper(s.text(prefix+"type", "JKS"))
	location := s.text(prefix+"location", "")
	text := s.text(inline, "")
	password := s.text(prefix+"password", "")
	switch {
	case text == "" && location == "":
		return "", nil
	case text != "" && location != "":
		s.refuse(inline, fmt.Errorf("%slocation is set too", prefix))
	case text != "" && kind != "PEM":
		s.refuse(inline, fmt.Errorf("%stype is %s, but must be PEM", prefix, kind))
	case text != "":
		return inline, &store{kind: kind, data: []byte(text)}
	case kind == "PEM" && password != "":
		s.refuse(prefix+"password", errors.New("PEM files have no password; set ssl.key.password for an encrypted private key"))
	default:
		return prefix + "location", &store{kind: kind, data: s.file(prefix+"location", kind), password: password}
	}
	return "", nil
}

// passwordHint adds the setting of the password to errWrongPassword.
func (s *settings) passwordHint(err error, key string) error {
	if !errors.Is(err, errWrongPassword) {
		return err
	}
	if s.text(key, "") == "" {
		return fmt.Errorf("the file needs a password: set %s", key)
	}
	return fmt.Errorf("%w: see %s", err, key)
}

// tlsNames returns Java's names of the TLS versions, in order.
func tlsNames() []string { return []string{"TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"} }

// protocols returns the range of versions that ssl.enabled.protocols and
// ssl.protocol allow. Go supports neither SSLv3 nor a range with gaps.
func (s *settings) protocols() (lowest, highest uint16) {
	const key = "ssl.enabled.protocols"
	// For Java, TLS and SSL both mean all versions.
	newest := s.oneOf("ssl.protocol", "TLSv1.3", append(tlsNames(), "TLS", "SSL")...)
	names := s.list(key)
	if len(names) == 0 {
		names = []string{"TLSv1.2", "TLSv1.3"}
		if i := slices.Index(tlsNames(), newest); i >= 0 && i < 2 {
			names = []string{newest}
		}
	}
	var versions []uint16
	for _, name := range names {
		i := slices.Index(tlsNames(), name)
		if i < 0 {
			s.refuse(key, fmt.Errorf("%q is not supported, only %s", printableValue(name, tlsNames()...), strings.Join(tlsNames(), ", ")))
			return 0, 0
		}
		versions = append(versions, tls.VersionTLS10+uint16(i))
	}
	lowest, highest = slices.Min(versions), slices.Max(versions)
	if i := slices.Index(tlsNames(), newest); i >= 0 { // Java uses no version above that of its context
		highest = min(highest, tls.VersionTLS10+uint16(i))
	}
	if highest < lowest {
		s.refuse(key, fmt.Errorf("all versions are newer than %s of ssl.protocol", newest))
	}
	for v := lowest; v <= highest; v++ {
		if !slices.Contains(versions, v) {
			s.refuse(key, fmt.Errorf("%s is missing between other versions, which is not supported", tlsNames()[v-tls.VersionTLS10]))
		}
	}
	return lowest, highest
}

// defaultSuites returns those of Go, and those with the key exchange RSA, which Java offers too and
// old brokers require.
func defaultSuites() []uint16 {
	all := []uint16{tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384, tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA}
	for _, suite := range tls.CipherSuites() {
		all = append(all, suite.ID)
	}
	return all
}

// suites configures the ciphers of ssl.cipher.suites, without those that Go does not
// support. The list that Go offers in TLS 1.3 is fixed, so the suite that the broker
// has chosen is checked instead.
func (s *settings) suites(cfg *tls.Config) {
	const key = "ssl.cipher.suites"
	names := s.list(key)
	if len(names) == 0 {
		cfg.CipherSuites = defaultSuites()
		return
	}
	if !strings.Contains(s.text(key, ""), "_") {
		s.note(key, errors.New("ignored: OpenSSL's names of ciphers are not supported; use those of the standard, such as TLS_AES_128_GCM_SHA256"))
		return
	}
	allowed := map[uint16]bool{}
	old, new := false, false // of TLS 1.2 and before, of 1.3
	for _, suite := range append(tls.CipherSuites(), tls.InsecureCipherSuites()...) {
		if !slices.Contains(names, suite.Name) {
			continue
		}
		allowed[suite.ID] = true
		if slices.Contains(suite.SupportedVersions, tls.VersionTLS13) {
			new = true
			continue
		}
		old = true
		cfg.CipherSuites = append(cfg.CipherSuites, suite.ID)
	}
	if !new {
		cfg.MaxVersion = min(cfg.MaxVersion, tls.VersionTLS12)
	}
	if !old {
		cfg.MinVersion = max(cfg.MinVersion, tls.VersionTLS13)
	}
	if len(allowed) == 0 || cfg.MinVersion > cfg.MaxVersion {
		s.refuse(key, fmt.Errorf("none of %s is supported with the enabled protocols", strings.Join(names, ", ")))
	}
	cfg.VerifyConnection = func(state tls.ConnectionState) error {
		if allowed[state.CipherSuite] {
			return nil
		}
		return fmt.Errorf("the broker chose %s, which %s does not allow", tls.CipherSuiteName(state.CipherSuite), key)
	}
}
