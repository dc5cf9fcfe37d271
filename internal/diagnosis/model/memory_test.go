package model_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// growth has traffic that makes the state grow in different places. NAME is the end of names.
func growth() map[string]string {
	return map[string]string{
		"short-lived clients": `
			c{{i}}NAME join g{{i}}NAME assigned=t{{i}}NAME/0
			c{{i}}NAME produce t{{i}}NAME/0 key=k%d
			c{{i}}NAME fetch t{{i}}NAME/0
			c{{i}}NAME commit t{{i}}NAME/0
			c{{i}}NAME exit`,
		"members of one group": `
			c{{i}}NAME join billing assigned=orders/0-3 topics=a{{i}}NAME,b{{i}}NAME
			c{{i}}NAME leave
			c{{i}}NAME exit`,
		"errors and transactions": `
			c{{i}}NAME init transaction=x{{i}}NAME
			c{{i}}NAME produce orders/0
			c{{i}}NAME produce t{{i}}NAME/0 error=INVALID_PRODUCER_EPOCH
			c{{i}}NAME exit`,
		"unanswered requests": `
			c{{i}}NAME produce t{{i}}NAME/0 lost took=2s
			c{{i}}NAME exit`,
		"brokers and leaders": `
			app call Metadata@9 {} -> {"brokers":[{"nodeId":{{i}},"host":"h{{i}}NAME","port":1}],"topics":[{"name":"t{{int(i/2)}}NAME","partitions":[{"leaderId":{{i}},"replicaNodes":[1,2]}]}]}`,
	}
}

func liveHeap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // pools keep their contents for one more
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// heapOf returns the bytes that the model keeps alive, and its own measurement.
func heapOf(t *testing.T, memory int, statements string) (heap, size int, evicted map[string]int) {
	c := model.New(codec)
	c.Memory = memory
	ingest(t, c, play(t, statements))
	c.LeaveSource()
	size, evicted = c.Size(), c.Evicted()
	with := liveHeap()
	runtime.KeepAlive(c)
	return with - liveHeap(), size, evicted
}

func TestSizeIsNearTheHeap(t *testing.T) {
	for name, statements := range growth() {
		heap, size, evicted := heapOf(t, model.DefaultMemory, "repeat 500\n"+strings.ReplaceAll(statements, "NAME", "")+"\nend")
		if size < heap*85/100 || size > heap*3/2 || len(evicted) > 0 {
			t.Errorf("%s: the model measures %d bytes, the heap has %d; evicted: %v", name, size, heap, evicted)
		}
	}
}

func TestLongNamesStayWithinTheLimit(t *testing.T) {
	const limit = 1 << 20
	for name, statements := range growth() {
		statements = strings.ReplaceAll(statements, "NAME", strings.Repeat("n", 8000))
		heap, _, evicted := heapOf(t, limit, "repeat 150\n"+statements+"\nend")
		if heap > limit*11/10 || len(evicted) == 0 {
			t.Errorf("%s: the heap has %d bytes; evicted: %v", name, heap, evicted)
		}
	}
}

func TestEvictionSparesWhatIsInUse(t *testing.T) {
	c := model.New(codec)
	c.Memory = 512 << 10
	churn := strings.ReplaceAll(growth()["short-lived clients"], "NAME", "")
	ingest(t, c, play(t, `
		app metadata
		app join billing assigned=orders/0
		idle join idle assigned=other/0
		idle produce other/0 error=NOT_ENOUGH_REPLICAS
		repeat 300`+churn+`
			app produce orders/0
			app fetch orders/0
		end
		idle produce other/0`))
	check(t, c, "app.Records, t.Written.Count, u.Position.V, g.Name, node(1).ID => 300 300 299 billing 1")
	check(t, c, `c.Group("idle") == nil, len(fs), c.Evicted()["kinds of errors"] => true 0 1`)
	check(t, c, "all(c.Cursors(), c.Group(.Group.Name) == .Group and c.Partition(.Partition.Place) == .Partition) => true")
	check(t, c, `last(c.Clients()).ID, last(c.Writers()).Partition.Topic, c.Topic("other").Written.Count => idle other 1`)
	if n := len(c.Groups()) + c.Evicted()["groups"]; n != 302 {
		t.Errorf("%d groups are there or were evicted, want 302", n)
	}
}

func TestSumsOutlastHistories(t *testing.T) {
	c := model.New(codec)
	c.Memory = 512 << 10
	ingest(t, c, play(t, "repeat 1000\napp join took=1s\napp leave\nend"))
	check(t, c, `g.RebalanceCount + 1, g.FirstRebalance.At, int(g.Paused.Seconds()) + 1 => 1000 2s 1000`)
	check(t, c, `len(g.Former) < 1000, len(g.Former) + c.Evicted()["former members"] => true 1000`)
	check(t, c, `len(g.Rebalances) + c.Evicted()["rebalances"] == g.RebalanceCount => true`)
}

func TestForgetKeepsWatchingOtherFailures(t *testing.T) {
	c := ingest(t, model.New(codec), play(t, `
		app produce old/0 error=REQUEST_TIMED_OUT
		wait 10s
		app produce orders/0 error=REQUEST_TIMED_OUT`))
	c.Forget(synth.Start.Add(5 * time.Second))
	check(t, c, "map(fs, [.Topic, .Recovered]) => [[orders false]]")
	ingest(t, c, play(t, "wait 20s\napp produce orders/0"))
	check(t, c, "map(fs, [.Topic, .Recovered]) => [[orders true]]")
}

func TestEssentialAPIs(t *testing.T) {
	c := model.New(codec)
	var got []bool
	for _, name := range []string{"Produce", "Metadata", "LeaveGroup", "Vote", "DescribeGroups", "CreateTopics", "", "DescribeAcls"} {
		got = append(got, c.IsEssential(name))
	}
	if want := "[true true false false false false false false]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
