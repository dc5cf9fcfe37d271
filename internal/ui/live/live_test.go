package live_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/ui/live"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// page is a running page for a test.
type page struct {
	t      testing.TB
	store  *live.Store
	report *report.Report
	server *live.Server
	url    string // ends with the token and a slash
}

// open serves the exchanges that a function records.
func open(t testing.TB, set func(*live.Store), record func(*synth.Recorder)) *page {
	t.Helper()
	report := report.New(codec, "4.4")
	report.KeepChart(0)
	store, err := live.NewStore(codec, "trace.pcap", "4.4", report)
	if err != nil {
		t.Fatal(err)
	}
	if set != nil {
		set(store)
	}
	v, err := live.NewServer(store, http.NotFoundHandler())
	if err != nil {
		t.Fatal(err)
	}
	v.AllowSending(client.Config{})
	s := httptest.NewServer(v)
	t.Cleanup(s.Close)
	p := &page{t, store, report, v, s.URL + v.Path()}
	p.record(record)
	return p
}

// record adds exchanges to the page.
func (p *page) record(write func(*synth.Recorder)) {
	r := &synth.Recorder{}
	write(r)
	feed.Packets(p.t, codec, r.Packets, p.report, p.store)
}

func (p *page) get(address string, parameters ...string) (status int, body string) {
	p.t.Helper()
	q := url.Values{}
	for i := 0; i < len(parameters); i += 2 {
		q.Set(parameters[i], parameters[i+1])
	}
	r, err := http.Get(p.url + address + "?" + q.Encode())
	if err != nil {
		p.t.Fatal(err)
	}
	defer r.Body.Close()
	text, err := io.ReadAll(r.Body)
	if err != nil {
		p.t.Fatal(err)
	}
	return r.StatusCode, string(text)
}

// rows returns the rows from a position on, as texts.
func (p *page) rows(filter string, from int) (first int, all []string) {
	p.t.Helper()
	status, body := p.get("rows", "filter", filter, "from", fmt.Sprint(from), "count", "100")
	var result struct {
		From int
		Rows []struct {
			Number, ID                int
			API, About, State, Result string
		}
	}
	if err := json.Unmarshal([]byte(body), &result); err != nil {
		p.t.Fatalf("%d %s: %v", status, body, err)
	}
	for _, r := range result.Rows {
		all = append(all, strings.TrimSpace(fmt.Sprintf("%d %s %s %s %s", r.ID, r.API, r.About, r.State, r.Result)))
	}
	return result.From, all
}

func shop(t *testing.T, r *synth.Recorder) {
	a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	a.Call("Metadata", 12, `{"topics":[{"name":"orders"}]}`, `{"topics":[{"name":"orders"}]}`)
	a.Call("Heartbeat", 4, `{"groupId":"mail"}`, `{"errorCode":16}`)
	a.Call("Fetch", 12, `{"topics":[{"topic":"orders","partitions":[{"partition":0}]}]}`, `{"responses":[]}`)
}

// TestTopicIDs checks that messages have the names that earlier exchanges gave for their ids.
func TestTopicIDs(t *testing.T) {
	const id = `"topicId":"AAAAAAAAAAAAAAAAAAAABw"`
	p := open(t, nil, func(r *synth.Recorder) {
		a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
		a.Call("Metadata", 12, `{}`, `{"topics":[{"name":"orders",`+id+`}]}`)
		a.Call("Fetch", 13, `{"topics":[{`+id+`},{"topicId":"AAAAAAAAAAAAAAAAAAAACA"}]}`, `{}`)
	})
	_, body := p.get("exchange", "number", "1")
	if _, short, _ := strings.Cut(body, "l-short"); !strings.Contains(short, "orders") {
		t.Error(body)
	}
	view := p.store.View()
	view.Range()
	if got := view.Topics(1); len(got) != 1 || got[[16]byte{15: 7}] != "orders" {
		t.Errorf("the terminal has the names %v", got)
	}
}

func TestRows(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) { shop(t, r) })
	for filter, want := range map[string][]string{
		"":                  {"1 Metadata orders", "2 Heartbeat group mail failed NOT_COORDINATOR", "3 Fetch orders/0 at 0 waited waited for data"},
		`len(errors) > 0`:   {"2 Heartbeat group mail failed NOT_COORDINATOR"},
		`api == "Metadata"`: {"1 Metadata orders"},
		`time < date("2020-01-01T00:00:00.001002Z")`: nil,
	} {
		if _, got := p.rows(filter, 0); strings.Join(got, "\n") != strings.Join(want, "\n") {
			t.Errorf("%s: %q, want %q", filter, got, want)
		}
	}
	if status, body := p.get("rows", "filter", `tpic == "orders"`); status != http.StatusBadRequest || !strings.Contains(body, "character 1: unknown field tpic") {
		t.Errorf("%d %s", status, body)
	}
}

// TestLimit checks that the positions of rows stay the same when old ones are removed.
func TestLimit(t *testing.T) {
	beats := func(r *synth.Recorder) {
		a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
		for range 16 {
			a.Call("Heartbeat", 4, `{"groupId":"mail"}`, `{}`)
		}
	}
	p := open(t, func(s *live.Store) { s.MaxExchanges = 16 }, beats)
	for n := 1; n < 5; n++ {
		for _, filter := range []string{"", `api == "Heartbeat"`} {
			first, rows := p.rows(filter, 0)
			if len(rows) < 16 || len(rows) > 18 || first+len(rows) != 16*n {
				t.Errorf("%d rows from %d on after %d exchanges", len(rows), first, 16*n)
			}
		}
		p.record(beats)
	}
	if status, body := p.get("exchange", "number", "0"); status != http.StatusNotFound || !strings.Contains(body, "removed") {
		t.Errorf("%d %s", status, body)
	}
}

// TestBytes checks that a store removes the messages of old exchanges, but not their rows.
func TestBytes(t *testing.T) {
	p := open(t, func(s *live.Store) { s.MaxBytes = 600 }, func(r *synth.Recorder) { shop(t, r) })
	if _, rows := p.rows("", 0); len(rows) != 3 {
		t.Errorf("%q", rows)
	}
	for number, want := range []string{"The messages were removed", "The messages were removed", "k-tree"} {
		if _, body := p.get("exchange", "number", fmt.Sprint(number)); !strings.Contains(body, want) {
			t.Errorf("exchange %d lacks %q: %s", number, want, body)
		}
	}
}

// TestHostile checks that text from messages is escaped, and that secrets are hidden.
func TestHostile(t *testing.T) {
	const script = `<img src=x onerror=alert(1)>`
	p := open(t, nil, func(r *synth.Recorder) {
		a := r.App(t, codec, script, "10.0.0.5:50001", "10.0.0.9:9092")
		a.Call("SaslHandshake", 1, `{"mechanism":"PLAIN"}`, `{"mechanisms":["PLAIN"]}`)
		a.Call("SaslAuthenticate", 2, `{"authBytes":"AGFsaWNlAGh1bnRlcjI="}`, `{}`) // alice, hunter2
		a.Call("Metadata", 12, `{"topics":[{"name":"`+script+`"}]}`, `{}`)
	})
	for number := range 3 {
		status, body := p.get("exchange", "number", fmt.Sprint(number))
		if status != http.StatusOK || !strings.Contains(body, "k-tree") {
			t.Fatalf("%d %s", status, body)
		}
		for _, bad := range []string{"<img", "hunter2", "68 75 6e 74 65 72", "ZgotmplZ"} {
			if strings.Contains(body, bad) {
				t.Errorf("exchange %d contains %q", number, bad)
			}
		}
	}
	if _, body := p.get(""); strings.Contains(body, "ZgotmplZ") || !strings.Contains(body, "<title>trace.pcap") {
		t.Error(body)
	}
}

// TestAccess checks that other sites and other machines cannot use the server.
func TestAccess(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) { shop(t, r) })
	u, err := url.Parse(p.url)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path, host, origin string
		want               int
	}{
		{u.Path + "rows", u.Host, "", http.StatusOK},
		{u.Path + "rows", "localhost:1234", "", http.StatusOK}, // a tunnel
		{u.Path + "rows", u.Host, "http://" + u.Host, http.StatusOK},
		{u.Path + "rows", u.Host, "http://example.org", http.StatusForbidden},
		{u.Path + "rows", u.Host, "null", http.StatusForbidden},
		{u.Path + "rows", "example.org", "", http.StatusMisdirectedRequest},
		{u.Path + "rows", "10.0.0.5", "", http.StatusMisdirectedRequest},
		{"/rows", u.Host, "", http.StatusForbidden},
		{"/", u.Host, "", http.StatusForbidden},
		{strings.ToLower(u.Path), u.Host, "", http.StatusForbidden},
	} {
		r, err := http.NewRequest(http.MethodGet, "http://"+u.Host+c.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Host = c.host
		if c.origin != "" {
			r.Header.Set("Origin", c.origin)
		}
		got, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		got.Body.Close()
		if got.StatusCode != c.want {
			t.Errorf("%+v: %s", c, got.Status)
		}
	}
}

// TestPanels checks the tabs next to the list.
func TestPanels(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) {
		shop(t, r)
		a := r.App(t, codec, "mail", "10.0.0.6:50001", "10.0.0.9:9092")
		a.Call("JoinGroup", 7, `{"groupId":"mail"}`, `{"generationId":1}`)
		a.Call("JoinGroup", 7, `{"groupId":"mail"}`, `{"generationId":2}`)
		a.Call("Produce", 2, `{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"records":[{"records":[{"value":"QUJD"}]}]}]}]}`, `{}`)
	})
	for name, want := range map[string][]string{
		"connections": {`filter=connection%20%3D%3D%202"`, "Fetch <b>v12</b>", "10.0.0.6:50001"},
		"topics":      {`filter=topic%20%3D%3D%20%22orders%22"`, `<a href="#tab=timeline&amp;client=mail">`},
		"groups":      {`#tab=timeline&amp;group=mail"`, `class="join"`, `class="failed"`, "1 rebalance"},
		"overview":    {"which Kafka 4.4 does not support", `#tab=groups&amp;group=mail"`, `%22orders%22"`},
		"problems":    {"which Kafka 4.4 does not support", `filter=number%20in%20%5B6%5D"`},
	} {
		status, body := p.get("panel", "name", name)
		for _, text := range want {
			if status != http.StatusOK || !strings.Contains(body, text) {
				t.Errorf("%s lacks %s: %d %s", name, text, status, body)
			}
		}
	}
	if status, body := p.get("statistics"); status != http.StatusOK || !strings.Contains(body, "Who writes and reads which topic") {
		t.Errorf("%d %s", status, body)
	}
}

// TestArrange sorts a selection and reduces it to marked exchanges.
func TestArrange(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) { shop(t, r) })
	r, err := http.PostForm(p.url+"mark", url.Values{"number": {"1"}, "marked": {"true"}, "comment": {"look"}})
	if err != nil || r.StatusCode != http.StatusOK {
		t.Fatal(r, err)
	}
	r.Body.Close()
	if _, body := p.get("rows", "marked", "true", "count", "9"); strings.Count(body, `"number"`) != 1 || !strings.Contains(body, `"comment":"look"`) {
		t.Error(body)
	}
	_, body := p.get("rows", "sort", "sent", "count", "9")
	if fetch, beat := strings.Index(body, "Fetch"), strings.Index(body, "Metadata"); fetch < 0 || fetch > beat {
		t.Error(body)
	}
}

// TestSave reads the file that the page offers.
func TestSave(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) { shop(t, r) })
	_, file := p.get("save", "filter", `api != "Heartbeat"`)
	packets, err := pcap.NewReader(strings.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	rows, line := row.NewReader(codec), row.Row{}
	a := capture.NewAssembler(codec, func(x *capture.Exchange) {
		rows.Read(&line, x)
		got = append(got, line.API)
	})
	for s, err := range pcap.Segments(packets) {
		if err != nil {
			t.Fatal(err)
		}
		a.Add(s)
	}
	a.Close()
	if fmt.Sprint(got) != "[Metadata Fetch]" {
		t.Error(got)
	}
}

// TestCopy checks the texts for other programs. Messages with secrets have no test vectors.
func TestCopy(t *testing.T) {
	p := open(t, nil, func(r *synth.Recorder) {
		a := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
		a.Call("DeleteTopics", 5, `{"topicNames":["it's old"]}`, `{}`)
		a.Call("SaslAuthenticate", 2, `{"authBytes":"AGFsaWNlAGh1bnRlcjI="}`, `{}`)
	})
	for _, c := range []struct{ number, form, want string }{
		{"0", "command", `kscope call 10.0.0.9:9092 DeleteTopics@5 '{"topicNames":["it'\''s old"],"timeoutMs":0}' --write`},
		{"0", "vectors", `{"message":"DeleteTopicsRequest","version":5,"unit":"frame","hex":"`},
		{"0", "json", "{\n  \"topicNames\": ["},
		{"1", "command", `"_hidden":true`},
		{"1", "vectors", "these messages have secrets"},
	} {
		if _, body := p.get("copy", "number", c.number, "form", c.form); !strings.Contains(body, c.want) {
			t.Errorf("%+v: %s", c, body)
		}
	}
}
