package episode

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
)

func TestNet(t *testing.T) {
	// Members run from second 200 to 250, and from 400 on.
	members := stays{stay("a", -10, 100), stay("b", 200, 250), stay("c", 400, 0)}
	for name, c := range map[string]struct {
		commits []Commit
		want    string
	}{
		"three skips in one absence": {[]Commit{moved(110, 61), moved(120, 71), moved(130, 81)}, "51>81 [{51 81}]"},
		"undone":                     {[]Commit{moved(110, 61), moved(120, 51)}, ""},
		"revised":                    {[]Commit{moved(110, 90), moved(120, 52)}, "51>52 [{51 52}]"},
		"two absences":               {[]Commit{moved(110, 52), commit(210, 60), moved(260, 61)}, "51>52 [{51 52}]; 60>61 [{60 61}]"},
		"read later":                 {[]Commit{moved(110, 90), commit(210, 100), moved(260, 70)}, "51>90 [{51 70}]; 100>70 []"},
		"read before":                {[]Commit{moved(110, 30), commit(210, 40), moved(260, 70)}, "51>30 []; 40>70 [{51 70}]"},
		"skipped twice": {
			[]Commit{moved(110, 90), commit(210, 100), commit(220, 40), commit(230, 45), moved(260, 95)}, "51>90 [{51 90}]; 100>40 []; 45>95 []",
		},
	} {
		all, _ := Derive(factsOf(members, 500, paced(0, 50, 1, 5), c.commits))
		got := strings.Join(lists.Map(Net(all, func(*Episode) bool { return true }), func(j *Jump) string { return fmt.Sprintf("%d>%d %v", j.From, j.To, j.Unread) }), "; ")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFillersAreNotSkipped(t *testing.T) {
	all, _ := Derive(factsOf(stays{stay("a", -10, 100)}, 500, paced(0, 50, 1, 5), []Commit{moved(110, 53)}))
	j := Net(all, func(*Episode) bool { return true })[0]
	j.BeginAt(52)
	if got := fmt.Sprint(j.Unread, j.Skipped(), j.Part(j.Moves[0]).Passed()); got != "[{52 53}] {1 1} {1 1}" {
		t.Errorf("got %s", got)
	}
}

// burstLog gets 500 records in second 100, and one in each second from then on.
type burstLog struct{}

func (burstLog) Written(offset int64) Moment { return At(second(max(int(offset)-400, 100))) }
func (burstLog) End(at time.Time) int64      { return int64(at.Sub(zero).Seconds()) + 401 }

func TestBurstIsNoBacklogUnlessTheLagRises(t *testing.T) {
	for length, want := range map[int]bool{100: false, 400: true} {
		f := Facts{First: commit(100, 1).Mark, Log: burstLog{}, Now: second(100 + length)}
		for s := 2; s <= length; s += 2 {
			f.Commits = append(f.Commits, commit(100+s, int64(1+s/2)))
		}
		all, _ := Derive(f)
		if got := slices.ContainsFunc(all, func(e Episode) bool { return e.Kind == Backlog }); got != want {
			t.Errorf("after %d s: got %s", length, outline(all))
		}
	}
}

// standing returns a standstill in a partition, which is open if it ends at second 0.
func standing(partition int32, from, to int, ending Ending) *Standstill {
	e := Episode{ID: ID{Kind: Stop, Partition: partition}, Start: At(second(from)), Ending: ending}
	if to > 0 {
		e.End = At(second(to))
	}
	return &Standstill{Stops: []Episode{e}}
}

func pill(partition int32, from, to int, ending Ending) *Standstill {
	s := standing(partition, from, to, ending)
	s.IsPill = true
	return s
}

func TestBundle(t *testing.T) {
	offline := standing(0, 10, 0, "")
	offline.First().excused = 75 * time.Second
	for name, c := range map[string]struct {
		all  []*Standstill
		want string
	}{
		"one outage":             {[]*Standstill{standing(0, 10, 200, ConsumerJoined), standing(1, 80, 220, ConsumerJoined)}, "[0 1] 10-220"},
		"two outages":            {[]*Standstill{standing(0, 10, 100, ConsumerJoined), standing(0, 105, 200, ConsumerJoined)}, "[0] 10-100; [0] 105-200"},
		"a pill ends its set":    {[]*Standstill{standing(0, 10, 105, ConsumerJoined), pill(1, 12, 100, OffsetMoved)}, "[0 1] 10-100"},
		"pills with two endings": {[]*Standstill{pill(0, 10, 100, OffsetMoved), pill(1, 10, 105, ConsumerJoined)}, "[0] 10-100; [1] 10-105"},
		"one of two is skipped":  {[]*Standstill{pill(0, 10, 100, OffsetMoved), pill(1, 10, 0, "")}, "[0] 10-100; [1] 10-open"},
		"open pills":             {[]*Standstill{pill(0, 10, 0, ""), pill(1, 90, 0, "")}, "[0 1] 10-open"},
		"a pill after a stop":    {[]*Standstill{standing(0, 10, 0, ""), pill(1, 90, 0, "")}, "[0] 10-open; [1] 90-open"},
		"a pill after an outage": {[]*Standstill{offline, pill(1, 90, 0, "")}, "[0 1] 10-open"},
	} {
		got := strings.Join(lists.Map(Bundle(c.all, 0), func(set Set) string {
			partitions := lists.Map(set.Stops(), func(e Episode) int32 { return e.Partition })
			return fmt.Sprintf("%v %s-%s", partitions, secondOf(set.Start()), secondOf(set.Closing().End))
		}), "; ")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestRepairOfOnePartitionDividesTheStopOfAnother(t *testing.T) {
	repaired, held := pill(0, 10, 100, OffsetMoved), standing(1, 12, 0, "")
	if !held.isHeldBy(repaired) {
		t.Fatal("the other partition is not held")
	}
	before, after := held.cut(repaired.End())
	sets := Bundle([]*Standstill{repaired, before, after}, 0)
	if len(sets) != 2 || len(sets[0]) != 2 || secondOf(sets[1].Start()) != "100" {
		t.Errorf("got %d sets, want both partitions up to the move, and the rest from second 100 on", len(sets))
	}
}
