package javaconf_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/client/javaconf"
)

// outcome returns the address and the security of a file, followed by its notes, or else its error.
func outcome(name, text string) string {
	p, err := javaconf.Parse(name, []byte(text))
	if err != nil {
		return err.Error()
	}
	cfg, ignored, err := p.Translate().Evaluate()
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%v tls=%t sasl=%v %v", cfg.Bootstrap, cfg.TLS != nil, cfg.SASL != nil, ignored)
}

func TestFilesAreUnderstoodOrRefused(t *testing.T) {
	const login = "KAFKA_USERNAME=ann\nKAFKA_PASSWORD='a#b ${c}'\n"
	for _, test := range []struct{ name, text, want string }{
		{".env", "# a comment\nexport KAFKA_BROKERS=\"a:1\" # here\nREDIS_TLS=true", "[a:1] tls=false sasl=false"},
		{"prod", "HOST=a\nAPP_KAFKA_BOOTSTRAP_SERVERS=${HOST}:${KSCOPE_NO_PORT:-2}", "[a:2] tls=false"},
		{".env", "SPRING_KAFKA_BOOTSTRAP_SERVERS=a:1\nSPRING_KAFKA_PROPERTIES_SECURITY_PROTOCOL=SSL", "[a:1] tls=true sasl=false"},
		{".env", "KAFKA_BROKER=a:1\nKAFKA_SSL=true\n" + login, "[a:1] tls=true sasl=true []"},
		{".env", "KAFKA_BROKER=a:1\nKAFKA_USE_TLS=false\n" + login, "[a:1] tls=false sasl=true []"},
		{".env", "KAFKA_BROKER=a:1\n" + login, "[a:1] tls=true sasl=true []"},
		{".env", "KAFKA_BROKER=a:1\nKAFKA_SSL_CA_LOCATION=ca.pem", "KAFKA_SSL_CA_LOCATION: open ca.pem"},
		{".env", "KAFKA_BROKER=${KSCOPE_NO_HOST}:1", "KSCOPE_NO_HOST is neither"},
		{"a.properties", "metadata.broker.list=a:1\nCLUSTER_ID=b", "[a:1] tls=false"},
		{"a.properties", "bootstrap.servers=a:1\ntls.enabled=true", "[a:1] tls=true"},
		{"a.yml", "kafka:\n  brokers: a:1\n  ssl: true", "tls=true"},
		{"a.yml", "spring.kafka.bootstrap-servers: a:1\nmail.ssl: true", "[a:1] tls=false"},
		{"prod.properties", "spring:\n  kafka:\n    bootstrap-servers: a:1\n    security.protocol: SSL", "[a:1] tls=true"},
		{"a.properties", "ssl.key.password:\n  bootstrap.servers: a:1", "[a:1] tls=false"},
		{"config.yml", "contexts:\n  local:\n    brokers: [a:1]", "a profile of kafkactl"},
		{"config", "current-cluster: a\nclusters:\n- name: a", "a profile of kaf,"},
		{"rpk.yaml", "kafka_api:\n  brokers: [a:1]", "a profile of rpk"},
		{"compose.yaml", "services:\n  kafka:\n    image: apache/kafka", "a Compose file"},
		{"appsettings.json", `{"Kafka": {"BootstrapServers": "a:1"}}`, "appsettings.json of .NET"},
	} {
		if got := outcome(test.name, test.text); !strings.Contains(got, test.want) {
			t.Errorf("%s with %q: got %s, want %s", test.name, test.text, got, test.want)
		}
	}
}

func TestOtherSettingsOfAnApplicationAreNoTypos(t *testing.T) {
	got := outcome("a.yml", "spring.kafka.producer.properties.retry.backoff.ms: 1\nlogging.level.org.springframework.security: DEBUG\n"+
		"spring.kafka.security.protocol: SSL\nspring.kafka.properties.sasl.mechansim: PLAIN")
	if strings.Count(got, "unknown config") != 1 || !strings.Contains(got, "did you mean sasl.mechanism") {
		t.Errorf("got %s", got)
	}
}

func TestQuotesOfVariables(t *testing.T) {
	p, err := javaconf.Parse(".env", []byte("A='a#b ${c}'\nB=\"x\ny\\\"\"\nC=a#b # comment\n"))
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{"A": "a#b ${c}", "B": "x\ny\"", "C": "a#b"} {
		if got, _ := p.Get(key); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
	}
}
