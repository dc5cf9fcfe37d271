package rules_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// night is the history of the group billing in orders/0, in the hour before the statements of its present.
type night struct {
	name, want string
	writes     func(second int) int            // records; one by default
	members    func(second int) string         // their ids; "a" by default
	commits    func(second, end, last int) int // the offset; the end in every fifth second by default
	start      int                             // of the log
	present    string
	absent     []string // topics
	set        int      // a second in which a tool commits
	crowd      int
	complete   int // the second from which the history was read; it then only has a repetition of the last commit

	compacted, unprobed, background bool
}

const nightSeconds = 3600

func nightTime(second int) int64 { return state.At(0).UnixMilli() + int64(second-nightSeconds)*1000 }

// inSpan returns a function with one result from a second up to another one, and the other result otherwise.
func inSpan[T any](from, to int, inside, outside T) func(int) T {
	return func(s int) T {
		if from <= s && s < to {
			return inside
		}
		return outside
	}
}

// commitsEvery commits the end at an interval, except in a span.
func commitsEvery(interval, from, to int) func(s, end, last int) int {
	return func(s, end, last int) int {
		if s%interval != 0 && s != to {
			return last
		}
		return inSpan(from, to, last, end)(s)
	}
}

func runsEvery(period, length int) func(int) string {
	return func(s int) string { return inSpan(0, length, fmt.Sprintf("a%d b%[1]d", s/period), "")(s % period) }
}

func (n night) group() (g *traffic.GroupHistory, written []int) {
	u, ids, last := &traffic.CommitHistory{Topic: "orders"}, "", 0
	g = &traffic.GroupHistory{Name: "billing", Cursors: []*traffic.CommitHistory{u}}
	for s := range nightSeconds {
		if n.members(s) != ids {
			ids = n.members(s)
			c := traffic.GroupChange{At: nightTime(s), Protocol: "classic", Type: "consumer", Generation: int64(s + 1), Whole: true}
			for i, id := range strings.Fields(ids) {
				assigned := map[string][]int32{"orders": {int32(i)}}
				c.Members = append(c.Members, traffic.RecordedMember{ID: id, Client: id[:1], Host: "10.0.0.5", Assigned: assigned})
			}
			g.Changes = append(g.Changes, c)
		}
		if offset := n.commits(s, len(written), last); offset != last && (ids != "" || offset < 0 || s == n.set) {
			last, u.Last = offset, nightTime(s)
			u.Commits = append(u.Commits, traffic.Mark{At: u.Last, Offset: int64(offset)})
		}
		written = append(written, slices.Repeat([]int{s}, n.writes(s))...)
	}
	return g, written
}

func (n night) history() *traffic.History {
	if n.writes == nil {
		n.writes = inSpan(0, 0, 0, 1)
	}
	if n.members == nil {
		n.members = inSpan(0, 0, "", "a")
	}
	if n.commits == nil {
		n.commits = commitsEvery(5, 0, 0)
	}
	g, written := n.group()
	if u := g.Cursors[0]; n.complete > 0 {
		g.Complete = nightTime(n.complete)
		u.Commits = []traffic.Mark{{At: g.Complete, Offset: u.Commits[len(u.Commits)-1].Offset}}
	}
	log := &traffic.LogHistory{Topic: "orders", Start: int64(n.start), End: int64(len(written)), Compacted: n.compacted}
	written = append(written, nightSeconds)
	for s := 0; s < nightSeconds && !n.unprobed; s++ {
		i, _ := slices.BinarySearch(written, s)
		i = max(i, n.start)
		log.Probes = append(log.Probes, traffic.Probe{Asked: nightTime(s), Offset: int64(i), Written: nightTime(written[i])})
	}
	log.Probes = slices.CompactFunc(log.Probes, func(a, b traffic.Probe) bool { return a.Offset == b.Offset })
	return &traffic.History{
		From: time.UnixMilli(nightTime(0)), To: state.At(0), Step: 15 * time.Second, Background: n.background,
		Logs: []*traffic.LogHistory{log}, Groups: []*traffic.GroupHistory{g},
	}
}

func (n night) findings(t *testing.T) []finding.Row {
	r := newReport()
	statements := strings.ReplaceAll(cmp.Or(n.present, "tool metadata orders=2"), " | ", "\n")
	d := asking(r, `{"Groups":null,"Topics":null}`)
	feed.Packets(t, codec, state.Play(t, codec, statements), d)
	r.Inspect(func(present *model.Cluster) {
		for i := range n.crowd {
			present.ReplayGroup(fmt.Sprint("other-", i))
		}
	})
	round := &traffic.Round{Began: d.began, Ended: d.now, Incomplete: true, Backlog: d.backlog, History: n.history()}
	if err := r.Round(round, &traffic.Summary{Survey: traffic.Survey{Absent: n.absent}}); err != nil || r.Err() != nil {
		t.Fatal(err, r.Err())
	}
	return r.Incidents().Rows()
}

// checkNights compares the rules of the warnings, among those that begin with a prefix.
func checkNights(t *testing.T, prefix string, all []night) {
	t.Helper()
	for _, n := range all {
		var rules, texts []string
		for _, f := range n.findings(t) {
			if f.Severity > finding.Notice && strings.HasPrefix(f.Rule, prefix) {
				rules, texts = append(rules, f.Rule), append(texts, fmt.Sprint(f.Text, f.Evidence))
			}
		}
		want, text, _ := strings.Cut(n.want, ": ")
		if got := strings.Join(rules, " "); got != want || !strings.Contains(fmt.Sprint(texts), text) {
			t.Errorf("%s: got %q, want %q: %.400s", n.name, got, n.want, fmt.Sprint(texts))
		}
	}
}

func rejoining(from, to int) func(int) string {
	return func(s int) string { return fmt.Sprint("a b", min(max(s, from), to)/20) }
}

func TestOrdinaryNights(t *testing.T) {
	checkNights(t, "", []night{
		{name: "missed commit", commits: commitsEvery(60, 61, 195)},
		{name: "two missed commits", commits: commitsEvery(60, 61, 240), want: "stalled"},
		{name: "two missed commits among many", commits: commitsEvery(60, 61, 240), crowd: 20, want: "stalled"},
		{name: "four missed commits among many", commits: commitsEvery(60, 61, 360), crowd: 20, want: "stalled"},
		{name: "coordinator moves", members: rejoining(1000, 1080), crowd: 20},
		{name: "long loop", members: rejoining(1000, 1300), crowd: 20, want: "rebalance-loop"},
		{name: "producer restarts", writes: inSpan(1000, 1100, 0, 1), crowd: 20},
		{name: "producer stays away", writes: inSpan(1000, 1200, 0, 1), crowd: 20, want: "flow-ended"},
		{name: "job", members: runsEvery(60, 10)},
		{name: "scaler", members: runsEvery(60, 40)},
		{name: "crashes beside a member", members: rejoining(0, nightSeconds), want: "rebalance-loop"},
	})
	slowly := func(s, end, last int) int { return min(last+3, end) }
	checkNights(t, "lag-growing", []night{
		{name: "job falls behind", members: runsEvery(60, 10), commits: slowly, want: "lag-growing"},
		{name: "bursts", writes: func(s int) int { return inSpan(0, 20, 10, 0)(s % 600) }, commits: slowly, crowd: 20},
	})
}

func TestCommitsThatAreOneTooLowHideNoStop(t *testing.T) {
	bursts := func(s int) int { return map[int]int{100: 4, 1500: 4}[s] }
	short := func(_, end, last int) int { return min(last+1, max(end-1, 0)) }
	hangs := func(s, end, last int) int { return inSpan(1400, 1800, last, short(s, end, last))(s) }
	checkNights(t, "stalled", []night{
		{name: "after each burst", writes: bursts, commits: short},
		{name: "a burst waits", writes: bursts, commits: hangs, want: "stalled"},
	})
}

// Each night has a restart of the brokers, during which nothing can be committed.
func TestRandomOrdinaryNights(t *testing.T) {
	for seed := range uint64(3) {
		random := rand.New(rand.NewPCG(seed, 0))
		between := func(low, high int) int { return low + random.IntN(high-low+1) }
		from, interval, period, size := between(5, 300), between(45, 65), between(250, 500), between(5, 8)
		to, delay, gap, pace := from+between(5, 45), between(20, 130), between(10, 25), between(8, 12)
		all := []night{
			{name: "prompt"},
			{name: "rare commits", commits: commitsEvery(interval, 0, 0)},
			{name: "job", members: runsEvery(between(60, 300), between(12, 20))},
			{name: "short retention", members: inSpan(from, to, "", "a"), start: 3500, present: limited + "retention.ms=90000"},
			{
				name: "retry delay", writes: func(s int) int { return inSpan(0, 1, 1, 0)(s % gap) },
				commits: func(s, _, _ int) int { return max(s-delay+gap, 0) / gap },
			},
			{
				name: "bursts", writes: func(s int) int { return inSpan(0, size, 60, 0)(s % period) },
				commits: func(_, end, last int) int { return min(last+pace, end) },
			},
		}
		for i, n := range all {
			if n.commits == nil {
				n.commits = commitsEvery(5, 0, 0)
			}
			all[i].name, all[i].crowd = fmt.Sprint(n.name, " with seed ", seed), 20
			if n.name != "bursts" {
				all[i].commits = func(s, end, last int) int { return inSpan(from, to, last, n.commits(s, end, last))(s) }
			}
		}
		checkNights(t, "", all)
	}
}

// watching returns rounds in which the log grows, and the offset stays.
func watching(members string, offset, end int) string {
	return fmt.Sprintf("repeat 35 every 2s as i | tool call ListGroups@4 | tool members %s | tool committed orders/0=%d | "+
		"tool offsets orders/0={{%d + 2 * i}} | end", members, offset, end)
}

func TestNightsWithoutTimes(t *testing.T) {
	empty := watching("", 3545, 3600)
	checkNights(t, "", []night{
		{name: "job", members: runsEvery(60, 10), present: strings.Replace(empty, "35", "25", 1), unprobed: true, background: true},
		{name: "job that misses two runs", members: runsEvery(60, 10), present: empty, unprobed: true, background: true, want: "no-members"},
		{name: "service", members: inSpan(0, 3550, "a", ""), present: empty, unprobed: true, background: true, want: "no-members"},
		{
			name: "rare commits", commits: commitsEvery(59, 0, 0), present: watching("a=orders/0", 3599, 3599),
			unprobed: true, background: true,
		},
	})
	const grows = "tool offsets orders/0=3499 | wait 1s | tool offsets orders/0=3500"
	stall, ended := commitsEvery(5, 1000, 1200), inSpan(0, 3500, 1, 0)
	delayed := func(s, _, last int) int { return stall(s, min(max(s-90, 0), 3500), last) }
	checkNights(t, "stalled", []night{
		{name: "old records arrive after prompt ones", commits: stall, writes: ended, present: grows, want: "stalled"},
		{name: "all records are old", commits: delayed, writes: ended, present: grows},
		{name: "none arrive", commits: stall, writes: ended, present: "tool offsets orders/0=3500", want: "stalled"},
		{name: "new ones arrive", commits: stall, writes: inSpan(90, 3590, 1, 0), present: grows, want: "stalled"},
	})
}

func TestNightsWithDeletions(t *testing.T) {
	const lost, week, brief = "records-deleted", limited + "retention.ms=604800000", limited + "retention.ms=200000"
	const sized = week + " retention.bytes=9999"
	away, long := inSpan(1000, 1100, "", "a"), inSpan(1000, 2000, "", "a")
	checkNights(t, lost, []night{
		{name: "purged", members: away, start: 1050, present: week, want: lost + ": had no members"},
		{name: "kept forever", members: away, start: 1050, present: limited + "retention.ms=-1", want: lost + ": up to 55 "},
		{name: "set by a tool", members: away, start: 1050, present: week, set: 1090},
		{name: "only markers", members: away, start: 997, present: week},
		{name: "purged up to a commit", members: away, start: 1100, present: week},
		{name: "compacted", members: away, start: 1050, present: week, compacted: true},
		{name: "no times", members: away, start: 1050, present: week, unprobed: true},
		{name: "no settings", members: away, start: 1050},
		{name: "limited size", members: away, start: 1050, present: sized},
		{name: "expired later", members: away, start: 1050, present: brief},
		{name: "expired before", members: long, start: 1700, present: brief, want: lost},
		{name: "only commits were missing", commits: commitsEvery(5, 1000, 1100), start: 1050, present: week},
		{name: "job", members: runsEvery(900, 20), start: 1050, present: week},
		{name: "outage beyond retention", members: long, start: 3400, present: brief, want: lost},
		{name: "outage beyond the size", members: long, start: 3400, present: sized, want: lost},
		{name: "outage within retention", members: long, start: 3400, present: week},
		{name: "outage without retention", members: long, start: 3400},
		{name: "large segments", members: long, start: 2800, present: brief, want: lost + ": can have lost up to 1,005 records"},
		{name: "idle in the outage", members: long, writes: inSpan(1000, 1800, 0, 1), start: 2790, present: brief, want: lost + ": up to 205 "},
		{name: "job with short retention", members: runsEvery(800, 40), start: 3500, present: brief, want: lost},
		{name: "job with one commit", members: runsEvery(800, 4), start: 3500, present: brief, want: lost},
		{name: "job whose earlier records are gone", members: runsEvery(900, 20), start: 2650, present: week},
	})
	// The group reads one record in a second, and more or fewer in some spans.
	reads := func(more ...func(int) int) func(s, end, last int) int {
		return func(s, end, last int) int {
			for _, at := range more {
				last += at(s)
			}
			return min(last+1, end)
		}
	}
	leap, fast := inSpan(1000, 1001, 500, 0), inSpan(0, 0, 0, 3)
	checkNights(t, lost, []night{
		{name: "overtaken", writes: fast, commits: reads(leap), start: 3000, want: lost + ": A seek looks the same"},
		{name: "twice", writes: fast, commits: reads(leap, inSpan(1300, 1301, 500, 0)), start: 3000, want: lost + ": 1,002"},
		{name: "seek", writes: fast, commits: reads(leap)},
		{name: "fast for a while", writes: fast, commits: reads(inSpan(1000, 1003, 500, 0)), start: 3000},
		{name: "late commit", writes: fast, commits: reads(leap, inSpan(500, 1000, -1, 0)), start: 3000},
		{name: "burst", writes: inSpan(999, 1000, 501, 1), commits: reads(leap), start: 3000},
		{name: "faster with a backlog", writes: fast, commits: reads(leap, inSpan(1100, 3600, 1, 0)), start: 6000},
		{name: "slower with a backlog", writes: fast, commits: reads(leap, inSpan(0, 1100, 1, 0)), start: 6000},
	})
}

func TestNightsWithFormerLogs(t *testing.T) {
	deleted := func(s, end, _ int) int { return inSpan(0, 1010, inSpan(0, 1000, s, -1)(s), end)(s) }
	away, later := inSpan(950, 1010, "", "a"), inSpan(0, 1005, 0, 1)
	checkNights(t, "topic-recreated", []night{
		{name: "in an absence", members: away, writes: later, commits: deleted, want: "topic-recreated: offset 949"},
		{name: "while the group reads", writes: later, commits: deleted},
		{name: "only offsets", members: away, commits: deleted},
		{name: "only offsets, and retention", members: away, commits: deleted, start: 2000},
	})
	checkNights(t, "unknown-topic", []night{
		{name: "deleted", present: "tool members a", absent: []string{"orders"}, want: "unknown-topic: earlier, so it was deleted"},
		{name: "never read", present: "tool members a topics=refunds", absent: []string{"refunds"}},
	})
	// The log has lost 50 records at second 1000, and the next commit is at another one.
	cut := func(next int) func(s, end, last int) int {
		return func(s, end, last int) int { return inSpan(950, next, min(s, 1000), end)(s) }
	}
	lost := inSpan(950, 1000, 0, 1)
	checkNights(t, "commit-ahead", []night{
		{name: "goes back", writes: lost, commits: cut(1005), want: "commit-ahead: lost its end"},
		{name: "waits", writes: lost, commits: cut(1060), want: "commit-ahead"},
		{
			name: "clock is ahead", members: inSpan(1000, 1005, "", "a"),
			commits: func(_, end, _ int) int { return min(end+8, nightSeconds) },
		},
		{name: "reset", writes: inSpan(960, 3600, 0, 1), commits: cut(1005)},
	})
}

func TestNightNamesBusyMember(t *testing.T) {
	const rounds = "repeat 20 every 2s as i | tool call ListGroups@4 | tool members a b c state=PreparingRebalance | " +
		"tool committed orders/0=3495 orders/1={{min(i, 10)}} | tool offsets orders/0=3600 orders/1=20 | end"
	checkNights(t, "long-rebalance", []night{{
		members: inSpan(0, 0, "", "a b"), commits: commitsEvery(5, 3500, 3600), present: rounds, background: true,
		want: `long-rebalance: seems to wait for consumer "a"`,
	}})
}

func TestNightAddsNothingToSeenLoss(t *testing.T) {
	round := func(members string, offset int) string {
		return fmt.Sprintf(" | wait 2s | tool call ListGroups@4 | tool members %s | tool committed orders/0=%d"+
			" | tool offsets orders/0=3600 | tool offsets orders/0=3550 at=earliest", members, offset)
	}
	n := night{
		members: inSpan(3500, 3590, "", "a"), start: 3550, background: true,
		present: limited + "retention.ms=-1" + round("", 3495) + round("", 3495) + round("a=orders/0", 3595),
		want:    "records-deleted: was behind the start",
	}
	checkNights(t, "records-deleted", []night{n})
}

func TestPresentHasNoExcuseOfANight(t *testing.T) {
	const loop = "repeat 12 every 2s as i | tool call ListGroups@4 | tool members a=orders/0 b#{{int(i / 3)}}=orders/1 | " +
		"tool offsets orders/0=3600 | repeat 12 as j | tool committed orders/0={{3588 + i}} group=g{{j}} | end | end"
	checkNights(t, "rebalance-loop", []night{{present: loop, background: true, want: "rebalance-loop"}})
}
