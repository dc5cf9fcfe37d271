package finding_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/view"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func short(t *testing.T, all ...finding.Finding) string {
	t.Helper()
	var text strings.Builder
	p := finding.NewPrinter(&text, view.Options{Width: finding.ShortWidth})
	urgent, _ := finding.Urgent(all)
	p.Short(urgent)
	if err := p.Flush(); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// stall returns a warning about a group, five minutes after its onset.
func stall(group string) finding.Finding {
	f := finding.Finding{
		Rule: "stalled", Kind: finding.Harm, Severity: finding.Warning, IsTimed: true, IsState: true, Subject: finding.Subject{Group: group},
		Steps:    finding.Steps{Remedy: "Look. Then think.", Fix: "Look."},
		Commands: []string{"kscope records prod orders/0@7", "kscope describe prod"},
		Course:   finding.Course{Onset: noon, Seen: noon.Add(5 * time.Minute)},
		Evidence: finding.Evidence{
			{Phrase: finding.Plain("It is supported."), Rank: finding.Supporting},
			{Phrase: finding.Phrasef("It {stands|stood} at %d.", 7), Rank: finding.Decisive},
			{Phrase: finding.Plain("The tolerance is 60 s."), Rank: finding.Method},
		},
	}
	f.SetText(finding.Phrasef("Group %q {makes|made} no progress", group), finding.Phrasef("%s {is|was} stuck", group))
	return f
}

func TestShortFormHasOnlyWhatDecides(t *testing.T) {
	f := stall("billing")
	f.Move = finding.Move{Label: "Skip", Command: "kscope seek prod billing orders/0@8", Risk: "the group loses the record"}
	const want = `warning: billing is stuck, for 5 min  [stalled]
  It stands at 7.
  Fix   Look.
  Look  kscope records prod orders/0@7
  Skip  kscope seek prod billing orders/0@8
        # a preview; the group loses the record
`
	if got := short(t, append(notices(2, finding.Problem, false), f)...); got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestShortFormLeavesOutWholeSentences(t *testing.T) {
	long := strings.Repeat("word ", 20) + "end."
	f := down()
	f.Evidence = finding.Sentences("First "+long, "Second "+long, "Third.")
	if got := short(t, f); strings.Count(got, "end.") != 1 || strings.Contains(got, "Second") || strings.Contains(got, "Third") {
		t.Errorf("got\n%s", got)
	}
}

func TestHeadlineNamesTheCause(t *testing.T) {
	cause, effect := down(), stall("billing")
	cause.Headline, effect.EffectOf, effect.Because = "broker 2 is down", "down", "it waits"
	const want = "error: billing is stuck, for 5 min: broker 2 is down  [stalled]\n  It refused 3 connections.\n  It stands at 7.\n  Fix   Start it.\n"
	if got := short(t, cause, effect); !strings.HasPrefix(got, want) {
		t.Errorf("with a cause:\n%s", got)
	}
	if effect.EffectOf = ""; !strings.Contains(short(t, effect), "for 5 min: it waits") {
		t.Errorf("alone:\n%s", short(t, effect))
	}
}

func TestWhatIsOverHasAnEndingAndNoFix(t *testing.T) {
	f := stall("billing")
	f.Triage.State, f.Move = finding.Over, finding.Move{Label: "Skip", Command: "kscope seek"}
	f.Course.End, f.Course.Peak = noon.Add(3*time.Minute), finding.Peak{Lag: 370, Wait: 179 * time.Second}
	f.Course.EndedBy = finding.Ending{Kind: finding.OffsetMoved, At: f.Course.End, Skipped: 1}
	f.PutInPast()
	skip := finding.Finding{
		Rule: "records-skipped", Kind: finding.Damage, Severity: finding.Warning, EffectOf: "stalled", IsRepair: true, Text: "It skipped",
	}
	f.Leads = true
	const want = `warning: billing was stuck, for 180 s  [stalled]
  It stood at 7.
  From 12:00:00 to 12:03:00, up to 370 records waited, for up to 179 s.
  Ended by: its offset was moved at 12:03:00, which skipped 1 record.
  Look  kscope records prod orders/0@7
`
	if got := short(t, f, skip); got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestFixOfAStateThatIsOverIsForTheNextTime(t *testing.T) {
	for name, change := range map[string]func(*finding.Finding){
		"passed":   func(*finding.Finding) {},
		"ongoing":  func(f *finding.Finding) { f.Triage.State = finding.Ongoing },
		"prevents": func(f *finding.Finding) { f.IsForNow = false },
	} {
		f := down()
		f.IsForNow, f.Triage.State = true, finding.Over
		change(&f)
		if got := short(t, f); strings.Contains(got, "Fix   Next time: Start it.") != (name == "passed") {
			t.Errorf("%s: got\n%s", name, got)
		}
	}
}

func TestPeakWithMarkersIsNoNumberOfRecords(t *testing.T) {
	f := stall("billing")
	f.Triage.State, f.Course.HasMarkers = finding.Over, true
	f.Course.End, f.Course.Peak = noon.Add(3*time.Minute), finding.Peak{Lag: 3, Wait: 179 * time.Second}
	if got := short(t, f); !strings.Contains(got, "the lag reached 3, and records waited") {
		t.Errorf("got\n%s", got)
	}
}

func TestManyIncidentsOfOneRuleAreNamed(t *testing.T) {
	var all []finding.Finding
	for _, name := range strings.Fields("a b c d e f g") {
		all = append(all, stall(name))
	}
	if got := short(t, all...); !strings.HasSuffix(got, "warning: 2 more like that: f and g  [stalled]\n") {
		t.Errorf("got\n%s", got)
	}
}

func TestNamesFromUsersHaveNoTenses(t *testing.T) {
	got := finding.Phrasef("%s {is|was} here%s", "{a|b}", finding.Phrase{Now: " now"})
	if want := (finding.Phrase{Now: "{a|b} is here now", Past: "{a|b} was here"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The group is stuck for three rounds, is stopped for the repair, catches up, and is then healthy.
func TestBulletinHasALineForEachTurn(t *testing.T) {
	state := func(rule string, s finding.Severity, lag int64) []finding.Finding {
		f := stall("billing")
		f.Rule, f.Severity, f.Episode.ID, f.Course.Peak.Lag = rule, s, 1, lag
		return []finding.Finding{f}
	}
	var alerts finding.Alerts
	var bulletin finding.Bulletin
	var got []string
	for _, round := range [][]finding.Finding{
		state("stalled", finding.Notice, 1), state("stalled", finding.Warning, 2), state("stalled", finding.Warning, 3),
		state("stalled", finding.Warning, 4), state("no-members", finding.Error, 5), state("lag-remains", finding.Notice, 5), nil,
	} {
		alerts.Update(round, noon)
		for _, item := range bulletin.Update(&alerts) {
			f := item.Findings[0]
			got = append(got, string(item.Event)+" "+f.Rule+" "+strings.Repeat("+", int(f.Course.Peak.Lag)))
		}
	}
	if got, want := strings.Join(got, ", "), "begin stalled ++, change no-members +++++, end stalled +++++"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestBulletinEndsAnIncidentThatHasJoinedAnother(t *testing.T) {
	cause, alone := stall("billing"), stall("billing")
	cause.Rule, cause.Episode.ID, alone.Rule, alone.Episode.ID = "slow-poll", 1, "no-members", 2
	effect := alone
	effect.EffectOf = cause.Rule
	over := []finding.Finding{cause, effect}
	over[0].Triage.State, over[1].Triage.State = finding.Over, finding.Over
	for _, last := range [][]finding.Finding{nil, over} {
		var alerts finding.Alerts
		var bulletin finding.Bulletin
		var got []string
		for _, round := range [][]finding.Finding{{cause, alone}, {cause, effect}, {cause, effect}, last, nil} {
			alerts.Update(round, noon)
			for _, item := range bulletin.Update(&alerts) {
				if item.Event != finding.Changes {
					got = append(got, string(item.Event)+" "+item.Findings[0].Rule)
				}
			}
			got = append(got, "|")
		}
		if got, want := strings.Join(got, " "), "begin slow-poll begin no-members | | | end slow-poll end no-members | |"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestBulletinTellsOfASingleLossOnce(t *testing.T) {
	skip := stall("billing")
	skip.Rule, skip.Kind, skip.Episode.ID, skip.First, skip.Last = "records-skipped", finding.Damage, 1, noon, noon
	over := skip
	over.Triage.State = finding.Over
	var alerts finding.Alerts
	var bulletin finding.Bulletin
	var got []finding.Item
	for _, round := range [][]finding.Finding{{skip}, {over}, nil} {
		alerts.Update(round, noon)
		got = append(got, bulletin.Update(&alerts)...)
	}
	if len(got) != 1 || got[0].Event != finding.Begins {
		t.Errorf("got %+v", got)
	}
}

func TestClauseOfACauseReplacesItsHeadlineForTheSameSubject(t *testing.T) {
	for group, want := range map[string]string{
		"billing": "for 5 min: it may not read  [", "mailer": "for 5 min: it fails, because it may not read",
	} {
		cause, effect := down(), stall("billing")
		cause.Subject, cause.Headline, cause.Because = finding.Subject{Group: group}, "it fails", "it may not read"
		effect.EffectOf = cause.Rule
		if got := short(t, cause, effect); !strings.Contains(got, want) {
			t.Errorf("%s:\n%s", group, got)
		}
	}
}

func TestCommandThatChangesSomethingIsNoLook(t *testing.T) {
	f := stall("billing")
	f.Commands, f.Repairs = []string{"add", "remove", "list"}, []finding.Repair{{Command: "add", Risk: "grants"}, {Command: "remove", Risk: "lifts"}}
	if got := short(t, f); !strings.HasSuffix(got, "  Look  list\n  Run   add  # grants\n") {
		t.Errorf("got\n%s", got)
	}
	if f.Commands = f.Commands[:2]; !strings.HasSuffix(short(t, f), "Look.\n  Run   add  # grants\n        remove  # lifts\n") {
		t.Errorf("without a look:\n%s", short(t, f))
	}
	if f.Triage.State = finding.Over; strings.Contains(short(t, f), "add") {
		t.Errorf("after its end:\n%s", short(t, f))
	}
}

func TestWorstIncidentIsNamedOnTheLastScreen(t *testing.T) {
	worst := stall("billing")
	worst.Severity = finding.Error
	all := []finding.Finding{worst, stall("a")}
	const reminder = "Begin with the first error: billing is stuck"
	if got := short(t, all...); strings.Contains(got, reminder) {
		t.Errorf("although it is visible:\n%s", got)
	}
	all = append(all, stall("b"), stall("c"), stall("d"))
	if got := short(t, all...); !strings.Contains(got, reminder) {
		t.Errorf("got\n%s", got)
	}
}

func TestAmountsAreNotWrapped(t *testing.T) {
	for n := 60; n < 80; n++ {
		f := stall("billing")
		f.Evidence = finding.Sentences(strings.Repeat("x", n) + " for 76 s, or 5 % of it.")
		if got := short(t, f); !strings.Contains(got, "76 s") || !strings.Contains(got, "5 %") {
			t.Fatalf("got\n%s", got)
		}
	}
}

func TestEvidenceOfALogIsRanked(t *testing.T) {
	long := func(name string) string { return name + strings.Repeat(" word", 20) + "." } // two lines
	for _, c := range []struct {
		brief finding.Brief
		want  string
	}{
		{finding.Brief{Quote: "Quote.", When: []string{long("When")}, Gist: "Gist."}, "Quote When"},
		{finding.Brief{Quote: long("Quote"), When: []string{long("When")}, Gist: "Gist."}, "Quote Gist"},
		{finding.Brief{Quote: long("Quote"), When: []string{"When.", "State."}}, "When State"},
		{finding.Brief{Quote: long("Quote"), When: []string{"When."}, Meaning: []string{"Meaning."}}, "Quote When"},
		{finding.Brief{Quote: "Quote.", When: []string{"When."}, Meaning: []string{"Meaning."}}, "Quote Meaning When"},
	} {
		in := finding.Incident{Finding: finding.Finding{Text: "It fails", Brief: &c.brief}}
		var got []string
		for _, l := range in.Short(true).Lines {
			got = append(got, strings.TrimSuffix(strings.Fields(l.Text)[0], "."))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q, want %q", c.brief, got, c.want)
		}
	}
}

func TestLineOfALogDoesNotDisplaceWhatDecides(t *testing.T) {
	f := stall("billing")
	f.Excerpt, f.IsExcerptOfLog = "Found: "+strings.Repeat("word ", 40), true
	if b := finding.Incidents([]finding.Finding{f})[0].Short(true); b.Lines[0].Text != "It stands at 7." {
		t.Errorf("got %+v", b.Lines)
	}
}

func TestBeginningInAnotherStateIsNamed(t *testing.T) {
	f := stall("billing")
	f.IsTimed, f.Period.Start, f.Prelude = false, noon, "billing was too slow"
	if got := short(t, f); !strings.Contains(got, "It began at 12:00:00, when billing was too slow.") {
		t.Errorf("got\n%s", got)
	}
}
