package finding_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

func TestWrite(t *testing.T) {
	at := time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)
	all := []finding.Finding{
		{
			Rule: "down", Severity: finding.Error, Text: "Broker 2 is down", Evidence: []string{"It refused 3 connections."}, Remedy: "Start it.",
			Subject: finding.Subject{Topic: "orders", Partition: "0"}, Count: 3, First: at, Last: at,
		},
		{Rule: "failing", Text: "Requests failed", EffectOf: "down", Count: 7, Exchanges: []int{1, 2, 3, 4, 5}, Remedy: "Wait."},
		{Rule: "small", Text: "Client a\nerror: b", Remedy: "Batch."},
		{Rule: "small", Text: "Client c", Remedy: "Batch."},
	}
	var text, lines strings.Builder
	if err := finding.WriteText(&text, all, 0); err != nil {
		t.Fatal(err)
	}
	const want = `error: Broker 2 is down
  It refused 3 connections.
  effect: Requests failed (exchange 1)
  Start it.

notice: Client a\nerror: b
notice: Client c
  Batch.
`
	if text.String() != want {
		t.Errorf("text:\n%s", &text)
	}
	const line = `{"count":3,"exchanges":[],"evidence":"It refused 3 connections.","remedy":"Start it.","rule":"down","severity":"error","text":"Broker 2 is down",` +
		`"subject":{"topic":"orders","partition":0},"first":"2026-01-02T12:00:00Z","last":"2026-01-02T12:00:00Z"}` + "\n"
	if err := finding.WriteJSON(&lines, all[:1]); err != nil || lines.String() != line {
		t.Errorf("JSON: %v, %s", err, &lines)
	}
}
