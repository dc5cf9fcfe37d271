package survey_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/coordinatorlog"
	"github.com/kscope/kscope/record"
)

// The states of records in the log of the share coordinator.
const released, accepted, forwarded, archived = 0, 2, 3, 4

// shareStory is a story in which billing is a share group. It writes the records that Kafka 4.4 writes.
type shareStory struct {
	*story
	log      *partition
	oldest   int // of the records that are not finished
	next     int // that was never delivered
	finished map[int]bool
}

func newShareStory(t *testing.T) *shareStory {
	s := &shareStory{story: newStory(t), log: replicated(1), finished: map[int]bool{}}
	s.log.end, s.topics[coordinatorlog.Shares] = 0, []*partition{s.log}
	s.protocol, s.groups["billing"].kind = "share", "share"
	s.settings = map[string]string{"share.delivery.count.limit": "6", "share.record.lock.duration.ms": "30000"}
	s.write("ShareSnapshot", object{"startOffset": -1})
	return s
}

func (s *shareStory) write(kind string, value object) {
	s.appendTo(s.log, 0, s.encode(kind+"Key", 0, object{"groupId": "billing"}), s.encode(kind+"Value", 0, value))
}

// end stores the end of a delivery with the start offset from before it.
func (s *shareStory) end(offset, state, deliveries int) {
	if state != released {
		s.finished[offset] = true
	}
	count := len(s.finished)
	if state == forwarded {
		count--
	}
	batch := object{"firstOffset": offset, "lastOffset": offset, "deliveryState": state, "deliveryCount": deliveries}
	s.write("ShareUpdate", object{"startOffset": s.oldest, "deliveryCompleteCount": count, "stateBatches": []any{batch}})
	if state == forwarded {
		s.end(offset, archived, deliveries)
		return
	}
	s.groups["billing"].offsets = []int64{int64(s.oldest)}
	for ; s.finished[s.oldest]; s.oldest++ {
		delete(s.finished, s.oldest)
	}
}

// work ends the first delivery of all new records, except one that a consumer holds.
func (s *shareStory) work(state, deliveries, held int) {
	for ; s.next < s.now; s.next++ {
		if s.next != held {
			s.end(s.next, state, deliveries)
		}
	}
}

// set stores a start offset as a tool sets it.
func (s *shareStory) set(offset int) {
	s.write("ShareSnapshot", object{"snapshotEpoch": 1, "startOffset": offset, "deliveryCompleteCount": 0})
	s.oldest, s.next = offset, offset
	s.groups["billing"].offsets = []int64{int64(offset)}
}

// play has a record in each second, and a member unless the group is away.
func (s *shareStory) play(awayFrom, awayTo int, step func(*shareStory)) {
	s.story.play(func(*story) {
		s.member("a", !s.in(awayFrom, awayTo))
		step(s)
	})
	s.lags = map[string]int64{"billing": int64(lastSecond - s.oldest - len(s.finished))}
}

// prune deletes the records of the coordinator before a second.
func (s *shareStory) prune(second int) {
	for s.log.times[s.log.start] < s.at(second) {
		s.log.start++
	}
}

func (s *shareStory) check(changes ...func(*survey.Source)) *report.Report {
	source := s.source()
	source.TimeLag, source.FetchLimit, source.Groups = true, 256<<20, []string{"billing"}
	for _, change := range changes {
		change(source)
	}
	r, err := s.run(source, 2, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	return r
}

// findingsOf lists the findings about the group, and returns all their sentences.
func findingsOf(r *report.Report) (list, text string) {
	var all []string
	for _, f := range r.Incidents().Rows() {
		if f.Subject.Group == "billing" {
			all = append(all, strings.TrimSuffix(fmt.Sprintf("%v %s of %s", f.Severity, f.Rule, f.EffectOf()), " of "))
			text += fmt.Sprintln(f.Text, f.Evidence.Texts(), f.Remedy, f.Of.Course.EndedBy.Kind)
		}
	}
	return strings.Join(all, ", "), text
}

func accepting(s *shareStory) { s.work(accepted, 1, -1) }

// losing gives up the records of the last 100 s but 10.
func losing(state, deliveries int) func(*shareStory) {
	return func(s *shareStory) {
		if s.in(lastSecond-111, lastSecond-10) {
			s.work(state, deliveries, -1)
		}
		accepting(s)
	}
}

// failing fails on one record at an interval, up to the delivery limit, and accepts the others.
func failing(offset, interval int) func(*shareStory) {
	return func(s *shareStory) {
		s.work(accepted, 1, offset)
		since := s.now - offset
		switch deliveries := since / interval; {
		case since <= 0 || since%interval != 0:
		case deliveries < 6:
			s.end(offset, released, deliveries)
		case deliveries == 6:
			s.end(offset, archived, deliveries)
		}
	}
}

func until(second int) func(*shareStory) {
	return func(s *shareStory) {
		if s.now <= second {
			accepting(s)
		}
	}
}

func TestShareGroups(t *testing.T) {
	for _, c := range testsize.Sample([]struct {
		name       string
		away       [2]int
		step       func(*shareStory)
		want, text string
	}{
		{name: "healthy", step: accepting},
		{name: "long job", step: func(s *shareStory) { s.work(accepted, 1, 3300) }},
		{"drops", [2]int{}, losing(archived, 6), "error records-dropped", "at least 100 records at its delivery limit of 6"},
		{"dead letters", [2]int{}, losing(forwarded, 6), "warning records-dropped", "at least 100 records"},
		{"rejections", [2]int{}, losing(archived, 1), "warning records-dropped", "rejected at least 100 records"},
		{"a burst among occasional rejections", [2]int{}, func(s *shareStory) {
			if s.now%100 == 70 || s.in(3300, 3351) {
				s.work(archived, 1, -1)
			}
			accepting(s)
		}, "warning records-dropped", "rejected at least 50 records"},
		{"hangs", [2]int{}, until(3400), "warning stalled", "offset 3400"},
		{"no members", [2]int{3400, 9999}, until(3400), "warning no-members", "a lag of 200 records"},
		{"pill", [2]int{}, failing(3550, 20), "warning stalled", "delivered twice"},
		{"pill before its end", [2]int{}, failing(3510, 20), "warning share-redelivery, warning stalled of share-redelivery", "offset 3510, 4 times"},
		{"pill that was dropped", [2]int{}, failing(3300, 20), "error stalled, error records-dropped of stalled", "record-given-up"},
		{"a rejection after a stop", [2]int{}, func(s *shareStory) {
			if s.now == 3403 {
				s.work(archived, 1, -1)
			} else if !s.in(3300, 3400) {
				accepting(s)
			}
		}, "warning stalled, notice records-dropped", "commits-resumed"},
		{"locks", [2]int{}, failing(3520, 31), "warning share-lock-expired, warning stalled of share-lock-expired", "31 s after the one before"},
		{"skipped by a tool", [2]int{3400, 9999}, func(s *shareStory) {
			if s.now == 3590 {
				s.set(3590)
			}
			until(3400)(s)
		}, "warning records-skipped, warning no-members", "190"},
	}, 3) {
		t.Run(c.name, func(t *testing.T) {
			s := newShareStory(t)
			s.play(c.away[0], c.away[1], c.step)
			got, text := findingsOf(s.check())
			if got != c.want || !strings.Contains(text, c.text) {
				t.Errorf("got %q, want %q with %q in\n%s", got, c.want, c.text, text)
			}
		})
	}
}

func TestStatusHasDroppedRecords(t *testing.T) {
	rejectsOne := func(s *shareStory) {
		if s.now == 3500 {
			s.work(archived, 1, -1)
		}
		accepting(s)
	}
	for name, c := range map[string]struct {
		step      func(*shareStory)
		hasCaveat bool
	}{"delivery limit": {losing(archived, 6), true}, "many rejections": {losing(archived, 1), true}, "one rejection": {rejectsOne, false}} {
		s := newShareStory(t)
		s.play(0, 0, c.step)
		status := s.check().Groups()[0].Status
		if status.HasCaveat != c.hasCaveat || strings.HasPrefix(status.String(), "keeps up (but dropped records, last at ") != c.hasCaveat {
			t.Errorf("%s: got %s", name, status)
		}
	}
}

func TestShareGroupAfterPruning(t *testing.T) {
	s := newShareStory(t)
	s.play(2000, 9999, func(s *shareStory) {
		until(2000)(s)
		if s.now == 3595 { // the snapshot of an idle partition has its last batch
			batch := object{"firstOffset": 1999, "lastOffset": 1999, "deliveryState": archived, "deliveryCount": 6}
			s.write("ShareSnapshot", object{"snapshotEpoch": 9, "startOffset": 1999, "deliveryCompleteCount": 1, "stateBatches": []any{batch}})
		}
	})
	s.prune(3595)
	r := s.check(func(source *survey.Source) { source.Since = s.began })
	got, _ := findingsOf(r)
	expect(t, got, "warning no-members")
	expect(t, strings.Join(r.History().Gaps, "\n"), `the history lacks the earlier progress of share group "billing", because Kafka keeps…`)
}

// The start offset of an idle group is that of a record which it has finished long ago.
func TestFinishedRecordDoesNotWait(t *testing.T) {
	for _, limit := range []int64{256 << 20, 0} {
		s := newShareStory(t)
		s.member("a", true)
		for s.now = range 100 {
			s.appendTo(s.topics["orders"][0], 0, nil, []byte("x"))
			s.end(s.now, accepted, 1)
		}
		s.lags = map[string]int64{"billing": 0}
		r := s.check(func(source *survey.Source) { source.FetchLimit = limit })
		got, _ := findingsOf(r)
		p := r.Groups()[0].Partitions[0]
		expect(t, fmt.Sprint(got, p.Committed, p.End, p.Records, p.Wait.Duration), "99 100 0 0s")
	}
}

func TestHiddenStateIsAGap(t *testing.T) {
	s := newShareStory(t)
	s.play(0, 0, losing(archived, 6))
	delete(s.topics, coordinatorlog.Shares)
	v := s.check().Verdict()
	if !strings.Contains(fmt.Sprint(v.Limits), "the records that share groups drop") || strings.Contains(v.Text, "No problems found") {
		t.Errorf("the verdict is %q, with the limits %q", v.Text, v.Limits)
	}
}

func TestUnreadStateIsAGap(t *testing.T) {
	s := newShareStory(t)
	s.play(3400, 9999, until(3400))
	s.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED"
	r := s.check()
	if limits := fmt.Sprint(r.Verdict().Limits); !strings.Contains(limits, "the records that share groups drop") {
		t.Errorf("the limits are %s", limits)
	}
	if w := r.Groups()[0].Partitions[0].Wait; !w.AtLeast || w.Seconds() < 199 || w.Seconds() > 260 {
		t.Errorf("the time lag is %+v, want at least 200 s", w)
	}
}

// A start offset directly after the record would make the group repeat all that it has accepted since.
func TestSkipPassesFinishedRecords(t *testing.T) {
	s := newShareStory(t)
	s.playPill(3550, func(*story) {
		s.member("a", true)
		failing(3550, 20)(s)
	})
	s.lags = map[string]int64{"billing": 2}
	var commands []string
	for _, f := range s.check().Incidents().Rows() {
		commands = append(commands, fmt.Sprint(f.Move))
	}
	expect(t, strings.Join(commands, " "), fmt.Sprintf("…billing orders/0@%d…", s.next))
}

// librdkafka lets the lock of each marker expire, up to the delivery limit.
func TestUnacknowledgedMarkersAreNoFailures(t *testing.T) {
	for stop, want := range testsize.SampleMap(map[int]string{lastSecond: "", 3400: "warning stalled"}, 2) {
		s := newShareStory(t)
		s.member("a", true)
		for s.now = range lastSecond {
			if s.now%2 == 0 {
				s.appendTo(s.topics["orders"][0], record.TransactionalFlag, nil, []byte("x"))
			} else {
				s.appendTo(s.topics["orders"][0], record.TransactionalFlag|record.ControlFlag, []byte{0, 0, 0, 1}, make([]byte, 6))
			}
			switch {
			case s.now >= stop:
			case s.now%2 == 0:
				s.end(s.now, accepted, 1)
			default:
				s.expire()
			}
		}
		s.lags = map[string]int64{"billing": int64(lastSecond - s.oldest - len(s.finished))}
		r := s.check()
		got, text := findingsOf(r)
		if got != want || !strings.Contains(fmt.Sprint(r.Verdict().Limits), "the records that share groups drop") {
			t.Errorf("with a stop at %d: got %q and %q, want %q and a gap\n%s", stop, got, r.Verdict().Limits, want, text)
		}
	}
}

// Until the first lock expires, a marker that is not acknowledged looks like a long job.
func TestOvertakenMarkerDoesNotWait(t *testing.T) {
	s := newShareStory(t)
	s.member("a", true)
	for s.now = lastSecond - 24; s.now < lastSecond; s.now += 2 {
		offset := int(s.topics["orders"][0].end)
		s.appendTo(s.topics["orders"][0], record.TransactionalFlag, nil, []byte("x"))
		s.appendTo(s.topics["orders"][0], record.TransactionalFlag|record.ControlFlag, []byte{0, 0, 0, 1}, make([]byte, 6))
		s.end(offset, accepted, 1)
	}
	s.lags = map[string]int64{"billing": 12}
	r := s.check(func(source *survey.Source) { source.Groups = nil })
	got, text := findingsOf(r)
	if wait := r.Groups()[0].Partitions[0].Wait; got != "" || wait.Seconds() > 10 {
		t.Errorf("got %q with a time lag of %+v\n%s", got, wait, text)
	}
}

// expire ends the deliveries of the offsets that have arrived a multiple of the lock duration ago.
func (s *shareStory) expire() {
	for deliveries := 1; deliveries <= 6 && s.now > 30*deliveries; deliveries++ {
		s.end(s.now-30*deliveries, map[bool]int{true: archived, false: released}[deliveries == 6], deliveries)
	}
}

func TestShareGroupsDoNotCommit(t *testing.T) {
	for want, story := range map[string]func(*shareStory){
		"its acknowledgements resumed": func(s *shareStory) {
			s.play(0, 0, func(s *shareStory) {
				if !s.in(3400, 3500) {
					accepting(s)
				}
			})
		},
		"without an acknowledgement": func(s *shareStory) { s.play(3400, 9999, until(3400)) },
		"has not finished its oldest record": func(s *shareStory) {
			s.play(0, 0, func(s *shareStory) {
				if s.now == 3565 { // it begins at the end of the log, so that its rhythm is unknown
					s.set(3565)
				}
			})
		},
	} {
		s := newShareStory(t)
		story(s)
		var text string
		for _, f := range s.check().Incidents().Rows() {
			text += fmt.Sprintln(f.Text, f.Headline.Now, f.Evidence.Texts(), f.Remedy, f.Of.Course.EndText())
		}
		if !strings.Contains(text, want) || strings.Contains(text, "commit") {
			t.Errorf("want %q and no commit in\n%s", want, text)
		}
	}
}
