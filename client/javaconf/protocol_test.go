package javaconf_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kscope/kscope/client/javaconf"
)

// protocolOf returns the protocol of the first of some files, or "refused", and all that is printed about it. Each file
// begins with a line such as "== NAME".
func protocolOf(t *testing.T, archive string) (protocol, printed string) {
	t.Helper()
	dir, first := t.TempDir(), ""
	for _, file := range strings.Split("\n"+archive, "\n== ")[1:] {
		name, text, _ := strings.Cut(file, "\n")
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		writeFiles(t, map[string]string{name: text})
		if first == "" {
			first = name
		}
	}
	p, err := javaconf.Load(first)
	if err != nil {
		return "refused", err.Error()
	}
	cfg, ignored, err := p.Translate().Evaluate()
	if printed = strings.ReplaceAll(fmt.Sprint(err, ignored), dir, ""); err != nil {
		return "refused", printed
	}
	protocol = map[bool]string{false: "PLAINTEXT", true: "SSL"}[cfg.TLS != nil]
	if cfg.SASL != nil {
		protocol = "SASL_" + protocol
	}
	return protocol, printed
}

func expectProtocols(t *testing.T, cases map[string][]string) {
	t.Helper()
	for want, archives := range cases {
		for _, archive := range archives {
			if got, printed := protocolOf(t, archive); got != want {
				t.Errorf("%s\ngot %s, want %s: %s", archive, got, want, printed)
			}
		}
	}
}

const (
	dotenv   = "== .env\nKAFKA_BROKERS=a:1\n"
	java     = "== client.properties\nbootstrap.servers=a:1\n"
	yml      = "== application.yml\nspring.kafka.bootstrap-servers: a:1\n"
	boot     = "== application.properties\nspring.kafka.bootstrap-servers=a:1\n"
	ini      = "== a.ini\n[kafka]\nbootstrap.servers = a:1\n"
	quarkus  = "== application.properties\nkafka.bootstrap.servers=a:1\n"
	other    = "== a.yml\nbrokers: a:1\n"
	envLogin = "KAFKA_USERNAME=ann\nKAFKA_PASSWORD=hunter2\n"
	envJAAS  = "KAFKA_SASL_MECHANISM=PLAIN\nKAFKA_SASL_JAAS_CONFIG='M required username=ann password=hunter2;'\n"
	ymlTLS   = "spring.kafka.security.protocol: SSL\n"
	ymlPlain = "spring.kafka.security.protocol: PLAINTEXT\n"
)

func onProfile(condition string) string {
	return "---\nspring.config.activate.on-profile: " + condition + "\n"
}

func TestOtherLinesAndFilesDoNotMatter(t *testing.T) {
	expectProtocols(t, map[string][]string{"PLAINTEXT": {
		dotenv + "DATABASE_URL=postgres://a:b@db/x?sslmode=require\nJWT_SECRET=a\nAPI_URL=https://a/\nCOOKIE_SECURE=true\nMAIL_ENCRYPTION=tls\n" +
			"REDIS_TLS=true\nDB_USE_SSL=true\nUNUSED=${KSCOPE_UNSET}\nAUTH_ENABLED=true\nPGSSLMODE=disable\nDB_PASSWORD=a\nsource other.env",
		dotenv + "KAFKA_TOPIC=ssl\nKAFKA_DOCKERFILE=./kafka/Dockerfile\nKAFKA_UI_SSL=true\nKAFKA_SCHEMA_REGISTRY_SSL=true\n" +
			"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=SSL:SSL,A:PLAINTEXT\nKAFKA_SSL_REJECT_UNAUTHORIZED=true",
		dotenv + "KAFKA_SSL=false\nKAFKA_CA_CERT=ca.pem\nSSL_ENABLED=true", dotenv + "KAFKA_DISABLE_TLS=true", dotenv + "KAFKA_SSL_MODE=disable",
		dotenv + "USE_SSL=false", dotenv + "KAFKA_SSL=${KSCOPE_UNSET:-false}", dotenv + "KAFKA_SSL=true\nKAFKA_SSL=false",
		dotenv + "KAFKA_SECURITY_PROTOCOL=\nKAFKA_SASL_MECHANISM=PLAIN\nKAFKA_USERNAME=\nKAFKA_CA_CERT=",
		dotenv + "== .env.production\nKAFKA_SSL=true\n== .envrc\nsource .venv/bin/activate",
		java + "ssl.ca.location=ca.pem\nssl.protocol=SSL\ndatabase.sslmode=require", java + "tls.enabled=false",
		java + "security.protocol=SSL\nsecurity.protocol=PLAINTEXT", java + "schema.registry.url=https://a\nbasic.auth.user.info=a:b",
		"== a.properties\nbootstrap.servers=INTERNAL://a:1", "== a.properties\n", ini + "[redis]\ntls = true",
		boot + "logging.level.org.apache.kafka.common.config.AbstractConfig=warn\nlogging.level.org.apache.kafka.common.security.ssl=debug",
		boot + "spring.config.import=classpath:a.properties\nspring.profiles.active=local\nshop.auth.cookie.secure=false",
		yml + "server.ssl.enabled: true\nssl.enabled: true\nkeycloak.ssl-required: external\nspring.kafka.ssl.trust-store-location: a.jks",
		yml + "app.kafka.ssl: ${KSCOPE_UNSET:false}\nspring.kafka.security.protocol: ${KSCOPE_UNSET:}", yml + "== bootstrap.yml\n" + ymlTLS,
		quarkus + "%dev.kafka.security.protocol=SSL\nquarkus.http.ssl-port=8443", "== a.toml\nsecurity.protocol = \"PLAINTEXT\"",
	}})
}

func TestRequestsForTLS(t *testing.T) {
	t.Setenv("KSCOPE_EMPTY", "")
	expectProtocols(t, map[string][]string{"SSL": {
		dotenv + "KAFKA_DISABLE_TLS=false", dotenv + "KAFKA_DISABLE_TLS=flase", dotenv + "KAFKA_SECURE=true", dotenv + "USE_SSL=true",
		dotenv + "KAFKA_SSL_MODE=require", dotenv + "KAFKA_SSL=${KSCOPE_EMPTY:-true}", dotenv + "KAFKA_SSL=true\nTEST_KAFKA_SSL=false",
		dotenv + "NOTIFY_KAFKA_SSL=true", dotenv + "MSK_TLS=true", dotenv + "KAFKA_CA_CERT=ca.pem", dotenv + "KAFKA_PROTOCOL=ssl",
		dotenv + "KAFKA_SECURITY_PROTOCOL=SSL\nTEST_KAFKA_SECURITY_PROTOCOL=PLAINTEXT", dotenv + "KAFKA_SECURITY_PROTOCOL=PLAINTEXT\nKAFKA_SSL=true",
		dotenv + "CONFLUENT_SECURITY_PROTOCOL=SASL_SSL", dotenv + "JAVA_OPTS=-Dkafka.security.protocol=SSL",
		"== .env\nKAFKA_BROKERS=tls://a:1", "== .env\nKAFKA_BROKERS=SSL://a:1\nKAFKA_SSL=false",
		java + "tls.enabled=true", java + "useSsl: yes", java + "client.id=a\\\nsecurity.protocol=ssl",
		"== a.properties\nsecurity.protocol=PLAINTEXT\nbootstrap.servers=SSL://a:1", ini + "tls = true\n[metrics]\nport = 1",
		other + "orders.kafka.tls.enabled: true", other + "tls: true", yml + "app.kafka.ssl-enabled: ${KSCOPE_UNSET:true}",
		yml + "a.brokerProtocol: ssl\nspring.kafka.security.protocol: ${a.broker-protocol:PLAINTEXT}",
		yml + "x: &s\n  security.protocol: SSL\nspring.kafka.properties:\n  <<: *s", yml + ymlPlain + "spring.kafka.consumer.security.protocol: SSL",
		yml + "spring.kafka.consumer.bootstrap-servers: SSL://b:1", quarkus + "mp.messaging.incoming.a.security.protocol=SSL",
		quarkus + "kafka.security.protocol=PLAINTEXT\n%dev,prod.kafka.security.protocol=SSL",
		quarkus + "quarkus.profile=a\n%a.kafka.security.protocol=SSL\n%prod.kafka.security.protocol=PLAINTEXT",
	}, "refused": {
		dotenv + "KAFKA_SECURITY_PROTOCOL: SSL", dotenv + "set KAFKA_SSL=true", dotenv + "KAFKA_SSL=${KSCOPE_UNSET}",
		dotenv + "A=${KSCOPE_UNSET}\nKAFKA_SSL=${A}", java + "security.protocol=SSL # required", yml + "spring.kafka.security.protocol: ${KSCOPE_UNSET}",
	}})
}

func TestLoginHasTLSUnlessPlainTextIsStated(t *testing.T) {
	const jaas = "sasl.mechanism=PLAIN\nsasl.jaas.config=M required username=a password=b;\n"
	expectProtocols(t, map[string][]string{"SASL_SSL": {
		dotenv + envLogin, dotenv + envJAAS, dotenv + "KAFKA_SSL_ENABLED=true\n" + envJAAS, "== .env\nKAFKA_BROKERS=kafka+ssl://a:1\n" + envLogin,
		dotenv + envLogin + "KAFKA_SSL=", dotenv + envLogin + "SSL=false", dotenv + envLogin + "TEST_KAFKA_SSL=false",
		dotenv + envLogin + "KAFKA_SCHEMA_REGISTRY_SSL=false", dotenv + envLogin + "TEST_KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT",
		dotenv + envLogin + "KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT\nKAFKA_TLS=1", quarkus + "mp.messaging.incoming.a." + strings.Replace(jaas, "\n", "\nmp.messaging.incoming.a.", 1),
		java + jaas, java + "security.protocl=SASL_SSL\n" + jaas,
	}, "SASL_PLAINTEXT": {
		dotenv + "KAFKA_SSL=false\n" + envLogin, dotenv + "KAFKA_SSL=${KSCOPE_UNSET:-false}\n" + envJAAS,
		"== .env\nKAFKA_BROKERS=SASL_PLAINTEXT://a:1\n" + envLogin, java + "security.protocol=SASL_PLAINTEXT\n" + jaas,
		"== .env\nAPP_KAFKA_BROKERS=a:1\nAPP_KAFKA_TLS=0\nAPP_KAFKA_SASL_ENABLED=1\nAPP_KAFKA_USER=a\nAPP_KAFKA_PASSWORD=b",
	}, "PLAINTEXT": {
		java + "security.protocol=PLAINTEXT\n" + jaas, dotenv + envLogin + "KAFKA_SASL_ENABLED=false", dotenv + envLogin + "KAFKA_AUTH=none",
	}, "SSL": {
		dotenv + envLogin + "KAFKA_SECURITY_PROTOCOL=SSL", dotenv + envLogin + "KAFKA_SSL=true\nKAFKA_USE_SASL=false",
	}})
}

func TestUnclearLineIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		"KAFKA_SECURITY_PROTOCOL: SSL": ".env: line 2: security.protocol: this line is not of the form NAME=VALUE, so it is unclear",
		"KAFKA_SSL=${KSCOPE_UNSET}":    ".env: line 2: KAFKA_SSL: the placeholder KSCOPE_UNSET is neither",
	} {
		if _, printed := protocolOf(t, dotenv+text); !strings.Contains(printed, want) {
			t.Errorf("%s: got %s", text, printed)
		}
	}
}

func TestProfiles(t *testing.T) {
	t.Setenv("KSCOPE_PROFILE", "prod")
	const prod, ofProd = "spring.profiles.active: prod\n", "\n== application-prod.yml\n"
	expectProtocols(t, map[string][]string{"SSL": {
		yml + "---\n" + ymlTLS, yml + prod + onProfile("prod") + ymlTLS, yml + onProfile("default") + ymlTLS,
		yml + "spring.profiles.active: ${KSCOPE_PROFILE:dev}\n" + onProfile("prod") + ymlTLS,
		yml + "spring.profiles.default: prod\n" + onProfile("[staging, prod]") + ymlTLS,
		yml + "spring.profiles.include: [a, b]\n" + onProfile("a & b") + ymlTLS, yml + onProfile("'!local'") + ymlTLS,
		yml + prod + "spring.profiles.group: {prod: [a], a: [secure, prod]}\n" + onProfile("secure") + ymlTLS,
		yml + prod + "---\nspring.profiles: prod\n" + ymlTLS, yml + "spring.config.activate.on-profile: prod\n" + ymlTLS,
		yml + prod + ymlPlain + ofProd + ymlTLS, yml + prod + "== config/application-prod.properties\n" + ymlTLS,
		yml + "== application.properties\n" + ymlTLS, yml + "== application-default.yaml\n" + ymlTLS,
		ofProd[1:] + "spring.kafka.bootstrap-servers: b:2\n" + yml + ymlTLS,
		"== config/application.yml\nspring.kafka.bootstrap-servers: b:2\n" + yml + ymlTLS,
		"== application-a b.yml\n" + ymlTLS,
		"== shop.yml\n" + prod + "== shop-prod.yml\n" + ymlTLS,
		boot + ymlTLS + "#---\nspring.config.activate.on-profile=local\n" + ymlPlain,
		boot + ymlTLS + "!---\nspring.config.activate.on-profile=local\n" + ymlPlain,
		"== application.properties\nkafka.bootstrap.servers=a:1\n== application-prod.properties\nkafka.security.protocol=SSL",
		"== application.properties\nbootstrap.servers=a:1\nspring.profiles.active=a\n== application-a.properties\nsecurity.protocol=SSL",
	}, "PLAINTEXT": {
		yml + onProfile("prod") + ymlTLS, yml + ofProd + ymlTLS, yml + prod + onProfile("prod & eu") + ymlTLS,
		yml + prod + onProfile("'!prod'") + ymlTLS, yml + prod + ymlTLS + onProfile("prod") + ymlPlain, yml + prod + ymlTLS + ofProd + ymlPlain,
	}})
}

func TestLinkHasTheProfilesOfItsTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, map[string]string{"application.yml": "spring.profiles.active: a", "application-a.yml": ymlTLS})
	if err := os.Symlink("application.yml", "prod.yml"); err != nil {
		t.Skip("no symbolic links:", err)
	}
	p, err := javaconf.Load("prod.yml")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := p.Protocol(); got != "SSL" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestVariablesOfSpring(t *testing.T) {
	for _, test := range []struct{ variable, value, text, want string }{
		{"SPRING_PROFILES_ACTIVE", "prod", "spring.profiles.active: dev\n" + onProfile("prod") + ymlTLS, "SSL"},
		{"spring_profiles_active", "prod", onProfile("prod") + ymlTLS, "SSL"},
		{"SPRING_PROFILES_INCLUDE", "a", onProfile("a") + ymlTLS, "SSL"},
		{"SPRING_KAFKA_SECURITY_PROTOCOL", "SSL", ymlPlain, "SSL"},
		{"SPRING_KAFKA_PROPERTIES_SECURITY_PROTOCOL", "SSL", "", "SSL"},
		{"SPRING_KAFKA_BOOTSTRAP_SERVERS", "SSL://b:2", "", "SSL"},
		{"SPRING_KAFKA_CONSUMER_GROUP_ID", "a", "", "PLAINTEXT"},
		{"SPRING_KAFKA_SECURITY_PROTOCOL", "PLAINTEXT", ymlTLS, "PLAINTEXT"},
	} {
		t.Run(test.variable, func(t *testing.T) {
			t.Setenv(test.variable, test.value)
			expectProtocols(t, map[string][]string{test.want: {yml + test.text}})
		})
	}
}

func TestErrorsHaveNoSecrets(t *testing.T) {
	t.Setenv("KSCOPE_SECRET", "hunter2")
	const next, login = "\\\nsasl.password=hunter2", "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=a\n"
	for _, archive := range []string{
		dotenv + "KAFKA_SECURITY_PROTOCOL=${KSCOPE_SECRET}", dotenv + "KAFKA_SSL=1\nKAFKA_SSL_CA_LOCATION=${KSCOPE_SECRET}",
		dotenv + "KAFKA_SSL=1\n" + envLogin + "KAFKA_MECHANISM=${KSCOPE_SECRET}", dotenv + "KAFKA_PASSWORD: hunter2",
		dotenv + "KAFKA_SSL=1\nKAFKA_USER=a\nKAFKA_PASSWORD=a${hunter2}", "== .env\nKAFKA_BROKERS=a:${KSCOPE_SECRET}",
		"== .env\nKAFKA_BROKERS=SASL_SSL://a:hunter2,b@c:1", "== .env\nKAFKA_BROKERS=hunter2@c", "== .env\nKAFKA_BROKERS=c:1?password=hunter2",
		java + "security.protocol=SSL" + next, java + "request.timeout.ms=1" + next, java + ssl + "ssl.truststore.location=a b" + next,
		java + ssl + "ssl.enabled.protocols=TLSv1.2,TLSv1.3" + next, java + ssl + "ssl.cipher.suites=A_B,C_D" + next,
		"== a.properties\nbootstrap.servers=a:1,b:2" + next, java + login + "sasl.password=a\nhunter2.b=c",
		dotenv + "KAFKA_SSL=1\nKAFKA_SSL_KEY_FILE=-----BEGIN PRIVATE KEY-----\\nhunter2", java + ssl + "ssl.keystore.location=/hunter2",
		yml + ymlTLS + "spring.kafka.ssl.bundle: k\nspring.ssl.bundle.pem.k.keystore.private-key: base64:hunter2",
		yml + "spring.kafka: {security.protocol: SASL_SSL, properties.sasl.mechanism: PLAIN, jaas: {enabled: true, options: {username: u, password: ab,hunterpw}}}",
		java + "security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.jaas.config=M required username=u password=ab hunterpw=;",
		yml + ymlTLS + "spring.kafka.ssl.bundle: ${KSCOPE_SECRET}", java + "sasl.password-hunter2=a", yml + "a: *hunter2",
		java + "security.protocol=hunter2", java + "security.protocol=SASL_SSL\nsasl.mechanism=hunter2", java + "request.timeout.ms=hunter2",
		java + ssl + "ssl.endpoint.identification.algorithm=hunter2", java + ssl + "ssl.enabled.protocols=hunter2",
		java + login + "sasl.jaas.config=M required username=u password=ab hunter=cd;", java + login + "sasl.jaas.config=M required password=ab hunter=c!;",
		java + login + `sasl.jaas.config=M required username=u password="ab"hunter="cd";`, java + login + `sasl.jaas.config=M required password=ab hunter="c`,
		java + "config.providers=e\nconfig.providers.e.class=EnvVarConfigProvider\nsecurity.protocol=${e:KSCOPE_SECRET}",
		java + "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.jaas.config=M required;\nsasl.oauthbearer.token.endpoint.url=hunter2:a@b",
	} {
		if _, printed := protocolOf(t, archive); strings.Contains(strings.ToLower(printed), "hunter") || printed == "<nil> []" {
			t.Errorf("%s\nprints %s", archive, printed)
		}
	}
}

func TestExpansionIsLimited(t *testing.T) {
	var aliases, placeholders, many strings.Builder
	for i := range 30 {
		fmt.Fprintf(&aliases, "a%d: &a%[1]d {b: *a%d, c: *a%[2]d}\n", i+1, i)
		fmt.Fprintf(&placeholders, "a%d: %s\n", i, strings.Repeat(fmt.Sprintf("${a%d:}", i+1), 100))
	}
	for i := range 6000 {
		fmt.Fprintf(&many, "a%d: b\n", i)
	}
	for _, file := range []string{java, dotenv} {
		if _, printed := protocolOf(t, file+strings.Repeat("A=b\n", 10000)); !strings.Contains(printed, "more than 10000 lines") {
			t.Errorf("got %.200s", printed)
		}
	}
	for text, want := range map[string]string{
		"a0: &a0 b\n" + aliases.String(): "also through aliases",
		many.String():                    "more than 5000 configs",
		"spring.kafka.client-id: ${a0}\n" + placeholders.String():                          "expand to more than",
		strings.Repeat("a", 900) + ":\n " + strings.ReplaceAll(many.String(), "\n", "\n "): "names have more than",
		"spring.kafka.client-id: ${a}\na: ${a}":                                            "more than 8 levels",
		"#" + strings.Repeat("a", 5<<20):                                                   "more than 4 MiB",
	} {
		if got, printed := protocolOf(t, yml+text); got != "refused" || !strings.Contains(printed, want) {
			t.Errorf("got %s: %.200s, want %s", got, printed, want)
		}
	}
}

func TestOrdinaryLinesNeedNoNote(t *testing.T) {
	for _, archive := range []string{
		quarkus + "mp.messaging.incoming.a.security.protocol=PLAINTEXT\nquarkus.kafka-streams.bootstrap-servers=a:1\nquarkus.ssl.native=true",
		dotenv + envLogin + "KAFKA_SSL=false\nKAFKA_SASL=false\nKAFKA_SASL_MECHANISM=plain",
	} {
		if _, printed := protocolOf(t, archive); strings.Count(printed, "ignored") != strings.Count(printed, javaconf.ErrUnrelated.Error()) {
			t.Errorf("%s\nprints %s", archive, printed)
		}
	}
}
