package logline

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/cause/risk"
)

// explainer returns Explain with one index for all tests.
var explainer = sync.OnceValue(func() func(string) *Report { return New(catalog.Builtin(), cause.New()).Explain })

// ids returns the causes of a report, with a question mark after those with a doubt. It leaves out guesses.
func ids(r *Report) string {
	var all []string
	for _, p := range r.Problems {
		if p.IsGuess {
			continue
		}
		if p.ID == "" {
			p.ID = p.Title[strings.LastIndexByte(p.Title, ' ')+1:]
		}
		if p.Doubt != "" {
			p.ID += "?"
		}
		all = append(all, p.ID)
	}
	return strings.Join(all, " ")
}

func texts(r *Report) string {
	var all []string
	for _, p := range r.Problems {
		all = append(all, p.Title, p.Meaning, risk.After(p.Remedy, p.Risky))
		for _, e := range p.Codes {
			all = append(all, e.Name)
		}
		for _, e := range p.Local {
			all = append(all, e.Name)
		}
	}
	return strings.Join(all, "\n")
}

// cases calls f for the lines of a file, which have an expectation, a tab and a text.
func cases(t *testing.T, name string, f func(want, text string)) {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	for row := range strings.Lines(string(data)) {
		if want, text, ok := strings.Cut(strings.TrimSuffix(row, "\n"), "\t"); ok {
			f(want, strings.ReplaceAll(text, "⏎", "\n"))
		}
	}
}

func TestLines(t *testing.T) {
	explain := explainer()
	cases(t, "testdata/lines.txt", func(want, line string) {
		if got := texts(explain(line)); !strings.Contains(got, want) {
			t.Errorf("%s:\n\t%q\n\twant %q", line, got, want)
		}
	})
}

func TestCauses(t *testing.T) {
	explain := explainer()
	cases(t, "testdata/causes.txt", func(want, text string) {
		if got := ids(explain(text)); got != strings.TrimPrefix(want, "-") {
			t.Errorf("%s:\n\tgot %q, want %q", text, got, want)
		}
	})
}

// TestEveryPhraseIsFound also shows that no phrase is hidden by another one within it.
func TestEveryPhraseIsFound(t *testing.T) {
	c, causes, explain := catalog.Builtin(), cause.New(), explainer()
	for _, s := range causes.Symptoms() {
		want := s.Cause
		if usual, ok := causes.ForError(s.Error); ok {
			want = usual.ID
		}
		origin := ""
		if s.Network {
			origin = " (clients.NetworkClient)"
		}
		for _, phrase := range s.Phrases {
			line := strings.NewReplacer("*", " x ", "%d", "7777", "%w", "a", "%3d", "77").Replace(strings.TrimSuffix(string(phrase), "$"))
			got := strings.Fields(strings.ReplaceAll(ids(explain("ERROR "+line+origin)), "?", ""))
			if !isMark(&s) && !slices.Contains(got, want) && !slices.Contains(got, s.Error) || !phrase.Regexp().MatchString(line) {
				t.Errorf("%q: got %q, want %s%s", phrase, got, s.Cause, s.Error)
			}
		}
	}
	for _, known := range causes.All() {
		for _, name := range known.Errors {
			_, isLocal := c.ClientError(name)
			if _, ok := c.ErrorByName(name); !ok && !isLocal {
				t.Errorf("%s: unknown error %s", known.ID, name)
			}
		}
	}
}

func TestCatalogHasThePhrases(t *testing.T) {
	const line = "Expiring 3 record(s) for orders-0:120000 ms has passed since batch creation"
	for _, p := range catalog.Builtin().LogPhrases() {
		if m := p.Pattern.FindStringSubmatchIndex(line); m != nil {
			if got := string(p.Pattern.ExpandString(nil, p.Cause, line, m)); !strings.HasPrefix(got, "The records for orders-0 ") {
				t.Error(got)
			}
			return
		}
	}
	t.Error("no phrase matches")
}

func TestOrdinaryNumbersAreNotCorruption(t *testing.T) {
	explain, random := explainer(), rand.New(rand.NewPCG(1, 2))
	for line, want := range map[string]string{
		"The message is %d bytes when serialized which is larger than 1048576":               "request-too-large",
		"Error sending fetch request (sessionId=%d, epoch=7) to node 1: DisconnectException": "connection-closed",
		"ERROR request %d failed for sessionId=%[1]d":                                        "",
		"INFO Rolled a segment of size %d, response size=%[1]d":                              "",
		"ERROR cannot upload a file of size %d":                                              "",
	} {
		for range 100 {
			text := fmt.Sprintf(line, random.Int32()>>random.IntN(12))
			if got := ids(explain(text)); got != want {
				t.Errorf("%s: got %q, want %q", text, got, want)
			}
		}
	}
}

const application = `2026-03-01 10:00:00,000 INFO ConsumerConfig values:
	max.poll.interval.ms = 300000
	sasl.login.callback.handler.class = a.TimeoutException
2026-03-01 10:00:01,000 INFO [Consumer clientId=c, groupId=billing] Request joining group due to: group is already rebalancing
2026-03-01 10:00:02,000 ERROR Sending failed
org.apache.kafka.common.errors.TimeoutException: Topic orders not present in metadata after 60000 ms.
	at org.apache.kafka.common.errors.RecordTooLargeException.<init>(A.java:1)
2026-03-01 10:00:03,000 WARN [Producer clientId=p] Connection to node -1 (kafka/10.0.0.1:9092) could not be established.
2026-03-01 10:00:04,000 WARN [Producer clientId=p] Connection to node -1 (kafka/10.0.0.1:9092) could not be established.
2026-03-01 10:00:05,000 ERROR The invoice has no date
2026-03-01 10:00:06,000 ERROR Serializing failed
org.apache.kafka.common.errors.SerializationException: Error serializing Avro message
Caused by: java.net.ConnectException: Connection refused
	at io.confluent.kafka.schemaregistry.client.rest.RestService.httpRequest(RestService.java:351)
`

func TestEveryFormOfALogHasTheSameProblems(t *testing.T) {
	explain := explainer()
	quote := func(s string) string { b, _ := json.Marshal(s); return string(b) }
	forms := map[string]string{"plain": application}
	for name, wrap := range map[string]func(string) string{
		"compose":  func(s string) string { return "\x1b[36mapp-1   |\x1b[0m " + s },
		"kubectl":  func(s string) string { return "[pod/app-0/app] 2026-03-01T10:00:00.123456789Z " + s },
		"cri":      func(s string) string { return "2026-03-01T10:00:00.123456789+01:00 stderr F " + s },
		"journald": func(s string) string { return "Mar 01 10:00:00 host java[42]: " + s },
		"syslog":   func(s string) string { return "2026-03-01T10:00:00+0000 host java[42]: " + s },
		"docker":   func(s string) string { return `{"log":` + quote(s) + `,"stream":"stdout"}` + "\n" },
		"indented": func(s string) string { return "    " + s },
	} {
		for line := range strings.Lines(application) {
			forms[name] += wrap(line)
		}
	}
	for _, entry := range regexp.MustCompile(`(?m)^2026\S+ \S+ `).Split(application, -1)[1:] {
		level, text, _ := strings.Cut(entry, " ")
		forms["json"] += fmt.Sprintf(`{"message":%s,"level":%q}`+"\n", quote(text), strings.ToLower(level))
	}
	for name, text := range forms {
		r := explain(text)
		if got := ids(r); got != "broker-unreachable metadata-timeout registry-unreachable" {
			t.Fatalf("%s: %s", name, got)
		}
		first, effect := r.Problems[0], r.Problems[1]
		if first.Count != 2 || first.Next.Command != "kscope probe kafka:9092" || effect.EffectOf != 1 || r.Routine != 1 || r.Unexplained != 1 {
			t.Errorf("%s: %+v", name, r)
		}
	}
	if p := explain(application).Problems[0]; p.Time != "2026-03-01 10:00:03,000" || p.First.Line != 8 {
		t.Errorf("first at %s in line %d", p.Time, p.First.Line)
	}
}

func TestRemediesFitTheLibrary(t *testing.T) {
	explain := explainer()
	for line, want := range map[string]string{
		"KafkaJSProtocolError: The coordinator is not aware of this member":                             "sessionTimeout",
		"kafka server: The provided member is not known in the current generation":                      "Consumer.Group.Session.Timeout",
		"kafka.errors.CommitFailedError: CommitFailedError":                                             "max_poll_records",
		"%3|1616000000.123|FAIL|rdkafka#producer-1| certificate verify failed":                          "ssl.ca.location",
		"INFO o.s.k.l.Container: started\nWARN [Consumer clientId=c] consumer poll timeout has expired": "spring.kafka.consumer.max-poll-records",
	} {
		if got := texts(explain(line)); !strings.Contains(got, want) {
			t.Errorf("%s: no %s in %s", line, want, got)
		}
	}
}

func TestLibraryIsThatOfTheSameFile(t *testing.T) {
	l := New(catalog.Builtin(), cause.New())
	for name, text := range map[string]string{
		"a.log": "INFO immediate metadata update triggered; why: start\nWARN sync group failed; err: UNKNOWN_MEMBER_ID\n",
		"b.log": strings.Repeat("[sarama] client/metadata fetching metadata\n", 5),
	} {
		if err := l.Read(name, strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
	}
	if got := texts(l.Report()); !strings.Contains(got, "kgo.SessionTimeout") {
		t.Errorf("got %s, want the options of franz-go", got)
	}
}

func TestLongLinesAndManyNumbers(t *testing.T) {
	var b strings.Builder
	b.WriteString(strings.Repeat("x", 2*MaxLine+9) + " UNKNOWN_MEMBER_ID\n")
	for i := range 10 * MaxDetails {
		fmt.Fprintf(&b, "Invalid receive (size = %d)\n", -1000-i)
	}
	r, count := explainer()(b.String()), 0
	for _, p := range r.Problems[1:] {
		count += p.Count
	}
	if r.Lines != 1+10*MaxDetails || r.Problems[0].ID != "member-removed" || len(r.Problems) != MaxDetails+2 || count != 10*MaxDetails {
		t.Errorf("%d lines, %d entries in %s", r.Lines, count, ids(r))
	}
}

func FuzzExplain(f *testing.F) {
	explain := explainer()
	for _, text := range []string{application, `{"log":"\u0041\`, "Mar 01 10:00:00 h: ", "a |", "\x1b[", "İ Error getting request for apiKey: 1, apiVersion: 2"} {
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) { explain(text) })
}

// BenchmarkRead compares reading a log with one pass over its bytes.
func BenchmarkRead(b *testing.B) {
	log := bytes.Repeat([]byte(application), 10000)
	for name, read := range map[string]func(){
		"Log":     func() { _ = New(catalog.Builtin(), cause.New()).Read("", bytes.NewReader(log)) },
		"ToLower": func() { bytes.ToLower(log) },
	} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(log)))
			for b.Loop() {
				read()
			}
		})
	}
}

func TestExcerptsHideSecrets(t *testing.T) {
	r := explainer()(`ERROR JAAS config entry not terminated: username="a" password="s3 cret"` + "\nERROR no access with token=s3cret")
	if text := fmt.Sprint(r); len(r.Problems) != 1 || strings.Contains(text, "cret") || strings.Count(text, "=**") != 2 {
		t.Error(text)
	}
}

// TestShortCuts has the lines for which steps are left out to save time.
func TestShortCuts(t *testing.T) {
	explain, filler := explainer(), strings.Repeat("a\n\nb7\nsome words\n", 4)
	if r := explain(filler + "ERROR\nEPIPE\n1195725856\n" + filler); r.Entries != 27 || r.Unexplained != 1 || ids(r) != "not-kafka other-service?" {
		t.Errorf("%d entries, %d unexplained, %s", r.Entries, r.Unexplained, ids(r))
	}
	topics := strings.Repeat("Topic ", 5000)
	if got := ids(explain(topics + "orders not found in cluster metadata " + topics)); got != "unknown-topic" {
		t.Errorf("a long line: %q", got)
	}
}

func TestFieldsAreNoTopics(t *testing.T) {
	const metadata = "WARN Error while fetching metadata with correlation id 3 : "
	explain := explainer()
	for text, want := range map[string]string{
		`KafkaError{code=INVALID_TIMESTAMP,val=32,str="Broker: Invalid timestamp"}`: "",
		"ERROR Kafka response {error=INVALID_TIMESTAMP, offset=-1}":                 "",
		"ERROR Kafka response (offset=-1, error=INVALID_TIMESTAMP, time=-1)":        "",
		metadata + "{code=UNKNOWN_TOPIC_OR_PARTITION}":                              "code",
		metadata + "{a.b=UNKNOWN_TOPIC_OR_PARTITION, c=UNKNOWN_TOPIC_OR_PARTITION}": "a.b",
	} {
		if p := explain(text).Problems; len(p) == 0 || strings.Join(p[0].Topics, " ") != want {
			t.Errorf("%s: got %+v, want the topics %q", text, p, want)
		}
	}
}

func TestSingleBadRecordInConnect(t *testing.T) {
	r := explainer()("ERROR WorkerSinkTask{id=a-0} Task threw an uncaught and unrecoverable exception\n" +
		"org.apache.kafka.connect.errors.DataException: Converting byte[] to Kafka Connect data failed due to serialization error")
	p := r.Problems[0]
	if p.ID != "prefix-unexpected" || len(p.Risky) != 1 || !strings.Contains(p.Risky[0].Text, "errors.deadletterqueue.topic.name") {
		t.Errorf("got %+v", p)
	}
}
