package rules_test

import (
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/findingrows"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic/table"
	"github.com/kscope/kscope/internal/ui/dashboard"
	"github.com/kscope/kscope/internal/ui/live"
	"github.com/kscope/kscope/internal/ui/metrics"
	"github.com/kscope/kscope/view"
)

func newScene(t *testing.T) *scene {
	s := &scene{r: &synth.Recorder{}, t: t}
	s.App = s.r.App(t, codec, "app", clientAddr, brokerAddr)
	return s
}

func body(h http.Handler, path string) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", "http://127.0.0.1"+path, nil))
	return w.Body.String()
}

// hasScenes reports whether a rule must have a file of scenes. Package survey tests the rules that only doctor has, and forecast_test.go
// the one that needs the plan of an upgrade.
func hasScenes(rule report.Description) bool {
	return check.InTraffic.Has(rule.Needs) && rule.Name != "changed-default"
}

// TestEachRuleHasScenes covers the rules that the samples of the quick size leave out.
func TestEachRuleHasScenes(t *testing.T) {
	for _, rule := range report.Descriptions() {
		if hasScenes(rule) && len(casesIn(t, "testdata/scenes/"+rule.Name+".txt")) < 2 {
			t.Errorf("%s needs a case with a finding and one without", rule.Name)
		}
	}
}

// trafficOf returns the first case of a rule that has a finding of it, with its first line, or the first case without one.
func trafficOf(t *testing.T, rule string, withFinding bool) (packets []pcap.Packet, text string) {
	for _, c := range casesIn(t, "testdata/scenes/"+rule+".txt") {
		if c.Expects(rule) != withFinding {
			continue
		}
		capture, err := c.Play(codec, false)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range findingsIn(t, capture.Packets) {
			if f.Rule == rule {
				return capture.Packets, f.Text
			}
		}
		return capture.Packets, ""
	}
	t.Fatalf("%s needs a case with a finding and one without", rule)
	return nil, ""
}

// TestOutputs expects the finding of each rule in all outputs.
func TestOutputs(t *testing.T) {
	for _, rule := range testsize.Sample(report.Descriptions(), 5) {
		if hasScenes(rule) {
			t.Run(rule.Name, func(t *testing.T) { checkOutputs(t, rule) })
		}
	}
}

func checkOutputs(t *testing.T, rule report.Description) {
	packets, first := trafficOf(t, rule.Name, true)
	dir, report := t.TempDir(), newReport()
	tables, err := table.Open(dir, catalog.Builtin(), table.Options{Every: time.Hour, Findings: findingrows.Of(report)})
	if err != nil {
		t.Fatal(err)
	}
	store, err := live.NewStore(codec, "trace.pcap", "4.4", report)
	if err != nil {
		t.Fatal(err)
	}
	server, err := live.NewServer(store, http.NotFoundHandler())
	if err != nil {
		t.Fatal(err)
	}
	feed.Packets(t, codec, packets, report, tables, store)
	var text, ticket strings.Builder
	p := finding.NewPrinter(&text, view.Options{})
	p.Incidents(report.Incidents())
	if err := p.Flush(); err != nil {
		t.Fatal(err)
	}
	if err := new(dashboard.Ticket).Write(&ticket, report); err != nil {
		t.Fatal(err)
	}
	for name, found := range map[string]bool{
		"text":    strings.Contains(strings.Join(strings.Fields(text.String()), " "), first),
		"ticket":  strings.Contains(ticket.String(), `data-rule="`+rule.Name+`"`),
		"page":    strings.Contains(body(server, server.Path()+"panel?name=problems"), `data-rule="`+rule.Name+`"`),
		"metrics": strings.Contains(body(metrics.New(report).Handler(), "/"), `kscope_findings{rule="`+rule.Name+`"`),
		"table":   slices.Contains(rulesIn(t, dir), rule.Name),
	} {
		if !found {
			t.Errorf("%s is not in the %s", rule.Name, name)
		}
	}
}

func rulesIn(t *testing.T, dir string) (names []string) {
	files, _ := filepath.Glob(filepath.Join(dir, "findings/*/*/*.parquet"))
	for _, name := range files {
		rows, err := parquet.ReadFile[table.Finding](name)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			names = append(names, r.Rule)
		}
	}
	return names
}

// TestOrder checks that causes precede their effects, which the search for incidents relies on.
func TestOrder(t *testing.T) {
	var earlier []string
	for _, rule := range report.Descriptions() {
		for _, name := range rule.Follows {
			if !slices.Contains(earlier, name) {
				t.Errorf("%s follows %s, which is not an earlier rule", rule.Name, name)
			}
		}
		earlier = append(earlier, rule.Name)
	}
}

var updatePage = flag.Bool("update-page", false, "write docs/reference/rules.md and all.go")

// families has the folders of the rules with their headings, in the order of docs/reference/rules.md.
var families = []struct{ folder, heading string }{
	{"lag", "Lag and delays"},
	{"groups", "Members and rebalances"},
	{"records", "Lost and repeated records"},
	{"produce", "Producers, keys and transactions"},
	{"cluster", "Brokers and replicas"},
	{quorumFolder, "Controllers"},
	{"risks", "Risks"},
	{"connect", "Addresses, TLS and logins"},
	{"access", "Permissions"},
	{"network", "The network"},
	{"requests", "Failed and throttled requests"},
	{"apps", "Frameworks"},
	{"advice", "Advice"},
}

// quorumFolder has the rules of the quorum, in a table.
const quorumFolder = "../kraft/doctor"

// familyOf returns the folder that has the file of a rule.
func familyOf(t *testing.T, rule string) string {
	t.Helper()
	if strings.HasPrefix(rule, "quorum-") {
		return quorumFolder
	}
	file := "rule_" + strings.ReplaceAll(rule, "-", "_") + ".go"
	for _, f := range families {
		if _, err := os.Stat(filepath.Join(f.folder, file)); err == nil {
			return f.folder
		}
	}
	t.Fatalf("no folder in families has %s", file)
	return ""
}

// TestDocumentation checks the sections of docs/reference/rules.md, which are generated from the rules.
func TestDocumentation(t *testing.T) {
	const name, mark = "../../../docs/reference/rules.md", "<!-- rules -->\n"
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	want, _, _ := strings.Cut(string(text), mark)
	want += mark
	entries := map[string]string{}
	all, causes := report.Descriptions(), cause.New()
	slices.SortFunc(all, func(a, b report.Description) int { return strings.Compare(a.Name, b.Name) })
	for _, rule := range all {
		if _, ok := causes.ByID(rule.Cause); !ok && rule.Cause != "" {
			t.Errorf("%s has the unknown cause %s", rule.Name, rule.Cause)
		}
		if rule.Title == "" {
			t.Errorf("%s has no title", rule.Name)
		}
		entries[familyOf(t, rule.Name)] += fmt.Sprintf("- `%s`: %s\n", rule.Name, rule.Title)
	}
	for _, f := range families {
		want += "\n### " + f.heading + "\n\n" + entries[f.folder]
	}
	if *updatePage {
		if err := os.WriteFile(name, []byte(want), 0o666); err != nil {
			t.Fatal(err)
		}
	} else if string(text) != want {
		t.Error("docs/reference/rules.md is not current: run make docs")
	}
}
