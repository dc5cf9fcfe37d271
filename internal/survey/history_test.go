package survey_test

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/chart"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/protocol/partitioner"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/coordinatorlog"
	"github.com/kscope/kscope/internal/traffic"
)

// ask returns the report about the story, after changes of the source.
func (s *story) ask(changes ...func(*survey.Source)) *report.Report {
	return s.askFor(report.New(codec, "4.4"), changes...)
}

func (s *story) askFor(r *report.Report, changes ...func(*survey.Source)) *report.Report {
	source := s.source()
	source.TimeLag, source.FetchLimit, source.Since = true, 256<<20, s.began
	for _, change := range changes {
		change(source)
	}
	r.KeepChart(0)
	if err := s.runWith(source, 2, nil, r); err != nil {
		s.t.Fatal(err)
	}
	return r
}

// ended lists the past incidents that are over and not folded, with their seconds.
func (s *story) ended(r *report.Report) string {
	var all []string
	for _, f := range r.Incidents().Rows() {
		if p := f.Of.Course.History; !p.End.IsZero() && !f.Triage().Folded && f.EffectOf() == "" {
			all = append(all, fmt.Sprintf("%v %s %.0f-%.0f", f.Severity, f.Rule, p.Start.Sub(s.began).Seconds(), p.End.Sub(s.began).Seconds()))
		}
	}
	return strings.Join(all, ", ")
}

func stalling(s *story) { s.member("a", true); s.work(!s.in(1000, 1070)) }

// looping returns a story in which the member b stays for some seconds, again and again.
func looping(protocol string, stay, from, to int) func(*story) {
	return func(s *story) {
		s.protocol = protocol
		s.serve(true)
		s.member("b", s.now < from || s.now >= to || (s.now-from)%(stay+10) >= 10)
	}
}

func resetting(second, offset int) func(*story) {
	return func(s *story) {
		s.serve(!s.in(second-10, second+10))
		if s.now == second {
			s.commit(offset)
		}
	}
}

// overshooting returns a story with one commit that is 8 s ahead of the timestamps, and others with a usual lead.
func overshooting(usual int, restarts bool) func(*story) {
	return func(s *story) {
		s.member("a", !restarts || !s.in(1000, 1009))
		if s.now == 1000 {
			s.commit(1008)
		} else if s.now%5 == 0 && !s.in(1000, 1009) {
			s.commit(min(s.now+usual, lastSecond))
		}
	}
}

func aborting(open, epoch int, states ...int) func(*story) {
	return func(s *story) {
		if s.now == 500 {
			s.transaction(500, 1, 1)
		} else if s.now == 500+open {
			s.transaction(500, epoch, states...)
		}
	}
}

func TestRepairedStallKeepsItsCause(t *testing.T) {
	s := newStory(t)
	for s.now = 0; s.now < lastSecond; s.now++ {
		s.member("a", !s.in(1200, 1230))
		s.work(!s.in(1000, 1230))
		if s.now == 1215 {
			s.commit(1001)
		}
		value := "\x00\x00\x00\x00\x01x"
		if s.now == 1000 {
			value = `{"a":1}`
		}
		s.appendTo(s.topics["orders"][0], 0, nil, []byte(value))
	}
	r := report.New(codec, "4.4")
	r.Suggest = func(command string) string { return strings.Replace(command, "kscope ", "kscope --tls ", 1) }
	var got []string
	for _, f := range s.askFor(r).Incidents().Rows() {
		if f.Rule == "stalled" && (len(f.AllCommands()) == 0 || !strings.HasPrefix(f.AllCommands()[0], "kscope --tls records ")) {
			t.Errorf("%q lacks the flags of the connection", f.AllCommands())
		}
		if slices.ContainsFunc(f.AllCommands(), func(command string) bool { return strings.Contains(command, "''") }) {
			t.Errorf("%q lacks the address", f.AllCommands())
		}
		if f.Subject.Group != "" {
			got = append(got, fmt.Sprintf("%s/%s of %q, move %q", f.Rule, f.Cause, f.EffectOf(), f.Move))
		}
	}
	expect(t, strings.Join(got, "\n"), `stalled/poison-record of "", move ""`+"\n"+`records-skipped/stall-skipped of "stalled", move ""`)
}

func TestHistory(t *testing.T) {
	testsize.Computes(t)
	for _, c := range testsize.Sample([]struct {
		name       string
		step       func(*story)
		want, text string
	}{
		{"healthy", func(s *story) { s.serve(true) }, "", ""},
		{"stall", stalling, "warning stalled 1000-1070", "offset 1000"},
		{"two stalls", func(s *story) { s.work(!s.in(1000, 1070) && !s.in(1075, 1200)) }, "warning stalled 1000-1070, warning stalled 1075-1200", ""},
		{"stall for most of the time", func(s *story) { s.work(!s.in(100, 3500)) }, "warning stalled 100-3500", ""},
		{"stall with a slow end", func(s *story) {
			s.work(!s.in(1000, 1130))
			if s.now == 1100 {
				s.commit(1050)
			}
		}, "warning stalled 1000-1100", ""},
		{"rare commits", func(s *story) { s.member("a", true); s.work(s.now%120 == 0) }, "", ""},
		{"outage", func(s *story) { s.serve(!s.in(1000, 1603)) }, "warning no-members 1000-1605", ""},
		{"deployments", func(s *story) { s.serve(s.now%400 < 385 || s.now > 3500) }, "", ""},
		{"deployment within the tolerance", func(s *story) { s.serve(!s.in(1000, 1060)) }, "", ""},
		{"periodic job", func(s *story) { s.serve(s.now%600 < 20) }, "", ""},
		{"missed runs", func(s *story) { s.serve(s.now%200 < 20 && !s.in(1100, 2000)) }, "warning no-members 1015-2000", ""},
		{"slow consumer", func(s *story) {
			s.work(!s.in(900, 1805))
			if s.in(900, 1805) && s.now%5 == 0 {
				s.commit(450 + s.now/2)
			}
		}, "warning lag-growing 900-1800", ""},
		{"aborted commits", func(s *story) { s.commitInTransaction(s.now, !s.in(1000, 1100)) }, "warning stalled 1000-1100", ""},
		{"late polls", looping("classic", 60, 1000, 1300), "error slow-poll 1010-1290", "10.0.0.7"},
		{"late polls in the new protocol", looping("consumer", 60, 1000, 1300), "error slow-poll 1010-1290", "is 60 s"},
		{"crashes with a small lag", func(s *story) {
			s.member("a", true)
			s.member("b", !s.in(999, 1300) || (s.now-1000)%30 >= 10)
			s.work(!s.in(1080, 1140))
			if s.in(1080, 1140) && s.now%5 == 0 {
				s.commit(360 + s.now*2/3)
			}
		}, "warning rebalance-loop 1010-1280", ""},
		{"crashes", looping("classic", 20, 1000, 1300), "warning rebalance-loop 1010-1280", "at 10.0.0.7, and its poll interval is 60 s"},
		{"reset forward", resetting(1000, 1000), "warning records-skipped 1000-1000", "[{0 990 999}]"},
		{"reset back", resetting(1000, 100), "warning commit-back 1000-1000", "[{0 100 989}]"},
		{"deleted offset", resetting(1000, -1), "warning records-skipped 1000-1010", "were deleted at a lag of at least"},
		{"commit beyond the end", overshooting(0, true), "warning commit-ahead 1000-1010", "was 1008"},
		{"commit beyond the end without a restart", overshooting(0, false), "", ""},
		{"clock of the producer is ahead", overshooting(8, true), "", ""},
		{"lost end", func(s *story) {
			s.member("a", s.now != 1100)
			s.work(!s.in(1000, 1101))
			if s.in(1000, 1010) {
				s.commit(s.now + 50)
			}
		}, "warning commit-ahead 1009-1105", "was 1059"},
		{"late first commit", func(s *story) { s.member("a", true); s.work(s.now >= 60) }, "", ""},
		{"own assignment", func(s *story) { s.member("a", s.now < 100); s.work(true) }, "", ""},
		{"timeout", aborting(25, 2, 3, 5, 0), "error transaction-timeout 500-525", `"pay"`},
		{"fencing", aborting(5, 2, 3, 5, 0), "notice producer-fenced 500-505", ""},
		{"own abort", aborting(5, 2, 3, 5, 1), "", ""},
		{"own abort and restart", aborting(5, 1, 3, 5, 0), "", ""},
	}, 3) {
		t.Run(c.name, func(t *testing.T) {
			s := newStory(t)
			s.play(c.step)
			r := s.ask()
			if got, all := s.ended(r), inFull(r); got != c.want || !strings.Contains(all, c.text) {
				t.Errorf("got %q, want %q with %q in\n%s", got, c.want, c.text, all)
			}
			if text := r.History().Extent(); !strings.HasSuffix(text, "is complete") {
				t.Error(text, r.History().Gaps)
			}
		})
	}
}

func TestCurvesOfHistory(t *testing.T) {
	s := newStory(t)
	s.play(stalling)
	r := s.ask()
	if g := r.History().Groups[0]; g.Peak != 70 || g.PeakAt.UnixMilli() != s.at(1070)-1 || slices.Max(g.Curve[:30]) > 6 {
		t.Errorf("got %+v", g)
	}
	h := r.Chart()
	i, lines := int(1050/h.Step.Seconds()), h.Partitions[0].Lines
	if end, offset := lines[chart.Written].Offsets[i], lines[chart.Committed].Offsets[i]; offset != 1000 || end < 1015 {
		t.Errorf("the picture has offset %d of %d", offset, end)
	}
}

func TestIncompleteHistory(t *testing.T) {
	for gap, harm := range map[string]func(*story, *survey.Source){
		"compaction":     func(s *story, _ *survey.Source) { s.offsets.log = slices.Delete(s.offsets.log, 100, 400) },
		"--max-fetch":    func(_ *story, src *survey.Source) { src.FetchLimit = 40 << 10 },
		"cannot be read": func(*story, *survey.Source) {},
	} {
		s := newStory(t)
		s.play(func(s *story) {
			s.work(!s.in(1000, 1070) && !s.in(3300, 3400))
			if s.now == 2000 && gap == "cannot be read" {
				s.appendTo(s.offsets, 0, s.commitKey(0), []byte{0, 3, 1})
			}
		})
		r := s.ask(func(src *survey.Source) { harm(s, src) })
		if got := s.ended(r); got != "warning stalled 3300-3400" || !strings.Contains(fmt.Sprint(r.Coverage().Gaps), gap) {
			t.Errorf("%s: got %q with the gaps %q", gap, got, r.Coverage().Gaps)
		}
		if p := r.History(); p.Complete.UnixMilli() < s.at(2000) || !strings.Contains(fmt.Sprint(r.Verdict().Limits), "only complete") {
			t.Errorf("%s: %s", gap, p.Extent())
		}
	}
}

func TestHistoryOfAGroupSaysWhereItIsCut(t *testing.T) {
	for want, harm := range map[string]func(*story){
		"whole":             func(*story) {},
		"cut by compaction": func(s *story) { s.offsets.log = slices.Delete(s.offsets.log, 100, 400) },
		"cut at the check":  func(s *story) { s.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED" },
	} {
		s := newStory(t)
		s.play(stalling)
		harm(s)
		got := "whole"
		for _, l := range s.ask(plainCheck, func(src *survey.Source) { src.Groups = []string{"billing"} }).Sheet().AllEvents {
			switch {
			case l.Kind != groupevents.Cut:
			case l.At.UnixMilli() < s.at(lastSecond-100):
				got = "cut by compaction"
			default:
				got = "cut at the check"
			}
		}
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestHistoryOfOneGroup(t *testing.T) {
	s := newStory(t)
	s.play(stalling)
	for _, p := range append(s.topics[coordinatorlog.Offsets], s.txns) {
		if p != s.offsets {
			p.end = 10 // a Fetch would return nothing
		}
	}
	r := s.ask(func(src *survey.Source) { src.Groups = []string{"billing"} })
	if got := s.ended(r); got != "warning stalled 1000-1070" || r.History().Gaps != nil {
		t.Errorf("got %q with the gaps %q", got, r.History().Gaps)
	}
	if s.ask().History().Gaps == nil {
		t.Error("no gap for the other partitions")
	}
}

func TestPastTransactionsAreOnlyUnseenIfTheyCanExist(t *testing.T) {
	for _, hasTopic := range []bool{true, false} {
		s := newStory(t)
		s.play(stalling)
		if !hasTopic {
			delete(s.topics, coordinatorlog.Transactions)
		}
		unseen := s.ask(func(src *survey.Source) { src.Groups = []string{"billing"} }).History().Unseen
		if strings.Contains(strings.Join(unseen, "\n"), "past transactions") != hasTopic {
			t.Errorf("with the topic: %t, got %q", hasTopic, unseen)
		}
	}
}

func plainCheck(src *survey.Source) { src.Since = time.Time{} }

func TestHistoryWithoutPermission(t *testing.T) {
	const reason = "the permission Read on the topic __consumer_offsets"
	s := newStory(t)
	s.play(func(s *story) { s.serve(s.now < 3000) })
	orders := s.topics["orders"][0]
	orders.times, orders.end = slices.Delete(orders.times, 1008, 1200), lastSecond-192
	s.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED"
	r := s.ask()
	if all := r.Incidents().Rows(); s.ended(r) != "notice flow-ended 1007-1200" || !strings.Contains(inFull(r), reason) || r.Incidents().HasErrors() {
		t.Errorf("got %q in %v", s.ended(r), all)
	}
	if all := inFull(s.ask(plainCheck)); strings.Contains(all, reason) {
		t.Errorf("a plain check has %s", all)
	}
}

func TestPlainCheckRecalls(t *testing.T) {
	testsize.Computes(t)
	for _, c := range testsize.Sample([]struct {
		name, rule string
		step       func(*story)
		want       string
	}{
		{"periodic job", "no-members", func(s *story) { s.serve(s.now%600 < 20) }, "none"},
		{"dead service", "no-members", func(s *story) { s.serve(s.now < 3000) }, "ongoing"},
		{"overdue job", "no-members", func(s *story) { s.serve(s.now%200 < 20 && s.now < 2500) }, "ongoing"},
		{"stall", "stalled", func(s *story) { s.member("a", true); s.work(s.now <= 3000) }, "warning ongoing 3000"},
		{"delay for retries", "lag-remains", func(s *story) {
			s.member("a", true)
			if s.now > 100 && s.now%40 == 20 {
				s.commit(s.now - 100)
			}
		}, "notice"},
		{"slow loop", "slow-poll", looping("classic", 60, 3000, lastSecond), "error ongoing"},
		{"old loop", "slow-poll", looping("classic", 60, 1000, 1300), "none"},
		{"deployments", "rebalance-loop", func(s *story) { s.serve(s.now%250 > 5) }, "none"},
		{"reset", "records-skipped", resetting(3300, 3300), "warning"},
		{"old reset", "records-skipped", resetting(1000, 1000), "none"},
	}, 3) {
		s, got := newStory(t), "none"
		s.play(c.step)
		for _, f := range s.ask(plainCheck, func(src *survey.Source) { src.Groups = []string{"billing"} }).Incidents().Rows() {
			if f.Severity > finding.Notice && (c.want == "none" || c.want == "notice") {
				t.Errorf("%s: got %s %s", c.name, f.Text, f.Evidence)
			}
			if f.Rule == c.rule {
				got = fmt.Sprintf("%v %s %.0f", f.Severity, f.Triage().State, f.First.Sub(s.began).Seconds())
			}
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// recent returns the histories that a survey without Since reads in some rounds.
func (s *story) recent(rounds int, change func(*survey.Source)) []*traffic.History {
	source, r := s.source(), &histories{Report: report.New(codec, "4.4")}
	source.TimeLag, source.FetchLimit = true, 256<<20
	change(source)
	if err := s.runWith(source, rounds, nil, r); err != nil {
		s.t.Fatal(err)
	}
	return r.all
}

// histories is a Report that keeps the histories of its rounds.
type histories struct {
	*report.Report
	all []*traffic.History
}

func (h *histories) Round(r *traffic.Round, s *traffic.Summary) error {
	if r.History != nil {
		h.all = append(h.all, r.History)
	}
	return h.Report.Round(r, s)
}

// healthy has no record that waits, so that nothing is suspicious.
func healthy(s *story) {
	s.serve(true)
	if s.now == lastSecond-1 {
		s.commit(lastSecond)
	}
}

func TestWatchReadsHealthyGroupOnce(t *testing.T) {
	s := newStory(t)
	s.play(healthy)
	all := s.recent(45, func(src *survey.Source) { src.Watch = true })
	if len(all) != 1 || len(all[0].Groups) != 1 || len(all[0].Logs) != 1 {
		t.Fatalf("got %+v", all)
	}
	var ages []int64
	for _, p := range all[0].Logs[0].Probes {
		ages = append(ages, (all[0].To.UnixMilli()-p.Asked)/1000)
	}
	expect(t, fmt.Sprint(ages), "[… 2560 1280 640 320 160 80 40 20…]")
}

func TestPlainCheckFindsSlowDecline(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) {
		s.member("a", true)
		if s.now%5 == 0 {
			s.commit(s.now - max(s.now-1800, 0)/20)
		}
	})
	expect(t, summary(s.ask(plainCheck)), "warning lag-growing: …")
}

// TestSuspectsAreFirst has a healthy group, and one without members whose log is longer than the limit allows.
func TestSuspectsAreFirst(t *testing.T) {
	const name = "archive"
	s := newStory(t)
	log := s.topics[coordinatorlog.Offsets][partitioner.OfGroup(name, 3)]
	if log == s.offsets {
		t.Fatal("the groups have the same log")
	}
	s.groups[name] = &group{"classic", "Empty", "orders", []int64{lastSecond - 60}, nil}
	key := s.encode("OffsetCommitKey", 0, object{"group": name, "topic": "orders", "partition": 0})
	s.play(func(s *story) {
		healthy(s)
		s.appendTo(log, 0, key, s.encode("OffsetCommitValue", 3, object{"offset": min(s.now+1, lastSecond-60)}))
	})
	var size int64
	for _, b := range log.log {
		size += int64(len(b.bytes))
	}
	h := s.recent(2, func(src *survey.Source) { src.FetchLimit = 2 * (size + size/8) })[0]
	if len(h.Groups) != 2 || h.Groups[0].Complete != 0 || h.Groups[1].Complete == 0 {
		t.Errorf("got %s", lists.Map(h.Groups, func(g *traffic.GroupHistory) string { return fmt.Sprint(g.Name, " from ", g.Complete) }))
	}
}

func TestPlainCheckDatesEmptyGroups(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) { s.serve(s.now < 1000) })
	r := s.ask(plainCheck)
	want := regexp.MustCompile("Its last member left at [0-9 -]*" + time.UnixMilli(s.at(1000)).Format(time.TimeOnly))
	if all := inFull(r); !want.MatchString(all) || r.History() != nil {
		t.Errorf("got %s", all)
	}
}

func TestLeapsBetweenRounds(t *testing.T) {
	for offsets, want := range map[[2]int64]string{{50, 100}: "", {100, 40}: "commit-back", {500, 40}: "offset-reset commit-back"} {
		c := newCluster(t, "4.4")
		c.groups["billing"].offsets[0] = offsets[0]
		r, err := c.run(c.source(), 2, func(int) { c.change(func() { c.groups["billing"].offsets[0] = offsets[1] }) })
		var got []string
		for _, f := range r.Incidents().Rows() {
			if f.Severity > finding.Notice {
				got = append(got, f.Rule)
			}
		}
		if strings.Join(got, " ") != want || err != nil {
			t.Errorf("%v: got %q and %v, want %q", offsets, got, err, want)
		}
	}
}

// BenchmarkMillionCommits includes the time of the fake broker. Each commit has its own batch.
func BenchmarkMillionCommits(b *testing.B) {
	const partitions = 1_000_000/lastSecond + 1
	s := newStory(b)
	s.topics["orders"] = slices.Repeat(s.topics["orders"], partitions)
	var keys [][]byte
	for i := range partitions {
		keys = append(keys, s.commitKey(i))
	}
	value := s.encode("OffsetCommitValue", 3, object{})
	s.play(func(s *story) {
		binary.BigEndian.PutUint64(value[2:], uint64(s.now))
		for _, key := range keys {
			s.appendTo(s.offsets, 0, key, value)
		}
	})
	for b.Loop() {
		if p := s.ask().History(); p.Gaps != nil || len(p.Groups) != 1 {
			b.Fatalf("got %+v", p)
		}
	}
}

// inFull returns all that is known about the findings of a report.
func inFull(r *report.Report) string {
	return fmt.Sprint(lists.Map(r.Incidents().Rows(), func(f finding.Row) string { return fmt.Sprint(*f.Finding, f.Triage()) }))
}
