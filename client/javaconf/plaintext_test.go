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
		if writeFiles(t, map[string]string{name: text}); first == "" {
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

func TestOrdinaryFilesNeedNoFlag(t *testing.T) {
	expectProtocols(t, map[string][]string{"PLAINTEXT": {
		dotenv + "NODE_ENV=production\nDEBUG=true\nPORT=3000\nDATABASE_URL=postgres://a:b@db/x?sslmode=require\nJWT_SECRET=a\nENCRYPTION_KEY=b\n" +
			"API_URL=https://a/\nCOOKIE_SECURE=true\nMAIL_ENCRYPTION=tls\nREDIS_TLS=true\nDB_USE_SSL=true\nUNUSED=${KSCOPE_UNSET}",
		dotenv + "KAFKA_TOPIC=security-events\nKAFKA_GROUP_ID=a\nKAFKA_CLIENT_ID=a\nKAFKA_ENABLED=true\nKAFKA_PORT=9092\n" +
			"KAFKA_AUTO_OFFSET_RESET=earliest\nKAFKA_ENABLE_AUTO_COMMIT=false\nKAFKA_RETRIES=1\nKAFKA_WORKERS=4\nKAFKA_SCHEMA_REGISTRY_URL=https://a",
		dotenv + "KAFKA_SASL_ENABLED=false\nKAFKA_AUTH=none\nMINIO_SECURE=false\nBASIC_AUTH_USER_INFO=",
		dotenv + "KAFKA_SSL=false\nSEARCH_CA_CERT=ca.pem\nSEARCH_TLS=true\nKAFKA_SSL_REJECT_UNAUTHORIZED=true\nSECURITY_HEADERS=true\nKAFKA_ENV=local",
		dotenv + "KAFKA_SSL=false\nKAFKA_CA_CERT=ca.pem\n" + yml + "spring.kafka.ssl-enabled: ${KAFKA_SSL}",
		java + "print.key=true\ndr_cb=true\nkafka.workers=1",
		yml + ymlPlain + "rsa.private-key: classpath:a.pem\napp.kafka.orders: a", boot + "#---\n# Kafka\n#---\n" + ymlPlain,
		yml + "spring.kafka.listener.immediate-stop: true\nspring.rabbitmq.ssl.enabled: true",
		ini + "security.protocol = PLAINTEXT\n[web]\ntls = true", ini + "[consumer]\ngroup.id = a\n[redis]\ntls = true",
		dotenv + "KAFKA_SSL=false\nKAFKA_SSL_CA_LOCATION=ca.pem\nKAFKA_FLAVOUR=mint\nKAFKA_SASL_MECHANISM=PLAIN\nKAFKA_USERNAME=\nKAFKA_CA_CERT=",
		dotenv + "KAFKA_DISABLE_TLS=true", dotenv + "KAFKA_SSL_MODE=disable", dotenv + "USE_SSL=false", dotenv + "KAFKA_SSL=${KSCOPE_UNSET:-false}",
		dotenv + "KAFKA_SECURITY_PROTOCOL=PLAINTEXT\nTEST_KAFKA_SECURITY_PROTOCOL=PLAINTEXT",
		java + "acks=all\nenable.idempotence=true\nenable.auto.commit=false\nspecific.avro.reader=true\ninput.file=a\nspring.json.trusted.packages=*",
		java + "api.version.request=true\nsocket.keepalive.enable=true\nenable.partition.eof=false\nssl.ca.location=ca.pem",
		java + "security.protocol=SSL\n# a later line counts\nsecurity.protocol=PLAINTEXT", java + "tls.enabled=false",
		java + "schema.registry.url=https://a\nbasic.auth.user.info=a:b",
		"== a.properties\nbootstrap.servers=INTERNAL://a:1",
		yml + `spring:
  application.name: a
  jpa.show-sql: true
  datasource: {url: "jdbc:mysql://db/a?useSSL=true", password: b}
  security.oauth2.resourceserver.jwt.issuer-uri: https://a
  kafka:
    consumer:
      group-id: ${GROUP}
      enable-auto-commit: false
      value-deserializer: a.JsonDeserializer
      properties: {spring.json.trusted.packages: "*", spring.json.use.type.headers: false}
    producer: {acks: all, key-serializer: a.B, transaction-id-prefix: tx-}
    listener: {ack-mode: manual, type: batch, missing-topics-fatal: false, auto-startup: true}
    admin.fail-fast: true
    template.default-topic: a
server.ssl: {enabled: true, key-store: "classpath:a.p12", protocol: TLS}
logging.level.org.apache.kafka: WARN
app: {kafka.topics.user-created: user.created, kafka.topic: certs, security.token-validity: 60}`,
		"== application.properties\nkafka.bootstrap.servers=a:1\n%dev.kafka.bootstrap.servers=localhost:9092\nquarkus.http.ssl-port=8443\n" +
			"quarkus.kafka.devservices.enabled=false\nmp.messaging.incoming.a.connector=smallrye-kafka",
	}, "SASL_PLAINTEXT": {
		dotenv + "KAFKA_SSL=false\n" + envLogin, dotenv + "KAFKA_SSL=false\n" + envJAAS, "== .env\nKAFKA_BROKERS=SASL_PLAINTEXT://a:1\n" + envLogin,
		"== .env\nAPP_KAFKA_BROKERS=a:1\nAPP_KAFKA_TLS=0\nAPP_KAFKA_SASL_ENABLED=1\nAPP_KAFKA_USER=a\nAPP_KAFKA_PASSWORD=b",
	}})
}

func TestRequestsForTLS(t *testing.T) {
	t.Setenv("KSCOPE_EMPTY", "")
	expectProtocols(t, map[string][]string{"SSL": {
		dotenv + "KAFKA_DISABLE_TLS=false", dotenv + "KAFKA_DISABLE_TLS=flase", dotenv + "KAFKA_SECURE=true", dotenv + "USE_SSL=true",
		dotenv + "KAFKA_SSL_MODE=require", dotenv + "KAFKA_SSL=${KSCOPE_EMPTY:-true}", dotenv + "KAFKA_SSL=true\nTEST_KAFKA_SSL=false",
		dotenv + "NOTIFY_KAFKA_SSL=true", yml + "a.brokerProtocol: ssl\nspring.kafka.security.protocol: ${a.broker-protocol:PLAINTEXT}",
		"== .env\nKAFKA_BROKERS=tls://a:1", "== .env\nKAFKA_BROKERS=SSL://a:1\nKAFKA_SSL=false",
		yml + "x: &s\n  security.protocol: SSL\nspring.kafka.properties:\n  <<: *s",
	}, "SASL_SSL": {
		dotenv + "KAFKA_SSL_ENABLED=true\n" + envJAAS, "== .env\nKAFKA_BROKERS=kafka+ssl://a:1\n" + envLogin,
	}, "refused": {
		dotenv + "KAFKA_SECURITY_PROTOCOL: SSL", dotenv + "source secrets.env", dotenv + "KAFKA_CA_CERT=ca.pem", dotenv + "KAFKA_TRANSPORT=strict",
		dotenv + "KAFKA_SECURITY_PROTOCOL=SSL\nTEST_KAFKA_SECURITY_PROTOCOL=PLAINTEXT", dotenv + "KAFKA_SSL=true\nKAFKA_SSL=false",
		dotenv + "KAFKA_SECURITY_PROTOCOL=PLAINTEXT\nKAFKA_SSL=true", dotenv + "CONFLUENT_SECURITY_PROTOCOL=ssl", dotenv + "MSK_TLS=true",
		dotenv + "KAFKA_INSECURE=false", dotenv + "KAFKA_PLAINTEXT=false", dotenv + "KAFKA_SLL=1", dotenv + "ROOT=/etc/ca.crt",
		dotenv + "KAFKA_SSL=${KSCOPE_UNSET}", dotenv + "A=${KSCOPE_UNSET}\nKAFKA_SSL=${A}", dotenv + "JAVA_OPTS=-Dkafka.security.protocol=SSL",
		dotenv + "KAFKA_TOPIC=\"a\nKAFKA_SSL=true\nB=\"", "== .env\nBUS_URL=a:1\nKAFKA_BROKERS=${BUS_URL}\nBUS_TLS=true",
		"== .env\nBUS_URL=a:1\nBUS_TLS=true", "== .env\nRPK_BROKERS=a:1\nRPK_TLS_ENABLED=true", "== .env\nKAFKA_BROKERS=quic://a:1",
		dotenv + "KAFKA_TLS_SKIP_VERIFY=true", dotenv + "KAFKA_VERIFY_SSL=false", dotenv + "KAFKA_CLEARTEXT=false", "== a.yml\nserver: {tls: true}",
		// Sections, prefixes and values do not show that a line is harmless.
		ini + "tls = true\n[metrics]\ntls = false", ini + "tls = true\n[redis]\ntls = true", ini + "ssl.ca.location = ca.pem",
		ini + "security.protocol = SSL\n[local]\nsecurity.protocol = PLAINTEXT", ini + "[local]\nsecurity.protocol = PLAINTEXT",
		"== a.conf\nprod {\nsecurity.protocol = SSL\n}\nlocal {\nsecurity.protocol = PLAINTEXT\n}",
		other + "order-management.kafka.tls.enabled: true", other + "logging.kafka.tls: true", other + "mail: {brokers: a:1, tls: true}",
		other + "message-service.kafka.transport: strict", other + "topic-manager.kafka.tls.mode: strict",
		other + "insecure_tls: true", other + "validate_ssl: false", other + "kafka.tls.client-auth: none",
		other + "env: [{name: KAFKA_TLS_ENABLED, value: 'true'}]", other + "env: [{name: KAFKA_CA_CERT, valueFrom: a}]",
		other + "ssl.truststore.location: a", other + "sasl: {username: a, password: b}", yml + "spring.cloud.azure.eventhubs.connection-string: a",
		dotenv + "DEVICE_REGISTRY_KAFKA_CA_CERT=a", dotenv + "APP_URL=http://b\nAPP_BROKER_TLS=true", dotenv + "USE_SLL=true",
		dotenv + "CLUSTER_API_KEY=a\nCLUSTER_API_SECRET=b", dotenv + "VERIFY_KAFKA_SSL=false", dotenv + envLogin + "KAFKA_UI_KAFKA_SSL=false",
		"== .env\nTEST_KAFKA_SSL=false\nKAFKA_CA_CERT=a", dotenv + envLogin + "KAFKA_SECURITY_PROTOCOL=SSL",
		other + "kafka.channel-class: SslChannel", other + "env: [{name: KAFKA_PASSWORD, value: a}]",
		// The application has other sources.
		"== prod.yml\n" + ymlPlain + onProfile("prod") + ymlTLS, "== shop-prod.yml\nspring.kafka.client-id: a\n== shop.yml\n" + ymlTLS,
		quarkus + "== application-staging.properties\nkafka.security.protocol=SSL", quarkus + "quarkus.config.locations=a",
		quarkus + "quarkus.profile=a\nkafka.security.protocol=SSL\n%prod.kafka.security.protocol=PLAINTEXT",
		dotenv + "SPRING_PROFILES_ACTIVE=prod\n== application-prod.yml\n" + ymlTLS, dotenv + "SPRING_CONFIG_IMPORT=a", dotenv + yml + ymlTLS,
		// Nothing has asked for a login without TLS.
		dotenv + envJAAS, dotenv + envLogin + "KAFKA_SSL=", dotenv + envLogin + "SSL=false", dotenv + envLogin + "TEST_KAFKA_SSL=false",
		dotenv + envLogin + "KAFKA_SCHEMA_REGISTRY_SSL=false", dotenv + envLogin + "TEST_KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT",
		// The login is incomplete.
		dotenv + "KAFKA_SSL=true\nKAFKA_SASL_MECHANISM=PLAIN", dotenv + "KAFKA_SSL=true\nKAFKA_PASSWORD=a", dotenv + "KAFKA_SSL=true\nKAFKA_JAAS=a",
		dotenv + "KAFKA_SSL=true\nKAFKA_AUTH_USERNAME=a",
		java + "security.protocl=ssl", java + "tsl.enabled=true", java + "security.protocol=PLAINTEXT\ntls.enabled=true", java + "useSsl: yes",
		java + "client.id=a\\\nsecurity.protocol=ssl", java + "ssl.key.password=a\\\nsecurity.protocol=SSL", java + "export KAFKA_SSL=true",
		"== a.properties\nsecurity.protocol=PLAINTEXT\nbootstrap.servers=SSL://a:1",
		yml + "spring.kafka.ssl.trust-store-location: a.jks", yml + "spring.security.protocol: ssl", yml + ymlTLS + ymlPlain,
		yml + ymlPlain + "spring.kafka.consumer.security.protocol: SSL", yml + ymlTLS + "spring.kafka.admin.security.protocol: PLAINTEXT",
		yml + ymlPlain + "spring.kafka.producer.security.protocol: ${KSCOPE_UNSET}", yml + "spring.kafka.consumer.bootstrap-servers: SSL://b:1",
		"== a.yml\nclusters:\n  - brokers: [a:1]\n    TLS: {}", "== a.yml\nbootstrap.servers: a:1\n---\nsecurity.protocol: SSL",
		"== a.yml\nbootstrap.servers: a:1\nconnections:\n  - tls: {}", yml + "x: &s\n  <<: *s",
	}})
}

func TestSwitchesContradictAPlainProtocol(t *testing.T) {
	const stated = dotenv + "KAFKA_SECURITY_PROTOCOL=PLAINTEXT\n"
	expectProtocols(t, map[string][]string{"refused": {
		stated + "KAFKA_ENCRYPT=true", stated + "KAFKA_SECURE_CONNECTION=true", stated + "KAFKA_PLAINTEXT=false", stated + "NET_TLS_ENABLE=true",
		stated + "KAFKA_ALLOW_UNENCRYPTED=no", stated + "KAFKA_DISABLE_PLAINTEXT=1", stated + "CONNECTION_ENCRYPTED=on",
		stated + "KAFKA_SSLMODE=require",
	}, "PLAINTEXT": {
		stated + "KAFKA_ENCRYPT=false", stated + "KAFKA_PLAINTEXT=true", stated + "NET_TLS_ENABLE=false", stated + "KAFKA_INSECURE=true",
		stated + "KAFKA_ENCRYPT_MESSAGES=true", stated + "DB_ENCRYPT=true", stated + "KAFKA_ENCRYPT_PAYLOAD=true",
	}})
}

func TestPlainProtocolIsOnlyThatOfItsCluster(t *testing.T) {
	const own = "KAFKA_BROKERS=a:1\nKAFKA_SSL=false\n"
	for _, c := range []struct {
		lines, target string
		isRefused     bool
	}{
		{"TARGET_BOOTSTRAP_SERVERS=b:1\nTARGET_SSL=true", "b:1", true}, {"KAFKA_SSL_BOOTSTRAP_SERVERS=b:1", "b:1", true},
		{"TARGET_BOOTSTRAP_SERVERS=b:1\nTARGET_SSL=true", "a:1", false}, {"TARGET_BOOTSTRAP_SERVERS=b:1\nTARGET_SSL=false", "b:1", false},
	} {
		name := filepath.Join(t.TempDir(), ".env")
		writeFiles(t, map[string]string{name: own + c.lines})
		p, err := javaconf.Load(name)
		if err != nil {
			t.Fatal(err)
		}
		p.SetTarget(c.target)
		if _, err := p.Translate().Protocol(); (err != nil) != c.isRefused {
			t.Errorf("%+v: got %v", c, err)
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
	}, "refused": {
		yml + onProfile("prod") + ymlTLS, yml + ofProd + ymlTLS, yml + prod + onProfile("prod & eu") + ymlTLS,
		yml + prod + onProfile("'!prod'") + ymlTLS, yml + prod + onProfile("prod-eu") + ymlTLS,
		yml + prod + ymlTLS + onProfile("prod") + ymlPlain, ofProd[1:] + ymlPlain + yml + ymlTLS,
		boot + "#---\n# a comment\nspring.config.activate.on-profile=prod\n" + ymlTLS,
		yml + prod + onProfile("PROD") + ymlTLS, yml + prod + onProfile("prdo") + ymlTLS,
		yml + "spring.config.import: optional:configserver:a", yml + "spring.profiles.active: ${KSCOPE_UNSET}", boot + "spring.profiles.active[0]=a",
		yml + "---\nspring.config.activate.on-cloud-platform: kubernetes\n" + ymlTLS, yml + onProfile("(a | b) & c") + ymlTLS,
		yml + prod + ymlTLS + ofProd + ymlPlain, yml + prod + ofProd + "a: [", yml + ymlTLS + "---\n" + ymlPlain,
		boot + ymlTLS + " #---\nspring.config.activate.on-profile=local\n" + ymlPlain, yml + "spring.profiles.active: '@profile@'\n" + onProfile("prod") + ymlTLS,
	}})
}

func TestUnreadSourcesAndProfiles(t *testing.T) {
	const ofProd = "\n== application-prod.yml\n" + ymlTLS
	expectProtocols(t, map[string][]string{"refused": {
		quarkus + "== .env\nKAFKA_SECURITY_PROTOCOL=SSL", yml + "== bootstrap.yml\n" + ymlTLS, yml + "== config/kafka/application.yml\n" + ymlTLS,
		yml + "== bootstrap.yml\nspring.profiles.active: prod" + ofProd, yml + "== bootstrap.yml\na: [", yml + "== application-prod.yml\na: [",
		boot + "spring.profile.active=prod" + ofProd, boot + `spring.profiles.active="prod"` + ofProd, boot + "spring.profiles=prod" + ofProd,
		boot + "SPRING_PROFILES_ACTIVE=prod" + ofProd, yml + "profiles.active: prod" + ofProd,
		"== application.yml\nspring.application.name: a" + ofProd, "== application.yml\nspring.application.name: a\n" + onProfile("prod") + ymlTLS,
		quarkus + "kafka.security.protocol=PLAINTEXT\n%prod.kafka.tls-configuration-name=a",
		dotenv + "USE_MSK_IAM=true", dotenv + "KAFKA_CONSUMER_PROPERTIES=/etc/consumer", dotenv + "KAFKA_SSL=false\nKAFKA_TLS_ACTIVE=true",
		dotenv + "KAFKA_SSL=${KSCOPE_UNSET:-false}\nKSCOPE_UNSET=true", other + "http_logs: {type: kafka, tls: true}",
	}, "PLAINTEXT": {
		yml + "== .env\nKAFKA_SSL=false\nDB_SSL=true", yml + "== .env/pyvenv.cfg\n",
		yml + "app.profile.picture: a", dotenv + "KAFKA_SECURITY_PROTOCOL=", "== a.toml\npassword = \"a\"\nsecurity.protocol = \"PLAINTEXT\"",
	}})
}

func TestFilesOfOneProject(t *testing.T) {
	const (
		address = "spring.kafka.bootstrap-servers: a:1\n"
		ofProd  = "== application-prod.yml\n" + ymlTLS
	)
	expectProtocols(t, map[string][]string{"SSL": {
		"== application.properties\nbootstrap.servers=a:1\nspring.profiles.active=a\n== application-a.properties\nsecurity.protocol=SSL",
		ofProd + address + "== application.yml\nspring.kafka.client-id: ${random.uuid}",
		ofProd + address + "== application.yml\nspring.profiles.active: @profile@",
		"== application-kafka.yml\n" + address + "== application.yml\nspring.profiles: {active: prod, include: kafka}\n" + ofProd,
	}, "SASL_SSL": {
		dotenv + envLogin + "KAFKA_SSL=true\nKAFKA_CLIENT_AUTH=none",
	}, "PLAINTEXT": {
		dotenv + "KAFKA_SSL=${KAFKA_SSL:-false}",
		yml + "spring.kafka.security.protocol: ${MODE:PLAINTEXT}\n== .env\nMODE=PLAINTEXT",
	}, "refused": {
		dotenv + "== .env.production\nKAFKA_SSL=true", "== .env.local\nKAFKA_SSL=false\n== .env\nKAFKA_SSL=true",
		"== .env.production\nKAFKA_BROKERS=a:1\n== .env\nKAFKA_SSL=true", dotenv + "KAFKA_SSL=false\n== .env.local\nKAFKA_SSL=true",
		yml + "spring.kafka.security.protocol: ${MODE:PLAINTEXT}\n== .env\nMODE=SSL",
		yml + "spring.profiles.active: ${PROFILE:dev}\n== .env\nPROFILE=prod\n" + ofProd,
		"== src/main/resources/application.properties\nkafka.bootstrap.servers=a:1\n== .env\nKAFKA_SECURITY_PROTOCOL=SSL",
		"== src/main/resources/application.yml\n" + address + "== config/application.yml\n" + ymlTLS,
		"== src/main/resources/application.yml\n" + address + "spring.profiles.active: prod\n== config/application-prod.yml\n" + ymlTLS,
		dotenv + "== src/main/resources/application.yml\n" + ymlTLS, dotenv + "KAFKA_SSL=false\n" + yml + ymlTLS,
		yml + "== .env.local\nKAFKA_SECURITY_PROTOCOL=SSL", dotenv + "== .env.local\nUSE_TLS=true", other + "== .env\nKAFKA_SSL=true",
		dotenv + envLogin + "KAFKA_SSL=false\n== .env.local\nKAFKA_SASL_MECHANISM=SCRAM-SHA-512",
		dotenv + "KAFKA_SSL=false\n" + yml + "spring.profiles.active: prod\n" + ofProd,
		dotenv + "KAFKA_SSL=false\n" + yml + "spring.kafka.security.protocol: ${MODE:SSL}",
		"== .env.local\nKAFKA_SSL=${SECURE:-false}\n== .env\nSECURE=true",
		yml + "spring.kafka.security.protocol: ${a.b}\na.b: ${MODE:PLAINTEXT}\n== .env\nMODE=SSL",
		yml + "== .env\nexport SPRING_PROFILES_ACTIVE=prod\n" + ofProd, yml + "== .env\nJAVA_OPTS=-Dspring.profiles.active=prod\n" + ofProd,
		yml + "== .env\nSPRING_CONFIG_IMPORT=a", yml + "== bootstrap.yml\nspring.profiles.include: prod\n" + ofProd,
		dotenv + "== .env.local\nMSK_TLS_ENABLED=true",
		"== .env.local\nKAFKA_SSL=false\n== .env\nKAFKA_SECURITY_PROTOCOL=SSL",
		"== bootstrap.yml\n" + address + "== application.yml\n" + ymlTLS, yml + "== bootstrap.yml\nspring.cloud.config.uri: http://a",
		quarkus + "kafka.security.protocol=PLAINTEXT\nmp.messaging.incoming.a.tls-configuration-name=a",
	}})
	t.Setenv("KAFKA_SASL_MECHANISM", "SCRAM-SHA-512")
	expectProtocols(t, map[string][]string{"refused": {dotenv + envLogin + "KAFKA_SSL=false"}})
}

func TestPasswordInPlainTextIsNotAssumed(t *testing.T) {
	const plain = dotenv + "KAFKA_SSL=false\n" + envLogin
	expectProtocols(t, map[string][]string{"refused": {
		plain + "KAFKA_AUTH_MECHANISM=SCRAM-SHA-512", plain + "KAFKA_SASL=scram-sha-256", plain + "SASL_TYPE=scram-sha-256",
		dotenv + envLogin + "KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT\nKAFKA_SASL_ALGORITHM=sha512",
	}, "PLAINTEXT": {
		plain + "KAFKA_SASL_ENABLED=false", plain + "KAFKA_AUTH=none", plain + "KAFKA_SASL_MECHANISM=PLAIN\nKAFKA_USE_SASL=false",
	}, "SASL_PLAINTEXT": {
		plain + "KAFKA_SASL_ENABLED=true\nKAFKA_TOPIC=a\nDB_PASSWORD=a", plain + "TEST_KAFKA_TOPIC=a",
		plain + "KAFKA_ENV=a\nKAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT\nKAFKA_SASL_MECHANISM=PLAIN",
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
		{"SPRING_KAFKA_SECURITY_PROTOCOL", "PLAINTEXT", ymlTLS, "refused"},
		{"SPRING_APPLICATION_JSON", "{}", "", "refused"},
		{"SPRING_CONFIG_LOCATION", "a.yml", "", "refused"},
	} {
		t.Run(test.variable, func(t *testing.T) {
			t.Setenv(test.variable, test.value)
			expectProtocols(t, map[string][]string{test.want: {yml + test.text}})
		})
	}
}

func TestEnvironmentCanAskForTLS(t *testing.T) {
	for _, test := range []struct{ variable, value, archive, want string }{
		{"KAFKA_SSL", "true", dotenv + "KAFKA_SSL=false", "refused"},
		{"KAFKA_SSL", "false", dotenv, "PLAINTEXT"},
		{"SECURITY_PROTOCOL", "SSL", dotenv + "SECURITY_PROTOCOL=PLAINTEXT", "refused"},
		{"KAFKA_SECURITY_PROTOCOL", "SSL", quarkus, "refused"},
		{"KAFKA_SECURITY_PROTOCOL", "SSL", java, "PLAINTEXT"},
		{"MP_MESSAGING_INCOMING_A_SECURITY_PROTOCOL", "SSL", quarkus, "refused"},
		{"KAFKA_SECURITY_PROTOCOL", "SSL", "== application.properties\nkafka.bootstrap-servers=a:1", "refused"},
		{"OLDPWD", filepath.Join("src", "kafka-ssl"), dotenv, "PLAINTEXT"},
		{"APP_KAFKA_TLS", "true", yml + "app.kafka.tls: false", "refused"},
		{"JAVA_TOOL_OPTIONS", "-Dspring.profiles.active=a", yml + onProfile("a") + ymlTLS, "refused"},
	} {
		t.Run(test.variable, func(t *testing.T) {
			t.Setenv(test.variable, test.value)
			expectProtocols(t, map[string][]string{test.want: {test.archive}})
		})
	}
}

func TestRegistryWithTLSNeedsAScheme(t *testing.T) {
	for text, isRefused := range map[string]bool{"a:1\nSCHEMA_REGISTRY_TLS=true": true, "a:1\nSCHEMA_REGISTRY_TLS=false": false,
		"https://a\nSCHEMA_REGISTRY_TLS=true": false, "a:1\nSCHEMA_REGISTRY_PROTOCOL=https": true,
		"a:1\nSCHEMA_REGISTRY_USE_HTTPS=true": true, "a:1\nSCHEMA_REGISTRY_USE_HTTPS=false": false} {
		p, err := javaconf.Parse(".env", []byte("SCHEMA_REGISTRY_URL="+text))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Registry(); (err != nil) != isRefused {
			t.Errorf("%s: got %v", text, err)
		}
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
		yml + ymlTLS + "spring.kafka.ssl.bundle: ${KSCOPE_SECRET}", java + "ssl.truststore.password-hunter2", java + "sasl.password-hunter2=a", yml + "a: *hunter2",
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
