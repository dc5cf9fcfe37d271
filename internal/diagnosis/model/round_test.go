package model_test

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// The parts of a round.
const (
	layout  = "tool metadata orders=1\n"
	ends    = "tool offsets orders/0=0 at=earliest\ntool offsets orders/0=10\n"
	offsets = "tool committed orders/0=2\n"
	whole   = layout + ends + offsets
)

// described returns a description of the group billing, whose member has some fields.
func described(state, member string) string {
	return fmt.Sprintf(`tool call ConsumerGroupDescribe@0 {} -> {"groups":[{"groupId":"billing","groupState":%q,"members":[{%s}]}]}`+"\n", state, member)
}

const owner = `"assignment":{"topicPartitions":[{"topicName":"orders","partitions":[0]}]}`

// asked is a cluster that doctor asks.
type asked struct {
	*model.Cluster
	t       *testing.T
	last    traffic.Round
	backlog *traffic.Backlog
}

func ask(t *testing.T) *asked {
	a := &asked{Cluster: model.New(codec), t: t}
	a.Asked, a.last.HasGroup = true, func(string) bool { return true }
	a.last.Backlog = func(string, int32, int64) *traffic.Backlog { return a.backlog }
	return a
}

// round adds a round that begins at a second.
func (a *asked) round(at int, statements string) *asked {
	ingest(a.t, a.Cluster, play(a.t, fmt.Sprintf("wait %ds\ntool metadata\n%s", at, statements)))
	a.last.Began, a.last.Ended = state.At(at), a.Now
	a.EndRound(&a.last)
	return a
}

// retain removes what the last round lacks, and what is from before a second.
func (a *asked) retain(since int) *asked {
	a.Retain(&a.last, state.At(since))
	return a
}

func (a *asked) is(question string) *asked {
	check(a.t, a.Cluster, question)
	return a
}

func TestRebalanceLastsOnlyWhileItIsSeen(t *testing.T) {
	busy, stable := described("Reconciling", ""), described("Stable", "")
	twice := func(second string) *asked { return ask(t).round(0, busy).round(10, second) }
	twice(busy).round(20, busy).is("g.Status.Rebalancing => 0s..-")
	twice(busy).round(20, "").round(30, "").round(40, busy).is(`g.Status.Rebalancing, c.GroupOutages("billing")[0].Worked(), c.GroupOutages("billing")[0].To() => 0s..- 10s 40s`)
	twice(busy).round(20, "").round(30, stable).is("g.Status.Rebalancing => 0s..30s")
	twice(stable).round(20, "").round(30, busy).is("g.Status.Rebalancing => 30s..-")
}

func TestWhatPollsMissIsExcused(t *testing.T) {
	const excused = `len(c.ReaderOutages("billing", u.Partition.Place)), c.IsCutOff("billing", c.Now)`
	begin := func() *asked { return ask(t).round(0, whole).round(10, whole).is(excused + " => 0 false") }

	withoutLeader := begin().round(20, offsets).round(30, offsets).is(excused + " => 1 false")
	withoutLeader.round(40, whole).is("map(c.OutagesOf(u.Partition), [.Worked(), .To()]) => [[10s 40s]]")

	// Members get as long to return as the coordinator was away, unless a commit shows that they have.
	withoutCoordinator := func() *asked { return begin().round(20, ends).round(30, ends).is(excused + " => 1 true") }
	withoutCoordinator().round(40, whole).round(45, whole).is(excused+" => 1 true").round(55, whole).is(excused + " => 1 false")
	withoutCoordinator().round(40, ends+"tool committed orders/0=3").is(excused + " => 1 false")
}

func TestBacklogIsThatOfAnOffset(t *testing.T) {
	a := ask(t).round(0, whole).is("u.Backlog() == nil => true")
	a.backlog = &traffic.Backlog{Offset: 2, Lost: 3}
	a.round(10, whole).is("u.Lost() => 3")
	ingest(t, a.Cluster, play(t, "wait 20s\ntool committed orders/0=5"))
	a.is("u.Lost() => 0")
}

func TestSampleOutlastsItsOffset(t *testing.T) {
	for kind, offsets := range map[string]string{"classic": "tool committed orders/0=%[1]d", "share": "tool committed orders/0=%[1]d lag=%[2]d"} {
		t.Run(kind, func(t *testing.T) {
			a := ask(t)
			a.backlog = &traffic.Backlog{Offset: 2, Sample: &traffic.Sample{Offset: 2}}
			a.round(0, layout+ends+fmt.Sprintf(offsets, 2, 8))
			sampled := a.Cursors()[0]
			a.backlog = nil
			a.round(10, layout+ends+fmt.Sprintf(offsets, 5, 5)).is("u.Committed.V => 5")
			if sampled.SampleAt(2) == nil {
				t.Error("the sample is gone")
			}
		})
	}
}

func TestExpiry(t *testing.T) {
	const now = 60 // The lag is 8.
	for _, test := range []struct {
		name      string
		written   time.Time
		records   int64
		retention time.Duration
		capacity  int64
		want      string
	}{
		{"by time", state.At(0), 8, time.Hour, 0, "59m0s true"},
		{"by size", state.At(0), 8, 0, 24, "2m0s true"},
		{"by size first", state.At(0), 8, time.Hour, 24, "2m0s true"},
		{"by time first", state.At(0), 8, 90 * time.Second, 24, "30s true"},
		{"without a limit", state.At(0), 8, 0, 0, "0s false"},
		{"without a rate", state.At(now), 8, 0, 24, "0s false"},
		{"without records", state.At(0), 0, time.Hour, 0, "0s false"},
		{"without a timestamp", time.Time{}, 8, time.Hour, 0, "0s false"},
	} {
		a := ask(t)
		a.backlog = &traffic.Backlog{
			Offset: 2, Read: 10, Method: traffic.Fetched, Written: test.written, Records: test.records, Retention: test.retention, Capacity: test.capacity,
		}
		if got := fmt.Sprint(a.round(0, whole).Cursors()[0].Expiry(state.At(now))); got != test.want {
			t.Errorf("%s: got %s, want %s", test.name, got, test.want)
		}
	}
}

func TestRetainRemovesWhatARoundShowsToBeGone(t *testing.T) {
	const otherOffsets = "tool committed other/0=1\n"
	then := func(statements string, isIncomplete bool) *asked {
		a := ask(t).round(10, whole+described("Stable", owner)).round(20, statements)
		a.last.Incomplete = isIncomplete
		return a
	}
	then(whole, false).retain(0).is("p != nil, u != nil => true true")
	then("", false).retain(0).is("p != nil, u != nil, t != nil, c.Evicted() => false false false map[]")
	then("", true).retain(0).is("p != nil, u != nil => true true")
	then("", true).retain(15).is("p != nil => false")
	then(ends, false).retain(0).is("u != nil => true")
	then(ends+otherOffsets, false).retain(0).is("u != nil => false")
	then(ends+otherOffsets, true).retain(0).is("u != nil => true")

	deleted := then(whole, false)
	deleted.last.HasGroup = func(string) bool { return false }
	deleted.retain(0).is("len(c.Groups()), len(c.Cursors()), c.Evicted() => 0 0 map[]")

	// A partition needs no offset to have an owner.
	owned := ask(t).round(10, ends+otherOffsets+described("Stable", owner)).retain(0).is("u != nil => true")
	owned.round(20, ends+otherOffsets+described("Stable", "")).retain(0).is("u != nil => false")
}

func TestRetainKeepsBrokersThatAreListedOrReplicas(t *testing.T) {
	a := ask(t).round(0, "brokers 1,2,3,4\ntool metadata")
	a.round(20, "brokers 1,2\npartition orders/0 replicas=1,3\ntool metadata orders")
	a.retain(10).is("map(c.Nodes(), .ID), len(c.Absences(node(3))) => [1 2 3] 1")
	a.round(30, "brokers 1,3\ntool metadata").retain(25).is("len(c.Absences(node(3))) => 1")
	a.retain(30).is("map(c.Nodes(), .ID), len(c.Absences(node(3))) => [1 3] 1")
}

func visit(at int, node int32, addr string, err error) traffic.Visit {
	return traffic.Visit{At: state.At(at), Node: node, Addr: addr, Remote: netip.MustParseAddrPort(addr), Err: err}
}

func TestRetainFollowsTheAddressOfABroker(t *testing.T) {
	const first, second = "10.0.0.10:9092", "10.0.0.20:9092"
	begin := func() *asked {
		a := ask(t).round(10, "brokers 1,2\ntool metadata")
		a.Visited(visit(10, 2, first, nil))
		return a
	}
	has := func(a *asked, addr string) bool {
		return slices.ContainsFunc(a.Endpoints(), func(e *model.Endpoint) bool { return e.Subject() == addr })
	}
	stayed := begin().retain(0).is("node(1).Addrs, node(2).Addrs => [10.0.0.9:9092] [10.0.0.10:9092]")
	moved, failed, gone := begin(), begin(), begin().round(30, "").retain(20)
	moved.Visited(visit(11, 2, second, nil))
	failed.Visited(visit(11, 2, second, errors.New("refused")))
	moved.retain(0).is("len(node(2).Addrs) => 0")
	got := fmt.Sprint(has(stayed, first), has(moved, first), has(failed.retain(0), first), has(gone, first))
	if got != "true false true false" {
		t.Errorf("the first address remains if its broker has stayed, moved, failed to move, or gone: %s", got)
	}
}

func TestRetainKeepsAnOutageUntilItsEndIsOld(t *testing.T) {
	a := ask(t).round(0, "other connect refused").retain(0).is("len(e.Outages) => 1")
	a.round(10, "").retain(5).is("map(e.Outages, .To()) => [10s]")
	a.round(20, "").retain(15).is("len(e.Outages) => 0")
}

func TestAbsenceHasItsLastPoll(t *testing.T) {
	a := ask(t).round(0, "brokers 1,2\ntool metadata")
	a.round(2, "").round(17, "")
	absence := a.Absences(a.Node(2))[0]
	if got := absence.Last().Sub(absence.From()).Round(time.Second); got != 15*time.Second {
		t.Errorf("the polls have missed the broker for %v", got)
	}
}

func TestUncommitted(t *testing.T) {
	const (
		question = "map(c.Uncommitted(), [.Partition.Place, len(.History())]) => "
		other    = "tool committed other/0=1\n"
	)
	subscriber := described("Stable", `"subscribedTopicNames":["orders","unknown"]`)
	for statements, want := range map[string]string{
		layout + ends + subscriber + other:                                              "[[orders/0 1]]",
		layout + "tool offsets orders/0\n" + subscriber + other:                         "[[orders/0 0]]",
		layout + "tool offsets orders/0 at=earliest\n" + subscriber + other:             "[[orders/0 0]]",
		"tool metadata orders=3\ntool committed orders/0=1 orders/1=1":                  "[[orders/2 0]]",
		layout + other + described("Stable", `"subscribedTopicNames":["other"],`+owner): "[[orders/0 0]]",

		layout + subscriber + offsets:         "[]",
		layout + subscriber:                   "[]",
		layout + "tool committed orders/0=-1": "[]",
		layout + subscriber + `tool committed orders/0 response={"topics":[{"name":"orders","partitions":[{"errorCode":29}]}]}`: "[]",
		layout + other + strings.Replace(subscriber, "ConsumerGroupDescribe@0", "ShareGroupDescribe@1", 1):                      "[]",
	} {
		t.Run("", func(t *testing.T) { check(t, ask(t).round(0, statements).Cluster, question+want) })
	}
}

func TestDeletedOffsetLeavesReadRecordsRead(t *testing.T) {
	const layout, ends = "tool metadata orders=2\n", "tool offsets orders/0,1=0 at=earliest\ntool offsets orders/0,1=%d\n"
	for _, deleted := range []string{"", " orders/1=-1"} {
		a := ask(t)
		for i, own := range []string{" orders/1=90", " orders/1=100", deleted, deleted} {
			end := 90 + 10*i
			a.round(10*i, layout+fmt.Sprintf("tool committed orders/0=%d%s\n"+ends, end, own, end)).retain(0).FollowUncommitted(&a.last)
		}
		if all := a.Uncommitted(); len(all) != 1 || all[0].Meant() != 20 {
			t.Errorf("%q: got %d cursors; want one for which the 20 records after its last offset wait", deleted, len(all))
		}
	}
}
