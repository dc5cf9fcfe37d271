package registry

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/value"
)

const (
	guid    = "01020304-0506-4708-890a-0b0c0d0e0f10"
	encrypt = `{"domainRules":[{"name":"pii","kind":"TRANSFORM","type":"ENCRYPT","mode":"WRITEREAD"}]}`
)

// response returns schema 1 of the subject t-value with a rule set.
func response(rules string) string {
	return `{"subject":"t-value","version":1,"id":1,"guid":"` + guid + `","schema":"\"int\"","ruleSet":` + rules + `}`
}

// serve serves some responses by the start of their paths and queries. The longest match counts.
func serve(t *testing.T, responses map[string]string) *Client {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		best := ""
		for start := range responses {
			if strings.HasPrefix(r.URL.Path+"?"+r.FormValue("subject"), start) && len(start) > len(best) {
				best = start
			}
		}
		if status := map[string]int{"": http.StatusNotFound, "down": http.StatusBadGateway}[responses[best]]; status != 0 {
			w.WriteHeader(status)
		}
		fmt.Fprint(w, responses[best])
	}))
	t.Cleanup(server.Close)
	return newClient(t, javaconf.Registry{URLs: []string{server.URL}})
}

func logOf(records ...string) *Log {
	l := &Log{byID: map[value.ID][]candidate{}, byVersion: map[version]entry{}}
	l.once.Do(func() {
		for _, r := range records {
			l.add([]byte(r))
		}
	})
	return l
}

// expectRules requires that the value 1 is read, and that CheckRules has an error with a text, or none for "".
func expectRules(t *testing.T, name string, source value.Source, want string) *value.Editor {
	t.Helper()
	d := value.NewDecoder(value.Options{Source: source})
	if r := d.Value("t", []byte{0, 0, 0, 0, 1, 2}, nil); string(r.JSON) != "1" || r.Notes != nil {
		t.Fatalf("%s: %T: read %+v", name, source, r)
	}
	e, err := d.Encoder(false, "t", value.ID{Kind: value.Number, Number: 1}, "")
	if err == nil {
		err = e.CheckRules()
	}
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: %T: got %v, want %q", name, source, err, want)
	}
	return e
}

func TestRuleSets(t *testing.T) {
	for rules, want := range map[string]string{
		`null`: "", `{}`: "", `{"domainRules":[],"encodingRules":null,"enableAt":"ALL"}`: "",
		`{"domainRules":[{"name":"a","mode":"READ"},{"name":"b","mode":"WRITE","disabled":true}]}`: "",
		`{"migrationRules":[{"mode":"UPGRADE"},{"mode":"DOWNGRADE"},{"mode":"UPDOWN"}]}`:           "",
		`{"domainRules":[{"name":"a"}],"enableAt":"NONE"}`:                                         "",

		encrypt: `schema 1 has 1 rule for writing, which kscope does not apply: "pii" (ENCRYPT)`,
		`{"encodingRules":[{"name":"all","type":"ENCRYPT_PAYLOAD","mode":"WRITEREAD"}]}`: `"all" (ENCRYPT_PAYLOAD)`,
		`{"domainRules":[{"name":"a","kind":"CONDITION","type":"CEL","mode":"WRITE"}]}`:  `"a" (CEL)`,
		`{"domainRules":[{"name":"a","kind":"NEW","mode":"NEW"},{"name":"b"}]}`:          `"a" and "b"`,
		`{"domainRules":[{"name":"a"}],"enableAt":"GATEWAY"}`:                            `"a"`,
		`{"newRules":[{"name":"a"}]}`:                                                    `"a"`,
		`{"domainRules":{"name":"a"}}`:                                                   `"domainRules"`,
		`[1]`:                                                                            `"ruleSet"`,
	} {
		client := serve(t, map[string]string{"/schemas/": response(rules), "/subjects/": response(rules)})
		id, _ := value.ParseGUID(guid)
		for _, source := range []value.Source{client, logOf(response(rules))} {
			expectRules(t, rules, source, want)
			d, err := source.Schema(id, value.Use{})
			if all, _ := d.Rules(); err != nil || (len(all) == 0) != (want == "") {
				t.Errorf("%s: %T: the GUID has %v, %v", rules, source, all, err)
			}
		}
		if id, err := client.Newest(value.Use{Topic: "t", Part: "value"}); id.Number != 1 {
			t.Errorf("%s: the newest is %v, %v", rules, id, err)
		}
	}
}

func TestRulesOfSubject(t *testing.T) {
	const id, newest = "/schemas/ids/1?", "/subjects/t-value/versions/latest"
	plain, ruled := response("null"), response(encrypt)
	for _, c := range []struct {
		name      string
		responses map[string]string
		want      string
	}{
		{"only in the version", map[string]string{id: plain, newest: ruled}, "pii"},
		{"in another version", map[string]string{id: plain, newest: strings.Replace(ruled, `"id":1`, `"id":2`, 1)}, ""},
		{"unknown", map[string]string{id: plain, newest: "down"}, "the rules of schema 1 are unknown"},
		{"only with the subject", map[string]string{"/contexts": `[".",".a"]`, id: plain, id + ":.a:": "", id + "t-value": ruled}, "pii"},
		{"in a context", map[string]string{"/contexts": `[".",".a"]`, id + ":.a:": plain, id + ":.a:t-value": ruled}, "pii"},
		{"in a doubtful context", map[string]string{"/contexts": `[".",".a"]`, id: plain, id + ":.a:": ruled, id + ":.a:t-value": ""}, "pii"},
	} {
		expectRules(t, c.name, serve(t, c.responses), c.want)
	}
	expectRules(t, "in one of two subjects", logOf(ruled, strings.Replace(plain, "t-value", "u-value", 1)), "pii")
}

func TestRulesOfReferences(t *testing.T) {
	outer := strings.Replace(response("null"), "{", `{"references":[{"name":"E","subject":"e","version":1}],`, 1)
	inner := func(rules string) string {
		return `{"subject":"e","version":1,"id":2,"schema":"{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[\"X\"]}","ruleSet":` + rules + `}`
	}
	expectRules(t, "transform", serve(t, map[string]string{"/schemas/": outer, "/subjects/e/": inner(encrypt)}), `"pii" (ENCRYPT) of the reference e`)
	e := expectRules(t, "condition", logOf(outer, inner(`{"domainRules":[{"name":"a","kind":"CONDITION"}]}`)), "")
	if got := e.Unchecked(); !slices.Equal(got, []string{`the rule "a" of the reference e`}) {
		t.Errorf("unchecked: %q", got)
	}
}
