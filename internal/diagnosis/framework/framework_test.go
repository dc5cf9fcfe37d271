package framework

import (
	"strings"
	"testing"
)

func TestNames(t *testing.T) {
	const instance = "word-count-0f8fad5b-d9cb-469f-a165-70867728950e"
	present := Present{}
	present.Add(Role{Framework: Match(Protocol, "stream").Framework, App: "word-count"})
	present.Add(Match(Client, "eu-rides-enumerator-admin-client"))
	present.Add(Match(Topic, "pay-dlt"))
	for _, c := range []struct {
		kind        Kind
		name        string
		alone, with string
	}{
		{Protocol, "connect", "connect worker", ""},
		{Protocol, "consumer", "", ""},
		{Client, instance + "-StreamThread-12-consumer", "streams thread " + instance, "streams thread " + instance},
		{Client, instance + "-StateUpdater-1-restore-consumer", "streams restore " + instance, "streams restore " + instance},
		{Client, "word-count-admin", "", "streams admin word-count"},
		{Topic, "word-count-my-store-changelog", "", "streams changelog word-count"},
		{Topic, "word-my-store-changelog", "", ""},
		{Client, "connector-consumer-to-s3-0", "connect task to-s3", ""},
		{Client, "a->b|MirrorSourceConnector-0|replication-consumer", "mirrormaker task", ""},
		{Client, "eu-rides-3", "", "flink source eu-rides"},
		{Client, "rides-3", "", ""},
		{Transaction, "eu-out-0-17", "flink sink eu-out", "flink sink eu-out"},
		{Client, "producer-1", "", ""},
		{Client, "consumer-spark-kafka-source-0f8fad5b--1234-executor-2", "spark executor", ""},
		{Topic, "pay-retry-4000", "spring retry", "spring retry"},
		{Topic, "pay-retry", "", "spring retry"},
	} {
		text := func(r Role) string { return strings.TrimSpace(r.ID() + " " + r.Name + " " + r.App) }
		alone, with := text(Match(c.kind, c.name)), text(present.Match(c.kind, c.name))
		if alone != c.alone || with != c.with {
			t.Errorf("%s: got %q alone and %q with others, want %q and %q", c.name, alone, with, c.alone, c.with)
		}
	}
}

func TestInvalidData(t *testing.T) {
	for _, field := range []string{"client: x", "normal: x", "colour: x", "colour red: x", "doubt: x", "commits: often", "maybe client a: x-{app}"} {
		if _, err := parse("id\n  " + field); err == nil || !strings.Contains(err.Error(), "frameworks.txt:2") {
			t.Errorf("%s: got %v, want an error with its line", field, err)
		}
	}
}
