package rules_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/omitted"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	scenes "github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
)

// TestReports runs the files in testdata/reports; package state describes the format. They are for single
// conditions, texts and links between findings, and do not run in the variants of TestScenes. See doctor for
// what can be given.
func TestReports(t *testing.T) {
	state.Run(t, codec, "testdata/reports", func(t *testing.T, s state.State) map[string]any {
		r := reportAbout(t, s)
		noteCases(t, r.Incidents().Rows())
		return reportNames(r)
	})
}

func reportAbout(t *testing.T, s state.State) *report.Report {
	r := newReport()
	r.Source = []string{"trace.pcap"}
	var sink traffic.Sink = r
	if s.Cluster.Asked {
		sink = asking(r, s.Given...)
	}
	feed.Packets(t, codec, s.Packets, sink)
	t.Cleanup(func() { // a rule that panics has no findings, which many tests expect
		if err := r.Err(); err != nil {
			t.Error(err)
		}
	})
	return r
}

// reportNames returns what expressions can use. Most are about the findings of a rule, and "none" without any.
func reportNames(r *report.Report) map[string]any {
	phrases.addFindings(r.Incidents().Rows())
	of := func(rule string) []finding.Row {
		all := slices.DeleteFunc(r.Incidents().Rows(), func(f finding.Row) bool { return f.Rule != rule })
		if len(all) == 0 {
			phrases.miss(phrase{source: rule})
		}
		return all
	}
	search := func(part string) func(string) bool {
		return func(text string) bool { return phrases.contains(partsOf(r)[part], phrase{part, text}) }
	}
	list := func(part func(finding.Row) string) func(string) string {
		return func(rule string) string {
			var all []string
			for _, f := range of(rule) {
				all = append(all, cmp.Or(part(f), "-"))
			}
			return cmp.Or(strings.Join(all, " "), "none")
		}
	}
	return map[string]any{
		"r": r, "of": of,
		"found":  list(func(f finding.Row) string { return f.Severity.String() }),
		"cause":  list(func(f finding.Row) string { return f.Cause }),
		"state":  list(func(f finding.Row) string { return string(f.Triage().State) }),
		"folded": list(func(f finding.Row) string { return strconv.FormatBool(f.Triage().Folded) }),
		"title":  func() string { return r.Incidents()[0].Lead().Rule },
		"about":  list(func(f finding.Row) string { text, _ := json.Marshal(f.Subject); return string(text) }),
		"after":  list(func(f finding.Row) string { return f.EffectOf() }),
		"says": func(rule, text string) (bool, error) {
			if len(of(rule)) == 0 {
				return false, errors.New("there is no such finding:\n" + scenes.Format(r.Incidents().Rows()))
			}
			return phrases.contains(scenes.Format(of(rule)), phrase{rule, text}), nil
		},
		"headOf": func(rule string) (node string) {
			for _, in := range r.Incidents() {
				if slices.ContainsFunc(effectsIn(in), func(f *finding.Finding) bool { return f.Rule == rule }) {
					return in.Lead().Subject.Node
				}
			}
			return "none"
		},
		"held":    func() int { _, n := r.Changes(); return n },
		"verdict": func() string { return r.Verdict().Text },
		timeline:  search(timeline), proofs: search(proofs), unseen: search(unseen),
	}
}

// reportOn returns a report that has got some traffic, and then a summary.
func reportOn(t *testing.T, statements string, asked bool, s traffic.Summary) *report.Report {
	r := newReport()
	var sink traffic.Sink = r
	if asked {
		sink = asking(r)
	}
	feed.Packets(t, codec, state.Play(t, codec, statements), sink)
	if err := r.Tick(&s); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestVerdicts(t *testing.T) {
	const partly = "The part that could be read"
	for _, test := range []struct {
		play    string
		summary traffic.Summary
		want    string
	}{
		{"app metadata", traffic.Summary{Selected: 1}, "No problems found"},
		{"app metadata", traffic.Summary{Selected: 1, Filtered: true}, "No problems found"},
		{"app metadata", traffic.Summary{Filtered: true}, "No exchange matches"},
		{"app connect", traffic.Summary{}, "There are no Kafka requests"},
		{"app tls", traffic.Summary{Stats: capture.Stats{Encrypted: 1}}, "No errors or warnings outside of TLS"},
		{"network\napp@10.0.0.9:9096 tls", traffic.Summary{}, "No errors or warnings outside of TLS"},
		{"network\napp@10.0.0.9:5432 tls", traffic.Summary{}, "There are no Kafka requests"},
		{"network\napp metadata", traffic.Summary{Selected: 1}, "No problems found"},
		{"app metadata", traffic.Summary{Selected: 1, Panics: 1}, partly},
		{"app metadata", traffic.Summary{Selected: 1, Err: errors.New("broken")}, partly},
		{"app metadata cluster=a\napp metadata cluster=b", traffic.Summary{Selected: 2}, partly},
		{"a produce t/0 offset=9\nb@10.1.0.9:9092 produce t/0 offset=5", traffic.Summary{Selected: 2}, partly},
		{"a produce t/0 offset=9\nb@10.1.0.9:9092 produce t/0 offset=10", traffic.Summary{Selected: 2}, "No "},
	} {
		if got := reportOn(t, test.play, false, test.summary).Verdict().Text; !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: %q, want %q", test.play, got, test.want)
		}
	}
}

func TestFilterLeavesAbsencesUnjudged(t *testing.T) {
	r := reportOn(t, "app metadata", false, traffic.Summary{Filtered: true})
	state.Check(t, reportNames(r), `unseen("a filter") => true`, "with a filter")
	_ = r.Tick(&traffic.Summary{}) // it has no errors
	state.Check(t, reportNames(r), `unseen("a filter") => true`, "afterwards")
}

func TestGapsOfDoctor(t *testing.T) {
	const down = "brokers 1,2\ntool metadata\nbrokers 1\ntool metadata"
	gap := func(o omitted.Obstacle, name, group string) traffic.Summary {
		g := traffic.Gap{Obstacle: o, Lasting: true, First: state.At(0), Last: state.At(1)}
		g.Reason, g.Error, g.Subject.Group = "it failed", name, group
		return traffic.Summary{Survey: traffic.Survey{Topics: map[string]bool{}, Gaps: []traffic.Gap{g}}}
	}
	for _, test := range []struct {
		summary  traffic.Summary
		question string
	}{
		{gap(omitted.Failed, "", ""), `cause("check-failed"), of("check-failed")[0].Evidence[0].Now startsWith "Not checked" => broker-error true`},
		{gap(omitted.Failed, "NOT_ENOUGH_REPLICAS", ""), `cause("check-failed"), len(of("check-failed")[0].Evidence) => not-enough-replicas 2`},
		{gap(omitted.Failed, "MEMBER_ID_REQUIRED", ""), `cause("check-failed") => broker-error`},
		{gap(omitted.Unreachable, "", ""), `after("not-checked") => node-down`},
		{gap(omitted.Denied, "", "unselected"), `after("not-checked") => -`},
	} {
		state.Check(t, reportNames(reportOn(t, down, true, test.summary)), test.question, t.Name())
	}
}

func TestFindingsAboutTheQuorumAreSorted(t *testing.T) {
	own := []finding.Finding{
		{Rule: "a", Severity: finding.Notice}, {Rule: "b", Severity: finding.Warning}, {Rule: "c", Severity: finding.Error},
	}
	r := reportOn(t, "tool metadata", true, traffic.Summary{Survey: traffic.Survey{Findings: finding.List(own)}})
	state.Check(t, reportNames(r), "map(r.Incidents().Rows(), .Rule) => [c b a]", t.Name())
}

func TestVisitsOfDoctor(t *testing.T) {
	failed, known := errors.New("no such host"), netip.MustParseAddrPort("10.0.0.10:9092")
	for _, test := range []struct {
		visit traffic.Visit
		want  string
	}{
		{traffic.Visit{Node: 2}, "none"},
		{traffic.Visit{Node: 2, Err: failed}, "error"},
		{traffic.Visit{Node: 2, Err: failed, Remote: known}, "none"},
		{traffic.Visit{Node: 3, Err: failed}, "none"},
	} {
		r := reportOn(t, "brokers 1,2\ntool metadata", true, traffic.Summary{})
		test.visit.At = state.At(1)
		r.Visited(test.visit)
		state.Check(t, reportNames(r), `found("unreachable-address") => `+test.want, t.Name())
	}
}

func TestWindowForgetsCounts(t *testing.T) {
	packets := state.Play(t, codec, "app produce orders/0 throttle=1s")
	for window, want := range map[time.Duration]string{0: "2", time.Minute: "1"} {
		r := newReport()
		r.Window = window
		feed.Packets(t, codec, packets, r)
		_ = r.Tick(&traffic.Summary{Now: state.At(300)}) // it has no errors
		feed.Packets(t, codec, state.Play(t, codec, "wait 5m\napp produce orders/0 throttle=1s"), r)
		state.Check(t, reportNames(r), `of("throttled")[0].Count => `+want, window.String())
	}
}

func TestCommandsNeedASourceThatTheyCanRead(t *testing.T) {
	packets := state.Play(t, codec, "app produce orders/0 error=MESSAGE_TOO_LARGE")
	for _, test := range []struct {
		source   string
		provided traffic.Need
		want     string
	}{{"a.pcap", traffic.Everything, "1"}, {"\xff.pcap", traffic.Everything, "0"}, {"tables", traffic.Bodies, "0"}} {
		r := newReport()
		r.Source = []string{test.source}
		feed.Packets(t, codec, packets, r)
		r.Adapt(test.provided)
		state.Check(t, reportNames(r), `len(of("message-too-large")[0].Commands) => `+test.want, test.source)
	}
}

func TestRowsCanFollowMessages(t *testing.T) {
	r, packets := newReport(), state.Play(t, codec, "app produce orders/0 throttle=1s\napp produce orders/0 throttle=1s")
	feed.Packets(t, codec, packets, traffic.Func{Need: r.Needs(), Do: func(e *traffic.Event) {
		if messages := e.Exchange; e.Number == 2 {
			e.Exchange = nil
			defer func() { e.Exchange = messages }()
		}
		_ = r.Add(e) // it has no errors
	}})
	state.Check(t, reportNames(r), `of("throttled")[0].Count => 2`, t.Name())
}
