package client_test

import (
	"crypto/tls"
	"errors"
	"net"
	"testing"

	"github.com/kscope/kscope/client"
)

// upgrading returns settings that turn TLS on with a configuration, and how often they have asked for it.
func upgrading(secure *tls.Config) (client.Config, *int) {
	calls := new(int)
	return client.Config{Upgrade: &client.Upgrade{TLS: func(string) (*tls.Config, error) { *calls++; return secure, nil }}}, calls
}

func TestUpgradeNeverFallsBack(t *testing.T) {
	addrs := listeners(t)
	cfg, calls := upgrading(&tls.Config{InsecureSkipVerify: true})
	for range 2 {
		if err := request(t.Context(), addrs["SSL"], cfg); err != nil || *calls != 1 || cfg.Upgraded().TLS == nil {
			t.Fatalf("got %v after %d calls", err, *calls)
		}
	}
	if e, ok := errors.AsType[*client.Error](request(t.Context(), addrs["PLAINTEXT"], cfg)); !ok || e.Step != client.Encrypt {
		t.Errorf("a plain port after one with TLS: got %v", e)
	}
}

func TestUpgradeVerifiesTheCertificate(t *testing.T) {
	cfg, _ := upgrading(&tls.Config{})
	if _, ok := errors.AsType[*tls.CertificateVerificationError](request(t.Context(), listeners(t)["SSL"], cfg)); !ok {
		t.Error("an unknown certificate is accepted")
	}
}

func TestUpgradeLeavesOtherPortsAlone(t *testing.T) {
	addrs := listeners(t)
	closes := listen(t, func(c net.Conn) { c.Close() })
	for addr, want := range map[string]error{addrs["PLAINTEXT"]: nil, addrs["SASL_PLAINTEXT"]: client.ErrClosed, closes: client.ErrClosed} {
		cfg, calls := upgrading(&tls.Config{})
		if err := request(t.Context(), addr, cfg); !errors.Is(err, want) || *calls > 0 {
			t.Errorf("got %v after %d calls, want %v", err, *calls, want)
		}
	}
}
