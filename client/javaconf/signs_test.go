package javaconf_test

import (
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/kscope/kscope/client/javaconf"
)

const (
	bootTLS   = "spring.kafka.security.protocol=SSL\n"
	bootProd  = "\n== application-prod.properties\n"
	bootLocal = "#---\nspring.config.activate.on-profile=local\n"
	bootMode  = boot + "spring.kafka.security.protocol=${broker.protocol:PLAINTEXT}\n"
	ymlOther  = "spring.kafka.bootstrap-servers: b:1\n"
)

func TestSignsOfTLSNearby(t *testing.T) {
	const bare = "== application.properties\nbootstrap.servers=a:1\n"
	expectProtocols(t, map[string][]string{"refused": {
		// The parser has replaced the line.
		"== setenv.bat\nset KAFKA_SECURITY_PROTOCOL=SSL\r\nset KAFKA_BROKERS=a:1", "== a.sh\nset -e\nexport KAFKA_SSL=true\nexport KAFKA_BROKERS=a:1",
		"== .envrc\nuse flake\nexport KAFKA_SSL=true\nexport KAFKA_BROKERS=a:1", "== Dockerfile\nFROM a\nENV KAFKA_SSL true\nENV KAFKA_BROKERS a:1",
		"== a.service\n[Service]\nEnvironment=KAFKA_SECURITY_PROTOCOL=SSL\nEnvironment=KAFKA_BROKERS=a:1", "== a\n-X security.protocol=SSL\n-X client.id=a",
		dotenv + "KAFKA_SSL=false\nJAVA_OPTS=-Duse.ssl=true", "== .env\nKAFKA_URL=kafka+ssl://a:1\nKAFKA_URL=a:1\nKAFKA_SSL=false",
		dotenv + "BUS_TLS=true\nBUS_TLS=", yml + "a: {kafka.ssl: true, kafka.ssl: false}",
		// The keys of a client do not hide an application.
		bare + bootProd + "security.protocol=SSL", java + "security.protocol=SASL_SSL\n" + bootLocal + "security.protocol=SASL_PLAINTEXT",
		java + "security.protocol=SSL\n#---\nsecurity.protocol=PLAINTEXT", java + "spring.application.name=a\n== .env\nKAFKA_SSL=true",
		bootProd[1:] + "bootstrap.servers=a:1\n" + boot + bootTLS,
		// Any key can have the protocol.
		bootMode + "== .env\nBROKER_PROTOCOL=SSL", bootMode + "%prod.broker.protocol=SSL", bootMode + bootProd + "brokerProtocol=sasl_ssl",
		bootMode + bootProd + "broker.protocol=S\\\n  \\u0053L", yml + onProfile("prod") + "broker: {protocol: SSL}", dotenv + "KAFKA_SSL=false\nPROTO=SSL",
		yml + "== .env\nA=${B:-SSL}", yml + "== .env\nOPTIONS=\"-Xmx1g -Da=SSL\"", boot + "spring.profiles.active=${app.env:dev}" + bootProd + bootTLS + "== .env\nAPP_ENV=prod",
		yml + "app.kafka.tls: ${a.b:false}\n== .env\nA_B=${C}\nC=true", yml + bootProd + "spring.kafka.security.protocol=${KSCOPE_UNSET}",
		// The project has other files.
		dotenv + "== src/main/resources/config/application.yml\n" + ymlTLS, dotenv + "== .env.prod\nKAFKA_SECURITY_PROTOCOL=SSL",
		"== src/test/resources/application-it.yml\n" + ymlOther + "== src/main/resources/application.yml\n" + ymlTLS,
		quarkus + "== META-INF/microprofile-config.properties\nkafka.security.protocol=SSL", yml + bootProd + "spring.kafka.ssl.bundle=a",
		// Configs come from elsewhere.
		boot + "spring.cloud.kubernetes.config.paths=a", boot + "== bootstrap.properties\nspring.cloud.nacos.config.server-addr=b:1",
		"== application.conf\ninclude \"prod.conf\"\nkafka.bootstrap.servers = a:1", dotenv + "== .envrc\nsource secrets",
		yml + onProfile("prod") + ymlOther + "spring.config.import: a",
	}, "SSL": {
		boot + "sasl.username=a\n" + bootTLS + bootLocal + ymlPlain, boot + "spring.profiles.include=prod\t" + bootProd + bootTLS,
		yml + "spring.profiles.include: >\n  common,\n  prod\n" + bootProd + bootTLS,
	}, "PLAINTEXT": {
		boot + "spring.flyway.password=a\nspring.security.user.password=a\nspring.datasource.password=a\nspring.cloud.config.enabled=false",
		dotenv + "SECRET_KEY=a\nSERVER_SSL_ENABLED=true\n# KAFKA_SECURITY_PROTOCOL=SSL\nKAFKA_TOPIC=orders-ssl # or SSL",
		yml + bootProd + "server.ssl.enabled=true\nserver.ssl.key-store=a.p12\nspring.datasource.url=jdbc:postgresql://db/a?ssl=true",
		java + "ssl.protocol=SSL\nsource=a.txt\n== .env\nKAFKA_SSL=true\n" + yml + ymlTLS, yml + "== application.log\nSSL=SSL",
		dotenv + "KAFKA_SECURITY_PROTOCOL=PLAINTEXT\n" + yml + "spring.kafka.security.protocol: ${KAFKA_SECURITY_PROTOCOL}",
	}})
}

func TestSignsOfAnotherCluster(t *testing.T) {
	const dev, ofDev = "spring.profiles.active: dev\n", "== application-dev.yml\n"
	expectProtocols(t, map[string][]string{"PLAINTEXT": {
		yml + onProfile("prod") + ymlOther + ymlTLS, yml + dev + ymlTLS + ofDev + ymlOther + ymlPlain, yml + dev + ymlTLS + onProfile("dev") + ymlOther + ymlPlain,
		ofDev + "spring.kafka.bootstrap-servers: ${KSCOPE_UNSET:a:1}\n== application-prod.yml\n" + ymlOther + ymlTLS,
		dotenv + "== .env.production\nKAFKA_BROKERS=b:1\nKAFKA_SSL=true",
	}, "refused": {
		yml + dev + ymlTLS + ofDev + ymlPlain, yml + onProfile("prod") + "spring.kafka.bootstrap-servers: ${A:b:1}\n" + ymlTLS,
		yml + onProfile("prod") + "spring.kafka.bootstrap-servers: b:1, A:1\n" + ymlTLS,
		yml + onProfile("prod") + ymlOther + ymlTLS + onProfile("eu") + ymlTLS,
		// The address can inherit TLS.
		"== .env.local\nKAFKA_BROKERS=b:1\n" + dotenv + "KAFKA_SSL=true", yml + dev + "bus.mode: SSL\n" + ofDev + ymlOther,
		yml + onProfile("prod") + "spring.kafka.consumer.bootstrap-servers: b:1\n" + ymlTLS,
	}})
}

func TestSignsInTheEnvironment(t *testing.T) {
	for _, test := range []struct{ variable, value, archive, want string }{
		{"JAVA_TOOL_OPTIONS", "-Dbroker.protocol=SSL", bootMode, "refused"},
		{"JAVA_TOOL_OPTIONS", "-Denv=prod", boot + "spring.profiles.active=${env:dev}" + bootProd + bootTLS, "refused"},
		{"JAVA_TOOL_OPTIONS", "-Djavax.net.ssl.trustStore=a.jks", boot, "PLAINTEXT"},
		{"broker_Protocol", "SSL", bootMode, "refused"},
		{"UNUSED", "ssl", bootMode, "PLAINTEXT"},
		{"SPRING_PROFILES_ACTIVE", "prod\r", boot + bootProd + bootTLS, "SSL"},
		{"spring_profiles_include", "prod", boot + bootProd + bootTLS, "SSL"},
	} {
		t.Run(test.variable, func(t *testing.T) {
			t.Setenv(test.variable, test.value)
			expectProtocols(t, map[string][]string{test.want: {test.archive}})
		})
	}
}

func TestPipeIsNotRead(t *testing.T) {
	for _, pipe := range []string{".env", "application-default.yml"} {
		t.Chdir(t.TempDir())
		if err := exec.Command("mkfifo", pipe).Run(); err != nil {
			t.Skip("no named pipes:", err)
		}
		writeFiles(t, map[string]string{"application.yml": ymlOther})
		p, err := javaconf.Load("application.yml")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Protocol(); !errors.Is(err, javaconf.ErrUnclear) || !strings.HasPrefix(err.Error(), pipe) {
			t.Errorf("%s: got %v", pipe, err)
		}
	}
}

func TestNeighboursAreLimited(t *testing.T) {
	var many strings.Builder
	for i := range 201 {
		fmt.Fprintf(&many, "\n== .env.%d\nA=b", i)
	}
	for _, files := range []string{many.String(), "== .env\nA=" + strings.Repeat(" b=c", 30000)} {
		if _, printed := protocolOf(t, yml+files); !strings.Contains(printed, "too many configs") {
			t.Errorf("got %.200s", printed)
		}
	}
}
