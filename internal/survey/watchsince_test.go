package survey_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
)

// pastOf returns the incidents that a page lists as over.
func pastOf(r *report.Report) string {
	all := lists.Map(lists.Where(r.WithEnded(), (*finding.Incident).IsOver), func(in *finding.Incident) string {
		return fmt.Sprint(in.Severity(), " ", in.Summary(), " | ", in.Course.Onset.Unix(), " ", in.Course.EndedBy.Kind)
	})
	return strings.Join(slices.Sorted(slices.Values(all)), "\n")
}

func TestWatchHasThePastOfACheck(t *testing.T) {
	testsize.Computes(t)
	for name, play := range testsize.SampleMap(map[string]func(*story){
		"pill and outage": func(s *story) {
			s.topics["orders"][0].elect(2000)
			s.playPill(1000, func(s *story) {
				s.member("a", !s.in(1200, 1230))
				if !s.in(1000, 1230) && !s.in(2000, 2200) && s.now%5 == 0 {
					s.commitWith(s.now, s.now/2001)
				}
				if s.now == 1215 {
					s.commit(1001)
				}
			})
		},
		"crashes":     func(s *story) { s.play(looping("classic", 20, 1000, 1300)) },
		"transaction": func(s *story) { s.play(func(s *story) { s.serve(true); aborting(900, 2, 3, 5)(s) }) },
		"recent stop": func(s *story) { s.play(func(s *story) { s.member("a", true); s.work(!s.in(3400, 3560)) }) },
	}, 2) {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			play(s)
			watch := report.New(codec, "4.4")
			watch.Window = 20 * time.Second
			got, want := pastOf(s.askFor(watch, func(src *survey.Source) { src.Watch = true })), pastOf(s.ask())
			if got != want || want == "" {
				t.Errorf("the watch has\n%s\nand the check\n%s", got, want)
			}
		})
	}
}
