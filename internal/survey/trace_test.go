package survey_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/farlink"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/consumedby"
	"github.com/kscope/kscope/internal/protocol/batch"
	groups "github.com/kscope/kscope/internal/protocol/group"
	"github.com/kscope/kscope/internal/records/topic"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/coordinatorlog"
	"github.com/kscope/kscope/record"
)

// recordAt returns the record of a second.
func (s *story) recordAt(second int) consumedby.Record {
	return consumedby.Record{Place: groups.Place{Topic: "orders"}, Offset: int64(second), Timestamp: s.at(second)}
}

// trace returns the outcomes and the sentences in the trail of a record, with seconds of the story in place of times.
func (s *story) trace(x consumedby.Record, changes ...func(*survey.Source)) string {
	source := s.source()
	source.FetchLimit = 32 << 20
	for _, change := range changes {
		change(source)
	}
	e, err := source.Trace(s.t.Context(), func() []consumedby.Record { return []consumedby.Record{x} })
	if err != nil {
		s.t.Fatal(err)
	}
	t := e.Trail(x, "")
	lines := lists.Map(t.Verdicts, func(v consumedby.Verdict) string { return fmt.Sprintf("%s: %s", v.Outcome, v.Text(time.Time{})) })
	return regexp.MustCompile(`\d+-\d+-\d+ \d+:\d+:\d+`).ReplaceAllStringFunc(strings.Join(append(lines, t.Notes...), "\n"), func(text string) string {
		at, _ := time.Parse(time.DateTime, text)
		return fmt.Sprint(at.Unix()-s.began.Unix(), " s")
	})
}

func TestTrailsOfCommits(t *testing.T) {
	for _, c := range testsize.Sample([]struct {
		name   string
		step   func(*story)
		second int
		want   string
	}{
		{"passed", func(s *story) { s.serve(true) }, 1001, "committed: committed past it at 1005 s"},
		{"stuck before it", func(s *story) { s.serve(s.now <= 1000) }, 1020, "waiting: has not reached it; 20 records are before it"},
		{"stuck at it", func(s *story) { s.serve(s.now <= 1000) }, 1000, "waiting: has not committed it; it is the first record that waits"},
		{"moved", resetting(1000, 1000), 995, "skipped: skipped it: its offset was moved from 990 to 1000 at 1000 s"},
		{"after a move", resetting(1000, 1000), 1000, "committed: committed past it at 1010 s"},
		{"moved back", resetting(1000, 100), 500,
			"again: committed past it at 505 s; its offset was moved back from 990 to 100 at 1000 s; committed past it again at 1010 s"},
		{"jump with members", func(s *story) { s.member("a", true); s.work(!s.in(900, 1000)) }, 950, "committed: committed past it at 1000 s"},
		{"late start", func(s *story) { s.serve(s.now >= 3000) }, 50,
			"began: began after it, with its first commit at offset 3000 at 3000 s; whether it read this record first is not stored"},
		{"deleted offset", resetting(1000, -1), 1005, "committed: committed past it at 1010 s"},
	}, 3) {
		for _, protocol := range []string{"classic", "consumer", "streams"} {
			if c.name == "deleted offset" && protocol != "classic" {
				continue // the story has no assignments in the newer protocols
			}
			t.Run(c.name+" "+protocol, func(t *testing.T) {
				s := newStory(t)
				s.protocol = protocol
				s.play(c.step)
				s.member("a", false) // its description would have another id
				if got := s.trace(s.recordAt(c.second)); got != c.want {
					t.Errorf("got  %s\nwant %s", got, c.want)
				}
			})
		}
	}
}

// TestTrailWithoutOwnMembers has a group that assigns its partitions itself, and commits only twice.
func TestTrailWithoutOwnMembers(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) { s.work(s.now == 100 || s.now == 200) })
	expect(t, s.trace(s.recordAt(150)), "committed: committed past it at 200 s, from offset 100 to 200 without members")
}

func TestTrailWithHiddenCommits(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) { s.serve(s.now <= 3000) })
	small := func(src *survey.Source) { src.FetchLimit = 20 << 10 }
	expect(t, s.trace(s.recordAt(50), small), "unknown: is past it since …not known, because the older records of __consumer_offsets exceed --max-fetch")
	expect(t, s.trace(s.recordAt(2990), small), "committed: committed past it at 2995 s")

	s.change(func() {
		s.offsets.log = slices.DeleteFunc(s.offsets.log, func(b stored) bool { return b.first > 0 && s.offsets.times[b.first] < s.at(2000) })
	})
	expect(t, s.trace(s.recordAt(50)),
		"unknown: is past it since 2000 s or earlier; how it got there is not known, because compaction has removed older records of __consumer_offsets")
	expect(t, s.trace(s.recordAt(2001)), "committed: committed past it at 2005 s")
	expect(t, s.trace(s.recordAt(3010)), "waiting: has not reached it; 10 records are before it")

	const denial = "not known, because the user lacks the permission Read on the topic __consumer_offsets"
	s.change(func() { s.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED" })
	expect(t, s.trace(s.recordAt(50)), "unknown: is past it, at offset 3000; how it got there is "+denial)
	expect(t, s.trace(s.recordAt(3010)), "waiting: has not reached it; up to 10 records are before it; its earlier steps are "+denial)
	s.change(func() { s.denied["OffsetFetch"] = "GROUP_AUTHORIZATION_FAILED" })
	expect(t, s.trace(s.recordAt(50)), "the offsets of billing are not known, because the user lacks the permission Describe on the group")
}

// TestTrailWithWrongTimestamp has a record from the future, and more commits than are read before a time.
func TestTrailWithWrongTimestamp(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) { s.member("a", true); s.commit(s.now) })
	x := s.recordAt(50)
	x.Timestamp = s.at(2 * lastSecond)
	expect(t, s.trace(x), "committed: committed past it at 51 s")
}

func TestTrailCountsRecords(t *testing.T) {
	s := newStory(t)
	s.play(func(s *story) { s.serve(s.now <= 1000) })
	p := s.topics["orders"][0]
	p.log = slices.DeleteFunc(p.log, func(b stored) bool { return b.first%2 == 1 })
	p.log[501].bytes[record.AttributesAt+1] |= record.ControlFlag
	expect(t, s.trace(s.recordAt(1020)), "waiting: has not reached it; 9 records are before it")
}

func TestTrailsOfShareGroups(t *testing.T) {
	s := newShareStory(t)
	s.oldest, s.next = 100, 100
	s.play(1000, 1100, func(s *shareStory) {
		switch {
		case s.now == 500:
			s.end(499, archived, 1)
			s.next = 500
		case s.now == 1050:
			s.set(1040)
		case s.now == 2000:
			s.set(1990)
		case s.now == 3005 || s.now == 3010:
			s.end(3000, released, (s.now-3000)/5)
		case !s.in(1000, 1100) && s.now < 3050:
			s.work(accepted, 1, 3000)
		}
	})
	for second, want := range testsize.SampleMap(map[int]string{
		50:   "began: began after it, at offset 100",
		200:  "accepted: accepted it at 201 s",
		499:  "dropped: dropped it at 500 s, after 1 delivery: it was rejected",
		1020: "skipped: skipped it: its offset was moved from 1000 to 1040 at 1050 s",
		1995: "again: accepted it at 1996 s; its offset was moved back from 1999 to 1990 at 2000 s; accepted it again at 2001 s",
		3000: "waiting: failed at it in 2 deliveries, last at 3010 s; has not finished it; it is the first record that waits",
		3020: "accepted: accepted it at 3021 s",
		3060: "waiting: has not finished it; …12 records are before it",
	}, 3) {
		expect(t, s.trace(s.recordAt(second)), want)
	}
	s.change(func() { s.prune(1500) })
	expect(t, s.trace(s.recordAt(200)), "unknown: is past it; how it got there is not known, because Kafka keeps …")
	s.change(func() { delete(s.topics, coordinatorlog.Shares) })
	expect(t, s.trace(s.recordAt(3020)), "unknown: has its start offset at 3000; whether it has finished this record is not known, because …")
}

// offsetList is a batch.Sink that takes each batch of a story for a record.
type offsetList struct {
	batch.Sink
	story   *story
	records []consumedby.Record
}

func (l *offsetList) Add(all []batch.Batch) error {
	for _, b := range all {
		l.records = append(l.records, l.story.recordAt(int(b.LastOffset)))
	}
	return nil
}

// TestDistanceOfTrails reads records and then their trails. That is the worst case, because the command does both at once.
func TestDistanceOfTrails(t *testing.T) {
	const mostTrips = 20
	for _, n := range testsize.Sample([]int64{1000, 1}, 2) {
		s := newVillage(t, 100, 0)
		link := farlink.Start(t, farlink.Options{RoundTrip: 50 * time.Millisecond}, s.addrs[1].String(), s.addrs[2].String())
		source := s.source()
		source.Addrs, source.FetchLimit = []string{link.Addr(0)}, 32<<20
		cluster := &topic.Cluster{Codec: codec.Newest(), Addrs: source.Addrs, Config: source.Config, MayConnect: source.MayConnect, Patience: time.Minute}
		defer cluster.Close()
		q, found := topic.Query{Topic: "order?", Count: topic.All, Window: batch.Everything()}, &offsetList{story: s}
		q.Window.Offsets = batch.Range{From: 2000, To: 2000 + n}
		if _, err := cluster.Read(t.Context(), q, found); err != nil {
			t.Fatal(err)
		}
		e, err := source.Trace(t.Context(), func() []consumedby.Record { return found.records })
		if err != nil {
			t.Fatal(err)
		}
		got := lists.Map(e.Trail(found.records[0], "").Verdicts, func(v consumedby.Verdict) string { return fmt.Sprint(v.Group, " ", v.Outcome) })
		expect(t, strings.Join(got, ", "), "analytics committed, job committed, mailer committed, shipping committed")
		if counts := link.Counts(); counts.RoundTrips > mostTrips || len(found.records) != int(n) {
			t.Errorf("%d records: %v", len(found.records), counts)
		}
		t.Log(link.Counts())
	}
}
