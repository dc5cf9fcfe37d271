package guarantees_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/scene"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// play returns the account of a scene. The tests of package rules have the scenes for each kind of damage.
func play(t *testing.T, memory int, statements string) *guarantees.Book {
	t.Helper()
	return account(t, memory, packets(t, statements))
}

func packets(t *testing.T, statements string) []pcap.Packet {
	t.Helper()
	cases, err := scene.Parse(t.Name(), "scene It\n"+statements+"\ncase\n")
	if err != nil {
		t.Fatal(err)
	}
	capture, err := cases[0].Play(codec, false)
	if err != nil {
		t.Fatal(err)
	}
	return capture.Packets
}

func account(t *testing.T, memory int, packets []pcap.Packet) *guarantees.Book {
	t.Helper()
	cluster := model.New(codec)
	book := guarantees.New(codec, cluster)
	book.Memory = memory
	add := func(e *traffic.Event) { book.Add(e, cluster.Add(e)) }
	feed.Packets(t, codec, packets, traffic.Func{Need: traffic.Bodies | traffic.Messages, Do: add})
	return book
}

func TestTotals(t *testing.T) {
	book := play(t, guarantees.DefaultMemory, `
		app join billing assigned=orders/0
		writer init transaction=tx
		writer produce orders/0 n=5
		writer endtxn
		writer produce orders/0 n=2
		writer endtxn abort
		other produce orders/0 n=3 acks=0
		other produce orders/0 error=NOT_LEADER_OR_FOLLOWER
		app fetch orders/0 n=5
		app commit orders/0=4
		app fetch orders/0=4 n=100
		app commit orders/0=12`)
	want := guarantees.Totals{Acknowledged: 7, Unconfirmed: 3, Aborted: 2, Delivered: 10, Again: 1, Committed: 12}
	if book.Totals != want {
		t.Errorf("got %+v, want %+v", book.Totals, want)
	}
}

func TestCommitOfAResponseThatIsArriving(t *testing.T) {
	for _, c := range []struct {
		name            string
		hasBegun, isCut bool
		want            int64
	}{{"before it", false, false, 1}, {"during it", true, false, 0}, {"without its end", true, true, 0}} {
		all := packets(t, `
			app join billing assigned=orders/0
			app+b fetch orders/0
			write orders/0 n=100 size=2000
			app+b fetch orders/0 n=100 later
			app commit orders/0=5
			app+b respond`)
		const commit = 2 // packets
		first := slices.IndexFunc(all, func(p pcap.Packet) bool { return len(p.Data) > 1000 })
		if c.hasBegun {
			early := all[first]
			early.Time = all[first-commit-1].Time
			all = slices.Insert(slices.Delete(all, first, first+1), first-commit, early)
		}
		if c.isCut {
			all = all[:first+1]
		}
		if got := account(t, guarantees.DefaultMemory, all).Readings()[0].Commits.Ahead.Count; got != c.want {
			t.Errorf("%s: %d commits are ahead", c.name, got)
		}
	}
}

func TestCountsStayExactInLongTraffic(t *testing.T) {
	book := play(t, guarantees.DefaultMemory, `
		write orders/0 n=3000
		app join billing assigned=orders/0
		repeat 300
			app fetch orders/0={{10 * i}} n=4
		end`)
	if got := book.Readings()[0].Skipped()[guarantees.Sought].Records; got != 299*6 {
		t.Errorf("%d records were skipped", got)
	}
}

func TestLossOfMoreThanTheKeptBatches(t *testing.T) {
	book := play(t, guarantees.DefaultMemory, `
		repeat 5000 every 1ms
			app produce orders/0
		end
		truncate orders/0=100
		app+b produce orders/0`)
	if got := book.Logs()[0].AllLost(); got.Records != 4900 || got.Acknowledged != 4900 {
		t.Errorf("%d records were lost, %d of them acknowledged", got.Records, got.Acknowledged)
	}
}

func TestMemory(t *testing.T) {
	const limit = 256 << 10
	book := play(t, limit, `
		repeat 1000
			app produce t{{i}}/0
			app fetch t{{i}}/0
		end`)
	if n := len(book.Logs()); n == 0 || n > limit/500 || book.Evicted()["accounts of partitions"] != 1000-n {
		t.Errorf("%d logs; evicted: %v", n, book.Evicted())
	}
	if book.Acknowledged != 1000 || book.Delivered != 1000 {
		t.Errorf("totals: %+v", book.Totals)
	}
}

func TestRelaysOfLongTraffic(t *testing.T) {
	book := play(t, guarantees.DefaultMemory, `
		app join billing assigned=orders/0
		repeat 100 every 1s
			write orders/0 n=500 key=null value=id%d
			app fetch orders/0
			app commit orders/0
			app produce bills/0 n=500 key=null value=id%d
		end`)
	// The first journal has 40 rounds, and the second one the last 20.
	if all := book.Relays(); len(all) != 1 || all[0].Passed != 60*500 || all[0].Drop != 0 || !book.RelaysSampled {
		t.Errorf("got %+v, sampled %v", all[0], book.RelaysSampled)
	}
}
