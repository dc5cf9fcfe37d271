package survey_test

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/traffic"
)

// readings is a sink that notes the polls with a history of the group, after the first one.
type readings struct {
	polls int
	found []int
}

func (*readings) Needs() traffic.Need          { return traffic.Messages }
func (*readings) Add(*traffic.Event) error     { return nil }
func (*readings) Close(*traffic.Summary) error { return nil }

func (r *readings) Round(round *traffic.Round, _ *traffic.Summary) error {
	if h := round.History; r.polls > 0 && h != nil && len(h.Groups) > 0 {
		r.found = append(r.found, r.polls)
	}
	r.polls++
	return nil
}

// act plays the words of a script between two polls. The member joins at "+", and leaves at "-". A number with "c" is the commit of
// a consumer, and one with "t" has no leader epoch.
func (s *story) act(script []string) {
	for _, word := range script {
		// The records get the present time, and each a later one than the last.
		last := s.offsets.times[len(s.offsets.times)-1]
		for time.Now().UnixMilli() <= last {
			continue
		}
		s.began, s.now = time.Now().Truncate(time.Millisecond), 0
		offset, _ := strconv.Atoi(word[1:])
		switch word[0] {
		case 'c':
			s.commitWith(offset, 0)
		case 't':
			s.commitWith(offset, -1)
		default:
			s.attend(word == "+")
		}
	}
}

// attend lets a member join or leave that has the same id in the records and in the descriptions.
func (s *story) attend(is bool) {
	s.member("id-", is)
	s.starts = s.generation
}

func TestWatchReadsTheHistoryOnlyAfterMoves(t *testing.T) {
	type polls = [][]string
	for name, c := range testsize.SampleMap(map[string]struct {
		isAway bool // for the last minute before the watch
		epoch  int  // of its commits in that minute without members, or 1 if it has made none
		script polls
		want   []int
	}{
		"work":                     {false, 1, polls{{"c3596"}, {"c3597"}, {}}, nil},
		"skip and restart":         {false, 1, polls{{}, {"-", "t3599", "+"}, {}}, []int{2}},
		"skip without restart":     {false, 1, polls{{"-"}, {"t3597"}, {}, {"t3599"}, {}}, []int{2, 4}},
		"rewind that is read":      {false, 1, polls{{"-", "t100", "+", "c3595"}, {}}, []int{1}},
		"skip before a start":      {true, 1, polls{{}, {"t3599", "+", "c3600"}, {}}, []int{2}},
		"crash loop":               {false, 1, polls{{"-", "+"}, {"-"}, {"+"}, {"-", "+"}}, nil},
		"periodic job":             {true, 1, polls{{"+", "c3590", "-"}, {"+", "c3592"}, {"c3593", "-"}, {"+"}, {"c3594", "-"}}, nil},
		"consumer without members": {true, 0, polls{{"c3596"}, {"c3597"}, {"t3598", "c3599"}, {"c3600"}}, []int{3}},
		"the same without epochs":  {true, -1, polls{{"t3596"}, {"t3597"}, {"t100"}, {}}, []int{3}},
	}, 3) {
		for _, protocol := range []string{"classic", "consumer", "streams"} {
			t.Run(name+"/"+protocol, func(t *testing.T) {
				s := newStory(t)
				s.protocol = protocol
				s.play(func(s *story) {
					isThere := !c.isAway || s.now < lastSecond-100
					s.attend(isThere)
					if s.now%5 == 0 && s.now > 3000 && (isThere || c.epoch < 1) {
						s.commitWith(s.now, min(c.epoch, 0))
					}
				})
				source, sink := s.watchSource(), &readings{}
				step := func(round int) { s.change(func() { s.act(c.script[round-1]) }) }
				if err := s.runWith(source, len(c.script)+1, step, sink); err != nil {
					t.Fatal(err)
				}
				if !slices.Equal(sink.found, c.want) {
					t.Errorf("got a history in the polls %v, want %v", sink.found, c.want)
				}
			})
		}
	}
}

func (s *story) watchSource() *survey.Source {
	source := s.source()
	source.TimeLag, source.Watch, source.FetchLimit = true, true, 256<<20
	return source
}

func TestWatchFindsTheMoveOfAShareGroup(t *testing.T) {
	s := movedGroup(t, "share", 3400, 9999, nil)
	sink := &readings{}
	step := func(round int) {
		if round == 2 {
			s.change(func() {
				s.began, s.now = time.Now().Truncate(time.Millisecond), 0
				s.set(3500)
			})
		}
	}
	if err := s.runWith(s.watchSource(), 5, step, sink); err != nil {
		t.Fatal(err)
	}
	if want := []int{2}; !slices.Equal(sink.found, want) {
		t.Errorf("got a history in the polls %v, want %v", sink.found, want)
	}
}
