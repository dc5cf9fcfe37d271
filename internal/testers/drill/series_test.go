package drill_test

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/testers/drill"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

// stage plays a scene to a Series, as its clock, its proxy and its application.
type stage struct {
	*testing.T
	report *report.Report
	series *drill.Series

	now, ticked          time.Time
	hasEnded, isFinished bool
	exit                 string // how the program has ended by itself
}

func (s *stage) Start() error {
	s.hasEnded = false
	return nil
}

func (s *stage) Stop(force bool) { s.hasEnded = force }

func (s *stage) Ended() (string, bool) {
	if s.hasEnded {
		return cmp.Or(s.exit, "signal: killed"), s.exit != "exit code 0"
	}
	return "", false
}

func (s *stage) tick() {
	s.ticked = s.ticked.Add(traffic.TickEvery)
	s.now = s.ticked
	if err := s.series.Tick(nil); err != nil {
		s.Error(err)
	}
}

// wire is the sink of a stage.
type wire struct{ *stage }

func (w wire) Needs() traffic.Need   { return w.report.Needs() }
func (w wire) Ended(c *capture.Conn) { w.report.Ended(c) }
func (wire) Refused(capture.Attempt) {}

// Add shows the faults only those requests that fail in the scene, so that the scene decides which one is hit.
func (w wire) Add(e *traffic.Event) error {
	for e.At.Sub(w.ticked) >= traffic.TickEvery {
		w.tick()
	}
	w.now = e.At
	if len(e.Error) > 0 || e.Received == 0 || e.Time >= 3*time.Second || e.API == "JoinGroup" {
		w.series.Faults.Match(e.Exchange.Request.Frame, nil)
	}
	if code, ok := strings.CutPrefix(e.ClientID, "exit"); ok {
		w.exit, w.hasEnded = "exit code "+code, true
	}
	if w.isFinished {
		return nil
	}
	if err := w.report.Add(e); err != nil {
		return err
	}
	return w.series.Add(e)
}

func (w wire) Close(s *traffic.Summary) error {
	for i := 0; i < 1000 && !w.isFinished; i++ {
		w.tick()
	}
	return w.report.Close(s)
}

func newStage(t *testing.T, codec *message.Codec, names []string) *stage {
	s := &stage{T: t, report: report.New(codec, "4.4"), now: synth.Start, ticked: synth.Start}
	drills, err := drill.Select(names)
	if err != nil {
		t.Fatal(err)
	}
	s.series, err = drill.NewSeries(codec, drill.Options{
		Drills: drills, Wait: 10 * time.Second, App: s, Account: s.report,
		Now:      func() time.Time { return s.now },
		Trail:    func(string, time.Time, time.Time) []string { return nil },
		Progress: func(text string) { t.Log(s.now.Sub(synth.Start), text) },
		Finished: func() { s.isFinished = true },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestVerdicts(t *testing.T) {
	text, err := os.ReadFile("testdata/verdicts.txt")
	if err != nil {
		t.Fatal(err)
	}
	codec := message.New(catalog.Builtin(), "")
	for _, program := range strings.Split(string(text), "\nprogram ")[1:] {
		parts := strings.Split(program, "\nwith ")
		title, statements, _ := strings.Cut(parts[0], "\n")
		for _, part := range parts[1:] {
			lines := strings.Split(strings.TrimSpace(part), "\n  ")
			t.Run(title+"/"+lines[0], func(t *testing.T) {
				checkVerdict(t, codec, "default "+lines[0]+"\n"+statements, lines[1:])
			})
		}
	}
}

func checkVerdict(t *testing.T, codec *message.Codec, statements string, want []string) {
	var names []string
	details := map[string]string{}
	want = slices.DeleteFunc(slices.Clone(want), func(line string) bool {
		name, text, isDetail := strings.Cut(line, " explains: ")
		if isDetail {
			details[name] = text
		}
		return isDetail
	})
	for _, line := range want {
		names = append(names, strings.Fields(line)[0])
	}
	s := newStage(t, codec, names)
	feed.Packets(t, codec, scene.Record(t, codec, statements).Packets, wire{s})
	v := s.series.Verdict(nil)
	if len(v.Results) != len(want) || !s.hasEnded {
		t.Fatalf("%d results; ended: %t; %q", len(v.Results), s.hasEnded, v.Blind)
	}
	for i, r := range v.Results {
		pattern := strings.ReplaceAll(regexp.QuoteMeta(want[i]), "…", "[^;]*")
		if got := r.Name + " " + r.String(); !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
			t.Errorf("got  %s\nwant %s", got, want[i])
		}
		checkDetails(t, r, details[r.Name])
		if f := v.Cases()[i].Failure; (f != nil && strings.Contains(f.Text, "Why")) != r.Failed() {
			t.Errorf("the test case of %s has the failure %+v", r.Name, f)
		} else if f != nil && strings.Contains(f.Text, "State ") {
			t.Errorf("the damage of %s has a state: %s", r.Name, f.Text)
		}
	}
	all := strings.Join(want, "\n")
	if v.Failed() != (strings.Contains(all, " failed:") || strings.Contains(all, " not known:") || !strings.Contains(all, " passed:")) {
		t.Errorf("failed: %t; %q", v.Failed(), v.Blind)
	}
}

// checkDetails checks the parts of a text between " | ". One that begins with "not " must be absent.
func checkDetails(t *testing.T, r *drill.Result, want string) {
	got := r.Basis()
	for _, b := range r.Details() {
		for _, line := range b.Lines {
			got += "\n" + line.Text
		}
	}
	for part := range strings.SplitSeq(want, " | ") {
		if text, isAbsent := strings.CutPrefix(part, "not "); strings.Contains(got, text) == isAbsent {
			t.Errorf("%s: want %q in\n%s", r.Name, part, got)
		}
	}
}

func TestInterruptedSeriesFails(t *testing.T) {
	s := newStage(t, message.New(catalog.Builtin(), ""), nil)
	s.tick()
	v := s.series.Verdict(nil)
	if !v.Failed() || len(v.Results) > 0 || v.Blind[0] != "interrupted before the end of lost-response" {
		t.Errorf("%+v", v)
	}
}
