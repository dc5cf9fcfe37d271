package secure_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

func (s *stores) write(name, text string) {
	s.t.Helper()
	if err := os.WriteFile(s.path(name), []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
}

// unusual creates key stores with more than one entry, and returns settings for them. The broker
// does not accept the key with the alias a-stranger.
func (s *stores) unusual() map[string]string {
	in := func(store string, args ...string) []string {
		return append(args, "-keystore", store, "-storepass", storePassword)
	}
	stranger := func(store, kind string) []string {
		return in(store, "-genkeypair", "-alias", "a-stranger", "-keyalg", "EC", "-dname", "CN=stranger", "-storetype", kind, "-keypass", storePassword)
	}
	add := func(store string, more ...string) []string {
		return append([]string{"-importkeystore", "-srckeystore", "client.jks", "-srcstorepass", storePassword, "-destkeystore", store, "-deststorepass", storePassword}, more...)
	}
	const legacy = "-J-Dkeystore.pkcs12.legacy" // RC2 and Triple DES
	s.keytool(in("both.p12", "-importcert", "-noprompt", "-alias", "CARoot", "-file", "server.pem"), stranger("two.p12", "PKCS12"), stranger("two.jks", "JKS"),
		add("old.p12", legacy))
	s.keytool(add("both.p12"), add("two.p12"), add("two.jks"))
	trust := ssl + s.settings("truststore", "PEM", "server.pem")
	return map[string]string{
		"authority-first":    trust + s.settings("keystore", "PKCS12", "both.p12"),
		"one-store-for-both": ssl + s.settings("truststore", "PKCS12", "both.p12") + s.settings("keystore", "PKCS12", "both.p12"),
		"two-keys":           trust + s.settings("keystore", "PKCS12", "two.p12"),
		"two-keys-in-JKS":    trust + s.settings("keystore", "JKS", "two.jks"),
		"old-algorithms":     trust + s.settings("keystore", "PKCS12", "old.p12") + "ssl.protocol=SSL\n",
		"password-of-key":    trust + s.settings("keystore", "PKCS12", "own.p12") + "ssl.key.password=key-password\n",
		"PEM-with-3DES":      trust + s.settings("keystore", "PEM", "3des.pem") + "ssl.key.password=key-password\n",
	}
}

// logins passes the same files to the clients for Java and to package javaconf. Both must connect,
// and send the same requests to a token endpoint.
func (s *secured) logins(t *testing.T) {
	set, err := lab.Fetch(t.Context(), "org.apache.kafka:kafka-clients:"+lab.Newest, "io.strimzi:kafka-oauth-client:0.17.1")
	tool.Require(t, err)
	program, _ := filepath.Abs("testdata/Login.java")
	t.Chdir(s.dir)
	issuer := s.startIssuer(t)
	s.write("template.json", `{"header":{"kid":"k"},"payload":{"sub":"template","more":["x"]}}`)
	s.write("jaas.conf", "KafkaClient {\n"+module("scram.ScramLoginModule", credentials(password))+"\n};\n")
	files := s.unusual()
	maps.Copy(files, issuer.logins())
	files["SCRAM-in-JAAS-file"] = saslPlain + "sasl.mechanism=SCRAM-SHA-512\n"
	listener := func(text string) string {
		return map[bool]string{true: "MUTUAL", false: "SASL"}[strings.HasPrefix(text, ssl)]
	}
	var urls []string
	for name, text := range files {
		s.write(name, text+"default.api.timeout.ms=30000\nbootstrap.servers="+s.addr(listener(text)))
		urls = append(urls, issuer.URL+"/"+name)
	}
	const jaasFile, allowed = "-Djava.security.auth.login.config=jaas.conf", "-Dorg.apache.kafka.sasl.oauthbearer.allowed."
	args := []string{"-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", set.Classpath, jaasFile, allowed + "urls=" + strings.Join(urls, ","),
		allowed + "files=" + s.path("assertion.pem") + "," + s.path("template.json"), program}
	var out strings.Builder
	if err := (cmdOutput{exec.Command("java", slices.AppendSeq(args, maps.Keys(files))...), &out}).run(t); err != nil || strings.Count(out.String(), "connected ") != len(files) {
		t.Fatalf("Java: %v\n%s", err, out.String())
	}
	token, err := os.ReadFile("delegation")
	if err != nil {
		t.Fatal(err, out.String())
	}
	files["delegation token"] = saslPlain + jaas("SCRAM-SHA-512", "scram.ScramLoginModule", fmt.Sprintf("%s tokenauth=true", token))
	t.Setenv("KAFKA_OPTS", jaasFile)
	for name, text := range files {
		theirs := issuer.take(name)
		if err := s.connect(t.Context(), listener(text), s.config(t, text)); err != nil {
			t.Errorf("%s: %v (%s)", name, err, client.Hint(err))
		}
		if ours := issuer.take(name); ours != theirs {
			t.Errorf("%s: the request for a token is\n%s, but that of Java is\n%s", name, ours, theirs)
		}
	}
}
