package javaconf_test

import "testing"

func TestSectionsOfNearbyFiles(t *testing.T) {
	const toml, stated = "A=a.toml\n== a.toml\n", dotenv + "KAFKA_SSL=false\n"
	expectProtocols(t, map[string][]string{"refused": {
		dotenv + toml + "[kafka.tls]\nenabled = true", stated + toml + "[ kafka.tls ] # a\nenabled = true",
		dotenv + toml + "[[outputs.kafka]]\ntls_ca = \"ca.pem\"", dotenv + "A=a.ini\n== a.ini\n[kafka]\nssl_cafile = ca.pem",
		stated + toml + "[redis]\nport = 1\n[main]\nssl = true", stated + toml + "[sinks.db]\ntype = \"kafka\"\n[sinks.db.tls]\nenabled = true",
	}, "PLAINTEXT": {
		dotenv + toml + "[kafka.tls]\nenabled = false", dotenv + toml + "[main]\nssl = false", dotenv + toml + "[kafka]\ntopic = \"a\"\n[redis]\ntls = true",
	}})
}

func TestTLSUnderAKeyWithoutKafka(t *testing.T) {
	const named, local = "A=a.yaml\n== a.yaml\n", dotenv + "== .env.local\n"
	expectProtocols(t, map[string][]string{"refused": {
		dotenv + named + "ssl: {ca: ca.pem}", dotenv + "KAFKA_SSL=false\n" + named + "net.tls.enable: true",
		dotenv + named + "sinks.out: {type: kafka, tls: {enabled: true}}", local + "BUS=a:1\nBUS_TLS=true", local + "KAFKA_TOPIC=a\nBUS_TLS=true",
		dotenv + "A=application.yml\n== application.yml\nnet.tls.enable: true",
		local + "SSL_CA_LOCATION=ca.pem", local + "BUS_SSL_TRUSTSTORE_LOCATION=a",
	}, "PLAINTEXT": {
		dotenv + named + "redis.tls.enabled: true", dotenv + named + "net.tls.enable: false", local + "BUS_TLS=true",
		local + "KAFKA_TOPIC=a\nS3_USE_SSL=false", local + "REDIS_SSL_CA_LOCATION=ca.pem",
	}})
}

func TestFlagsWithoutAValue(t *testing.T) {
	const command = dotenv + "KAFKA_SSL=false\n== compose.yaml\nservices.app.command: "
	expectProtocols(t, map[string][]string{"refused": {
		command + "serve --kafka-tls", command + "serve -kafka-tls -v", command + "[serve, --kafka.tls.enabled, --port, '80']",
		command + "[--kafka.server=a:1, --tls.enabled]",
	}, "PLAINTEXT": {command + "serve --redis-tls", command + "serve --kafka-tls false"}})
}
