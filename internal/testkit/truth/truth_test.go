package truth_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/testkit/truth"
)

func at(second int) time.Time { return time.Unix(1767225600+int64(second), 0).UTC() }

// journal has a record and a commit in each second up to 1000, apart from three stops:
//
//	100 to 200   the member hangs; a new one joins at 195
//	300 to 400   the member leaves; a tool moves the offset from 300 to 390 at 390, and a new member joins at 398
//	from 900     the member hangs
func journal() *truth.Journal {
	orders := truth.Place{Topic: "orders"}
	stay := func(from, to int) truth.Stay {
		return truth.Stay{Group: "billing", Joined: truth.At(at(from)), Left: truth.At(at(to))}
	}
	j := &truth.Journal{
		Intervals: map[string]time.Duration{"billing": time.Second},
		Stays:     []truth.Stay{stay(0, 190), stay(150, 160), stay(195, 300), stay(398, 2000)},
		Commits:   []truth.Commit{{Place: orders, Group: "billing", At: at(390), Offset: 390, IsMove: true}},
		Outages: []truth.Outage{
			{Node: []string{"2"}, Left: truth.At(at(500)), Returned: truth.At(at(520))},
			{Node: []string{"2"}, Left: truth.At(at(600)), Returned: truth.At(at(700))},
		},
	}
	for second := range 1000 {
		j.Writes = append(j.Writes, truth.Write{Place: orders, At: at(second), Offset: int64(second), Records: 1})
		if stands := 100 < second && second < 200 || 300 < second && second < 400 || second > 900; !stands {
			j.Commits = append(j.Commits, truth.Commit{Place: orders, Group: "billing", At: at(second), Offset: int64(second)})
		}
	}
	return j
}

// output has only true statements about the journal. @N is the time of a second.
const output = `{"rule":"stalled","subject":{"group":"billing","topic":"orders","partition":0},"offset":100,"state":"over",` +
	`"course":{"onset":@100,"end":@200,"peakLag":100,"longestWaitSeconds":100,"endedBy":"consumer-joined","endedAt":@195}}
{"rule":"no-members","subject":{"group":"billing"},"state":"over",` +
	`"course":{"onset":@300,"end":@390,"endedBy":"offset-moved","endedAt":@390,"skipped":90},"history":[` +
	`{"time":@300,"kind":"left","members":0},{"time":@390,"kind":"moved","topic":"orders","fromOffset":300,"offset":390},` +
	`{"time":@408,"timeIsApproximate":true,"kind":"joined","members":1},{"time":@400,"kind":"resumed","topic":"orders","offset":400}]}
{"rule":"records-skipped","cause":"offsets-set","subject":{"group":"billing"},"first":@390,"last":@390,"records":90,` +
	`"offsets":[{"first":300,"last":389}],"course":{"onset":@390}}
{"rule":"stalled","subject":{"group":"billing"},"state":"ongoing","course":{"onset":@950,"onsetIsUpperBound":true}}
{"rule":"node-down","subject":{"node":"2"},"course":{"onset":@600,"end":@705,"endIsApproximate":true,"endedBy":"broker-returned","endedAt":@705}}
{"group":"billing","partitions":[{"topic":"orders","committed":900,"end":1000}],"flows":[{"topic":"orders","waitSeconds":99}]}
{"topic":"orders","offset":150,"trail":[{"group":"billing","step":"committed","steps":[{"step":"committed","time":@200,"to":200}]}]}
{"topic":"orders","offset":350,"trail":[{"group":"billing","step":"skipped","steps":[{"step":"skipped","time":@390}]}]}
{"topic":"orders","offset":950,"trail":[{"group":"billing","step":"waiting","before":{"least":50,"most":50}}]}
`

func grade(t *testing.T, output string) truth.Statements {
	t.Helper()
	output = regexp.MustCompile(`@\d+`).ReplaceAllStringFunc(output, func(mark string) string {
		second, _ := strconv.Atoi(mark[1:])
		return strconv.Quote(at(second).Format(time.RFC3339))
	})
	all, err := truth.NewGrader(journal()).Grade([]byte(output), truth.Look{Seen: truth.At(at(999)), Poll: 15 * time.Second})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestTrueStatements(t *testing.T) {
	all := grade(t, output)
	if got, want := all.Summary(), "0 false among 28 statements; 0 more are not covered"; got != want {
		t.Errorf("got %q, want %q: %v", got, want, all.With(truth.False))
	}
}

func TestFalseStatements(t *testing.T) {
	for _, c := range []struct {
		name, old, new string
		kind           truth.Kind
	}{
		{"late beginning", `"onset":@100`, `"onset":@105`, truth.Beginning},
		{"early beginning", `"onset":@100`, `"onset":@95`, truth.Beginning},
		{"cut without its bound", `,"onsetIsUpperBound":true`, ``, truth.Beginning},
		{"bound on the wrong side", `"onset":@950`, `"onset":@880`, truth.Beginning},
		{"two outages as one", `"end":@200`, `"end":@390`, truth.End},
		{"late end", `"end":@200`, `"end":@205`, truth.End},
		{"poll without its bound", `"endIsApproximate":true,`, ``, truth.End},
		{"more than a poll", `"end":@705`, `"end":@725`, truth.End},
		{"high lag", `"peakLag":100`, `"peakLag":110`, truth.Count},
		{"low lag", `"peakLag":100`, `"peakLag":90`, truth.Count},
		{"high lower bound", `"peakLag":100`, `"peakLag":110,"peakIsLowerBound":true`, truth.Count},
		{"long wait", `"longestWaitSeconds":100`, `"longestWaitSeconds":110`, truth.Duration},
		{"present wait", `"waitSeconds":99`, `"waitSeconds":50`, truth.Duration},
		{"committed record", `"offset":100`, `"offset":99`, truth.Record},
		{"present offset", `"committed":900`, `"committed":901`, truth.Record},
		{"join without a commit", `"endedAt":@195`, `"endedAt":@150`, truth.EndedBy},
		{"no such join", `"endedAt":@195`, `"endedAt":@180`, truth.EndedBy},
		{"no such move", `"consumer-joined"`, `"offset-moved"`, truth.EndedBy},
		{"return of the earlier outage", `"endedAt":@705`, `"endedAt":@520`, truth.EndedBy},
		{"skipped", `"skipped":90`, `"skipped":91`, truth.Count},
		{"lost", `"records":90`, `"records":89`, truth.Count},
		{"lost offsets", `"last":389`, `"last":390`, truth.Record},
		{"time of a departure", `"time":@300`, `"time":@310`, truth.Event},
		{"poll of a join", `"timeIsApproximate":true,`, ``, truth.Event},
		{"members", `"members":1`, `"members":2`, truth.Event},
		{"move as progress", `"kind":"moved"`, `"kind":"resumed"`, truth.Event},
		{"offset before a move", `"fromOffset":300`, `"fromOffset":299`, truth.Event},
		{"time of a commit", `"time":@200`, `"time":@150`, truth.Trail},
		{"move as a commit", `"skipped","steps":[{"step":"skipped"`, `"committed","steps":[{"step":"committed"`, truth.Trail},
		{"records before", `"least":50,"most":50`, `"least":40,"most":45`, truth.Trail},
		{"read record waits", `"offset":950`, `"offset":850`, truth.Trail},
	} {
		wrong := grade(t, strings.Replace(output, c.old, c.new, 1)).With(truth.False)
		if len(wrong) == 0 || wrong[0].Kind != c.kind {
			t.Errorf("%s: got %v, want a false %s", c.name, wrong, c.kind)
		}
	}
}

func TestEndedStopDoesNotGoOn(t *testing.T) {
	j := journal()
	j.Commits = append(j.Commits, truth.Commit{Place: j.Writes[0].Place, Group: "billing", At: at(990), Offset: 990})
	line := `{"rule":"stalled","subject":{"group":"billing"},"state":"ongoing","course":{"onset":"2026-01-01T00:15:00Z"}}`
	all, err := truth.NewGrader(j).Grade([]byte(line), truth.Look{Seen: truth.At(at(999))})
	if wrong := all.With(truth.False); err != nil || len(wrong) != 1 || wrong[0].Kind != truth.End {
		t.Errorf("got %v and %v, want a false end", wrong, err)
	}
}

func TestOtherRulesAreNotCovered(t *testing.T) {
	all := grade(t, `{"rule":"open-transaction","course":{"onset":@100}}`)
	if len(all) != 1 || all[0].Verdict != truth.NotCovered {
		t.Errorf("got %+v", all)
	}
}
