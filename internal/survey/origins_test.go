package survey_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
)

// movedGroup plays a group of a kind that is away between two seconds. A tool sets its offset at the seconds in a map.
func movedGroup(t *testing.T, kind string, from, to int, sets map[int]int) *shareStory {
	s := newShareStory(t)
	if kind != "share" {
		s = &shareStory{story: newStory(t)}
		s.protocol = kind
	}
	s.play(from, to, func(*shareStory) {
		offset, isMove := sets[s.now]
		switch {
		case isMove && kind == "share":
			s.set(offset)
		case isMove:
			s.commit(offset)
		case s.in(from, to):
		case kind == "share":
			accepting(s)
		default:
			s.story.work(true)
		}
	})
	return s
}

// rulesAboutBilling returns the sorted rules that have a finding about the group.
func rulesAboutBilling(r *report.Report) string {
	var all []string
	for _, f := range r.Incidents().Rows() {
		if f.Subject.Group == "billing" {
			all = append(all, f.Rule)
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestSetOffsetIsNoProgress(t *testing.T) {
	const never = 9999
	const skips = "no-members records-skipped"
	for i, c := range []struct {
		name       string
		returns    int
		sets       map[int]int
		want, text string
	}{
		{"forward", never, map[int]int{3500: 3402}, skips, "skipped 2 offsets"},
		{"forward just now", never, map[int]int{3595: 3402}, skips, "skipped 2 offsets"},
		{"forward twice", never, map[int]int{3480: 3402, 3560: 3404}, skips, "from 3400 to 3404"},
		{"undone", never, map[int]int{3480: 3402, 3560: 3400}, "no-members", "a lag of 200"},
		{"undone before the return", 3550, map[int]int{3480: 3402, 3500: 3400}, "no-members", "consumer-joined"},
		{"back, and undone", never, map[int]int{3480: 3395, 3560: 3400}, "no-members", "a lag of 200"},
		{"back, and further forward", never, map[int]int{3480: 3395, 3560: 3403}, skips, "skipped 3 offsets"},
		{"back", never, map[int]int{3595: 3395}, "commit-back no-members", "a lag of 205"},
	} {
		for k, kind := range []string{"classic", "consumer", "share"} {
			if c.returns != never && kind != "classic" {
				continue // the story describes a member with another id than its records have
			}
			if c.returns == never && !testsize.Takes(i+k, 7) { // the quick size has about one case for each kind
				continue
			}
			t.Run(c.name+"/"+kind, func(t *testing.T) {
				s := movedGroup(t, kind, 3400, c.returns, c.sets)
				for _, isPast := range []bool{false, true} {
					r := s.check(func(source *survey.Source) {
						if isPast {
							source.Since = s.began
						}
					})
					_, text := findingsOf(r)
					got := rulesAboutBilling(r)
					if got != c.want || !strings.Contains(text, c.text) {
						t.Errorf("with --since %v: got %q, want %q with %q in\n%s", isPast, got, c.want, c.text, text)
					}
				}
			})
		}
	}
}

func TestFinishedRecordsAreNotSkipped(t *testing.T) {
	texts := map[int]string{3481: "skipped 1 offset ", 3490: "skipped up to 2 offsets", 3500: "skipped 2 offsets", 3510: "skipped 12 offsets"}
	for offset, want := range testsize.SampleMap(texts, 3) {
		s := newShareStory(t)
		s.play(3500, 9999, func(s *shareStory) {
			switch {
			case s.now <= 3500:
				s.work(accepted, 1, map[bool]int{true: 3480, false: 3485}[s.now < 3483])
			case s.now == 3550:
				s.set(offset)
				clear(s.finished)
			}
		})
		var all []string
		for _, f := range s.check().Incidents().Rows() {
			all = append(all, fmt.Sprint(f.Text))
		}
		expect(t, strings.Join(all, " "), "…"+want+"…")
	}
}

// The state of a share group is complete from a later time than its members are.
func TestDepartureBeforePrunedState(t *testing.T) {
	s := newShareStory(t)
	s.story.play(func(*story) {
		isThere := !s.in(3000, 3400) && s.now < lastSecond-2
		s.member("a", isThere)
		switch {
		case isThere:
			accepting(s)
		case s.now == 3300:
			s.write("ShareSnapshot", object{"snapshotEpoch": 9, "startOffset": 3000, "deliveryCompleteCount": 0, "stateBatches": []any{}})
		}
	})
	s.prune(3300)
	_, text := findingsOf(s.check(func(source *survey.Source) { source.Since = s.began }))
	want := regexp.MustCompile("Its last member left at [0-9 -]*" + time.UnixMilli(s.at(3001)).Format(time.TimeOnly))
	if !want.MatchString(text) {
		t.Errorf("no %s in %s", want, text)
	}
}
