package exam

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

// signal sends a signal with a name such as STOP to a node.
func (r *run) signal(n *lab.Node, name string) {
	r.check(exec.Command("sh", "-c", `kill -s "$0" "$1"`, name, strconv.Itoa(n.Pid())).Run())
}

func (r *run) freeze(n *lab.Node, d time.Duration) {
	r.signal(n, "STOP")
	pace.Wait(r.ctx, d)
	r.signal(n, "CONT")
}

func slowBrokers() []fault {
	const slow = `{broker}.*(slow|paus|stall|took|takes|respon)|(slow|paus|stall|wait).*{broker}`
	never := blamesNetwork + "|" + blamesConsumer
	return []fault{
		{name: "long-collections", inject: func(r *run) {
			for range 3 {
				r.freeze(r.nodes[0], time.Duration(r.between(3000, 4500))*time.Millisecond)
				r.wait(4)
			}
		}, names: slow, symptom: saysLate, never: never},

		{name: "throttled-processor", lasts: true, role: writer, inject: func(r *run) {
			for range 25 {
				r.freeze(r.nodes[0], 900*time.Millisecond)
				pace.Wait(r.ctx, 30*time.Millisecond)
			}
		}, names: slow, symptom: saysLate, never: never},

		// The first leader is healthy, and waits for its follower.
		{name: "frozen-follower", load: load{partitions: []int32{0}}, inject: func(r *run) {
			for range 2 {
				r.freeze(r.nodes[1], 6*time.Second)
				r.wait(4)
			}
		}, names: `{follower}`, symptom: saysLate + `|follower|replica`, never: never},
	}
}

func deadBrokers() []fault {
	const down = `{broker}.*(down|died|dead|stopped|killed|crash|gone|refus|unreachable|failed|left)`
	never := blamesConsumer
	return []fault{
		{name: "crash", inject: func(r *run) {
			r.site.cluster.Kill(r.nodes[0])
			r.wait(15)
		}, names: down, symptom: saysLate + "|leader", never: never},

		{name: "only-replica-down", replicas: 1, lasts: true, spread: true, inject: func(r *run) {
			r.check(r.site.cluster.Shutdown(r.ctx, r.nodes[0]))
			r.wait(18)
		}, names: down + `|no leader|offline`, symptom: saysLate, never: never},

		{name: "leader-dies-with-acks-1", needsTraffic: true,
			replicas: 2, spread: true, causes: lost, role: writer,
			producer: apps.Settings{Plain: true, Acks: "1"}, load: load{partitions: []int32{0}},
			prelude: func(r *run) { outrun(r, r.between(2, 3)) }, inject: killLeader, names: saysLost, symptom: down, never: never},

		{name: "unclean-election", replicas: 2, spread: true, causes: lost, load: load{partitions: []int32{0}},
			config:  map[string]string{"unclean.leader.election.enable": "true", "min.insync.replicas": "1"},
			prelude: func(r *run) { outrun(r, 22) }, inject: killLeader, names: saysLost, symptom: down + "|unclean", never: never},

		{name: "power-failure", replicas: 1, causes: lost, producer: apps.Settings{Plain: true}, inject: losePageCache,
			names: saysLost, symptom: down, never: never},
	}
}

// outrun lets the first leader go on without its follower for some seconds.
func outrun(r *run, seconds int) {
	r.signal(r.nodes[1], "STOP")
	r.wait(seconds)
}

// killLeader kills the first leader after outrun, and lets its follower go on.
func killLeader(r *run) {
	r.site.cluster.Kill(r.nodes[0])
	r.signal(r.nodes[1], "CONT")
	r.wait(15)
}

// losePageCache restarts the first leader without the end of its log.
func losePageCache(r *run) {
	n := r.nodes[0]
	r.site.cluster.Kill(n)
	name := filepath.Join(n.DataDir, r.Topic+"-0", "00000000000000000000.log")
	info, err := os.Stat(name)
	r.check(err)
	if err != nil {
		return
	}
	r.check(os.Truncate(name, info.Size()*int64(r.between(70, 85))/100))
	r.check(r.site.cluster.Restart(r.ctx, n))
	r.wait(5)
}
