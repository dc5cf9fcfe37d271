package survey_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/portrait"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/profiles"
)

func TestTail(t *testing.T) {
	for name, test := range testsize.SampleMap(map[string]struct {
		rounds                     int
		watch, grows, idle, denied bool
		want                       string
	}{
		"large records": {rounds: 2, want: "80 records up to 999"},
		"usual rounds":  {rounds: 5, watch: true, grows: true},
		"next renewal":  {rounds: 43, watch: true, grows: true, want: "0 records up to 1999"},
		"renewal":       {rounds: 23, watch: true, grows: true, want: "80 records up to 1999"},
		"unused topic":  {rounds: 2, idle: true},
		"only Describe": {rounds: 2, denied: true},
	}, 2) {
		t.Run(name, func(t *testing.T) {
			c, p, s := withLog(t, 1000)
			s.Watch = test.watch
			c.change(func() {
				large(plain)(p)
				if test.idle {
					clear(c.groups)
				}
				if test.denied {
					c.denied["Fetch"] = "TOPIC_AUTHORIZATION_FAILED"
				}
			})
			r, err := c.run(s, test.rounds, func(round int) {
				if test.grows && round == 1 {
					c.change(func() { large(plain)(p) })
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			got := ""
			r.Inspect(func(c *model.Cluster) {
				if v := c.Topic("orders").Newest; v != nil {
					got = fmt.Sprint(v.V.Records(), " records up to ", v.V.Pace.Last.Sub(epoch).Seconds())
				}
			})
			unseen := strings.Join(r.Coverage().Unseen, "; ")
			if got != test.want || strings.Contains(unseen, "keys and values of 1 topic") != test.denied {
				t.Errorf("got %q, want %q; not judged: %s", got, test.want, unseen)
			}
		})
	}
}

func TestCorruptBacklog(t *testing.T) {
	c, p, s := withLog(t, 3)
	s.Watch = false
	c.change(func() {
		for range 3 {
			three(p)
			data := p.log[len(p.log)-1].bytes
			data[len(data)-2]++
		}
	})
	r, err := c.run(s, 2, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(summary(r), "\n")
	expect(t, first, "error records-corrupt: 3 records were corrupt in orders/0. …offsets 3 to 5…")
}

func TestFindingAndProfileHaveTheSameCount(t *testing.T) {
	s := newStory(t)
	orders := s.topics["orders"][0]
	for s.now = 2700; s.now < 3600; s.now++ {
		value := fmt.Appendf(nil, `{"id":%d}`, s.now)
		switch s.now % 30 {
		case 0:
			s.appendTo(orders, 0, nil, value)
		case 1:
			value = fmt.Appendf(nil, "\x00\x00\x00\x00\x07%d", s.now)
		}
		s.appendTo(orders, 0, nil, value)
	}
	textOf := func(r *report.Report) string { return summary(r) + factsOf(r) }
	expectPhrases(t, textOf(s.checkNow(ofTopic("orders"))),
		"30 records were stored twice", "30 of 929 records are copies", "900 of 930 sampled values are JSON", "29 more values in that format",
		"!there can be more")
}

func TestRepeatsHaveTheSameCount(t *testing.T) {
	s := newStory(t)
	write := func(until int) {
		for ; s.now < until; s.now++ {
			i := s.now
			if i >= 3000 { // each record is there twice
				i -= i % 2
			}
			s.appendTo(s.topics["orders"][0], 0, fmt.Appendf(nil, "k%d", i), fmt.Appendf(nil, "v%d", i))
		}
	}
	s.now = 2700
	write(3590)
	source := s.source()
	source.TimeLag, source.FetchLimit, source.Watch = true, 256<<20, false
	ofTopic("orders")(source)
	r, err := s.run(source, 2, func(int) { s.change(func() { write(3600) }) })
	if err != nil {
		t.Fatal(err)
	}
	expectPhrases(t, summary(r)+factsOf(r), `300 records of topic "orders" have the key and value`, "300 of 599 later records have the key and value")
}

func TestFutureRecordIsNamedWithItsTime(t *testing.T) {
	s := newStory(t)
	for i := range 100 {
		s.now = 3500 + i
		if i == 40 {
			s.now += 86400
		}
		s.appendTo(s.topics["orders"][0], 0, nil, fmt.Append(nil, i))
	}
	holds := lists.Where(s.checkNow(ofTopic("orders")).Sheet().Facts, func(f portrait.Fact) bool { return f.Kind == portrait.Holds })
	expectPhrases(t, fmt.Sprint(holds), "The record at 0@40", "has a timestamp in the future", time.UnixMilli(s.at(3540+86400)).Format(time.DateTime))
}

func ofTopic(name string) func(*survey.Source) {
	return func(src *survey.Source) { src.Topics, src.Profiles = []string{name}, &profiles.Options{} }
}
