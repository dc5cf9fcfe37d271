package letter_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/value/letter"
)

func of(pairs ...string) letter.Letter {
	l := letter.New()
	for pair := range slices.Chunk(pairs, 2) {
		l.Add(pair[0], []byte(pair[1]))
	}
	return l
}

func TestOrigin(t *testing.T) {
	for want, l := range map[string]letter.Letter{
		"orders/2@41, in group pay, after 4 attempts": of("kafka_original-topic", "orders", "kafka_original-partition", "\x00\x00\x00\x02",
			"kafka_original-offset", "\x00\x00\x00\x00\x00\x00\x00\x29", "kafka_dlt-original-consumer-group", "pay",
			"retry_topic-attempts", "\x00\x00\x00\x02", "retry_topic-attempts", "\x00\x00\x00\x05"),
		"orders/0, in group connect-sink": of("__connect.errors.topic", "orders", "__connect.errors.partition", "0", "__connect.errors.connector.name", "sink"),
		"jobs, after 1 attempt":           of("__dlq.errors.topic", "jobs", "__dlq.errors.delivery.count", "1"),
		"":                                of("x-topic", "orders", "kafka_offset", "7", "x-original-url", "/"),
	} {
		if got := l.Origin(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStatus(t *testing.T) {
	plain := []string{"kafka_dlt-original-topic", "orders", "kafka_dlt-exception-fqcn", "a.B"}
	retried := append(plain, "retry_topic-backoff-timestamp", "1700001000000")
	for i, c := range []struct {
		headers   []string
		topic     string
		timestamp int64
		want      letter.Status
	}{
		{plain[:2], "orders.DLT", 0, letter.None},
		{plain, "orders.DLT", 0, letter.Certain},
		{plain, "orders", 0, letter.Copied},
		{plain, "revenue", 0, letter.Possible},
		{retried, "revenue", 1_700_001_000_500, letter.Possible},
		{retried, "revenue", 1_700_001_100_000, letter.Copied},
		{retried, "orders-dlt", 1_700_001_100_000, letter.Certain},
	} {
		if l := of(c.headers...); l.StatusIn(c.topic, c.timestamp) != c.want {
			t.Errorf("case %d: got %d, want %d", i, l.StatusIn(c.topic, c.timestamp), c.want)
		}
	}
}

func TestRootCause(t *testing.T) {
	const top = "a.Wrapper: failed\n\tat a.B.c(B.java:1)\n"
	for trace, want := range map[string]string{
		top: "failed",
		top + "Caused by: a.Thrown: failed\n\t... 3 more\n":                                       "failed",
		top + "Caused by: a.Thrown: x\nCaused by: b.Root: bad: 12,50\n at [line 1]\n\tat b.C.d()": "failed; caused by Root: bad: 12,50 at [line 1]",
		top + "Caused by: b.Root\r\n\tSuppressed: c.D\r\n\tCaused by: c.E\r\n":                    "failed; caused by Root",
	} {
		l := of("x-exception-fqcn", "a.Thrown", "x-exception-message", "failed", "x-exception-stacktrace", trace)
		if got := l.Explained().Message; got != want {
			t.Errorf("%q: got %q, want %q", trace, got, want)
		}
	}
}

func TestOnlyHeadersOfTheFailureAreDropped(t *testing.T) {
	for name, want := range map[string]bool{
		"retry_topic-attempts": true, "kafka_original-timestamp-type": true, "kafka_dlt-key-exception-stacktrace": true, "__connect.errors.stage": true,
		"x-original-url": false, "kafka_correlationId": false, "__TypeId__": false, "traceparent": false,
	} {
		if letter.IsOfFailure(name) != want {
			t.Errorf("%s: got %t", name, !want)
		}
	}
}
