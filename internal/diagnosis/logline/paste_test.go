package logline

import (
	"html"
	"slices"
	"strings"
	"testing"
)

// eachLine returns a form that changes each line of a text.
func eachLine(change func(string) string) func(string) string {
	return func(text string) string {
		lines := strings.Split(text, "\n")
		for i, line := range lines {
			lines[i] = change(line)
		}
		return strings.Join(lines, "\n")
	}
}

func terminal(width int) func(string) string {
	return eachLine(func(line string) string {
		var rows []string
		for row := range slices.Chunk([]rune(strings.ReplaceAll(line, "\t", "        ")), width) {
			rows = append(rows, string(row))
		}
		return strings.Join(rows, "\n")
	})
}

func mail(width int, quote string) func(string) string {
	return eachLine(func(line string) string {
		var rows []string
		for i, word := range strings.Split(line, " ") {
			if i > 0 && len(rows[len(rows)-1])+1+len(word) <= width {
				rows[len(rows)-1] += " " + word
			} else {
				rows = append(rows, quote+word)
			}
		}
		return strings.Join(rows, "\n")
	})
}

func pastedForms() map[string]func(string) string {
	return map[string]func(string) string{
		"terminal 80": terminal(80), "terminal 120": terminal(120), "mail": mail(72, ""), "quoted mail": mail(76, "> "),
		"quote":      eachLine(func(line string) string { return "> > " + line }),
		"backticks":  eachLine(func(line string) string { return "`" + line + "`" }),
		"fence":      func(text string) string { return "```text\n" + text + "\n```" },
		"entities":   html.EscapeString,
		"html":       func(text string) string { return "<pre><code>" + html.EscapeString(text) + "</code></pre>" },
		"spaces":     strings.NewReplacer(" ", "  ").Replace,
		"typography": strings.NewReplacer(` "`, " “", `"`, "”", " '", " ‘", "'", "’").Replace,
		"escapes":    strings.NewReplacer("[", `\[`, "]", `\]`, "_", `\_`).Replace,
	}
}

const trace = `[2026-03-01 10:00:00,000] ERROR WorkerSinkTask{id=orders-0} Task threw an uncaught and unrecoverable exception (org.apache.kafka.connect.runtime.WorkerTask)
org.apache.kafka.connect.errors.ConnectException: Tolerance exceeded in error handler
	at org.apache.kafka.common.errors.RecordTooLargeException.<init>(RecordTooLargeException.java:1)
	at org.apache.kafka.connect.runtime.WorkerSinkTask.poll(WorkerSinkTask.java:1)
Caused by: java.lang.IllegalStateException: Zebra 7 has no stripes
	at com.example.ZebraConverter.toConnectData(ZebraConverter.java:12)
	... 13 more`

func TestPastedTextHasTheSameProblems(t *testing.T) {
	explain := explainer()
	for _, text := range []string{
		"[2026-03-01 10:00:03,000] WARN [Producer clientId=console-producer] Connection to node -1 (kafka/10.0.0.1:9092) could not be established. Node may not be available.",
		`org.apache.kafka.common.config.ConfigException: Missing required configuration "schema.registry.url" which has no default value.`,
		"[2026-03-01 10:00:03,000] WARN [Consumer clientId=billing, groupId=billing] Error while fetching metadata with correlation id 3 : {a=TOPIC_AUTHORIZATION_FAILED}",
		"%3|1616000000.123|FAIL|rdkafka#producer-1| [thrd:b:9092/bootstrap]: b:9092/bootstrap: Failed to resolve 'b:9092': Name or service not known",
		trace,
	} {
		want := explain(text + "\nERROR KafkaJSConnectionError: Hostname/IP does not match certificate")
		for name, form := range pastedForms() {
			pasted := form(text + "\nERROR KafkaJSConnectionError: Hostname/IP does not match certificate")
			got := explain(pasted + "\n")
			if ids(got) != ids(want) || guesses(got) != guesses(want) || got.Unexplained != 0 || got.Lines != 1+strings.Count(pasted, "\n") {
				t.Errorf("%s: got %q, want %q; %d lines, unknown %v, in\n%s", name, ids(got), ids(want), got.Lines, got.Unknown, pasted)
			}
		}
	}
}

func TestTraceOnOneLine(t *testing.T) {
	explain := explainer()
	for _, ends := range [][]string{{"\n", " ", "\t", ""}, {"\n", " "}, {"\n", "#012", "\t", "#011"}, {"\n", "<br>", "\t", "&nbsp;"}, {"\n", `\n`, "\t", `\t`}} {
		r := explain(strings.NewReplacer(ends...).Replace(trace))
		if ids(r) != "connect-task-failed?" || guesses(r) != "wrong-schema" || !strings.HasSuffix(r.Problems[0].Line, "Zebra 7 has no stripes") {
			t.Errorf("%q: %+v", ends, r)
		}
	}
}

func TestSeparateLinesStaySeparate(t *testing.T) {
	const text = "kafka: client has run out of available brokers to talk to: unexpected EOF\nkafka server: The client is not authorized to access this topic\n" +
		"ERROR kafka server: The provided member is not known in the current generation\nkafka: tried to use a client that was closed"
	if r := explainer()(text); r.Entries != 4 || len(r.Problems) != 4 {
		t.Errorf("%d entries with %s", r.Entries, ids(r))
	}
}
