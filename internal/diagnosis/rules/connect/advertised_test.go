package connect

import "testing"

func TestOnlyTheListenerInUseChanges(t *testing.T) {
	for _, c := range []struct{ advertised, listeners, want string }{
		{"PLAINTEXT://kafka:9092, SSL://kafka:9093,CONTROLLER://kafka:9094", "", "PLAINTEXT://kafka:9092,SSL://localhost:19093,CONTROLLER://kafka:9094"},
		{"OUTSIDE://kafka:9093", "OUTSIDE://:1", "OUTSIDE://localhost:19093"},
		{"", "SASL_SSL://:9093,CONTROLLER://:19093", "SASL_SSL://localhost:19093,CONTROLLER://:19093"},
		{"SSL://old-kafka:9093", "SSL://:9093", ""},
		{"", "", ""},
	} {
		if got := readvertised(c.advertised, c.listeners, "kafka:9093", "localhost:19093"); got != c.want {
			t.Errorf("%q with the listeners %q: got %q, want %q", c.advertised, c.listeners, got, c.want)
		}
	}
}
