package sasl

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func profileOf(t *testing.T, files map[string]string, list ...string) (*profile, error) {
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return readProfile(strings.Join(list, string(filepath.ListSeparator)))
}

func TestProfile(t *testing.T) {
	p, err := profileOf(t, map[string]string{
		"krb5.conf": `includedir d/
includedir missing/
[logging]
 default = FILE:log
[libdefaults]
 dns_canonicalize_hostname = fallback
 default_realm = LATER
 forwardable = on
 ticket_lifetime = 2h # a comment
 v4_name_convert = {
  host = {
   default_realm = INNER
  }
 }
[realms]
 A = {
  auth_to_local_names = {
   kdc = nobody
  }
  v4_instance_convert = {
   mail = example.com
  }
  kdc = tcp/one
 }
 B =
 {
  kdc = [::1]
 }
[domain_realm]
 .Example.com = A`,
		"d/policies":  "[libdefaults]\n default_realm = A\n default_tkt_enctypes = camellia256-cts-cmac,aes128-cts\n default_tgs_enctypes = DEFAULT -des",
		"d/a.conf":    "[realms]\n A = {\n kdc\u00a0=\u00a0zero:1\n }",
		"d/a.rpmsave": "[realms]\n A = {\n kdc = old\n }",
		"more":        "[libdefaults]\n default_realm = LAST\n dns_lookup_kdc = false",
	}, "missing", "krb5.conf", "more")
	if err != nil {
		t.Fatal(err)
	}
	cfg, err := p.config()
	if err != nil {
		t.Fatal(err)
	}
	d := cfg.LibDefaults
	got := fmt.Sprintln(d.DefaultRealm, d.Forwardable, d.TicketLifetime, d.DNSLookupKDC, d.DefaultTktEnctypeIDs, len(d.DefaultTGSEnctypeIDs) > 1,
		p.kdcs, len(cfg.Realms), cfg.ResolveRealm("broker.example.com"))
	if want := "A true 2h0m0s false [17] true map[A:[zero:1 one:88] B:[[::1]:88]] 2 A\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

func TestProfileErrors(t *testing.T) {
	for text, want := range map[string]string{
		"include a":             "more than 256 files",
		"[realms]\n\n kdc host": "a: line 3: expected NAME = VALUE",
	} {
		if _, err := profileOf(t, map[string]string{"a": text}, "a"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestCacheNames(t *testing.T) {
	t.Setenv("KRB5CCNAME", "")
	for _, variable := range []string{"TMPDIR", "TMP"} {
		t.Setenv(variable, t.TempDir())
	}
	p, err := profileOf(t, map[string]string{"a": "[libdefaults]\n default_ccache_name = KCM:", "d/primary": "tkt2\n"}, "a")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		TicketCache():          "ticket cache KCM:: only files are supported; set KRB5CCNAME=FILE:PATH",
		"KEYRING:persistent:1": "run kinit again",
		"DIR:d":                filepath.Join("d", "tkt2"),
		"DIR::d/tkt":           "d/tkt",
	} {
		if got := fmt.Sprint(p.cache(name)); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
