package sim_test

import (
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/testkit/sim"
	"github.com/kscope/kscope/internal/testkit/truth"
)

// The simulated clients obey the cluster: nothing is written to a partition in an outage, and no commit counts in one of the
// coordinator. An election only removes records that exist.
func TestClientsObeyTheCluster(t *testing.T) {
	kinds := map[truth.HarmKind]bool{}
	for number := range uint64(60) {
		f := sim.DrawStory(*firstSeed, number, sim.WithCluster).Run()
		j := f.Journal()
		for _, h := range j.Cluster.Harms {
			kinds[h.Kind] = true
			isIn := func(at time.Time) bool { return at.After(h.From) && at.Before(h.To) }
			if slices.ContainsFunc(j.Writes, func(w truth.Write) bool { return w.Place == h.Place && isIn(w.At) }) {
				t.Errorf("story %d has a write in %v", number, h)
			}
			if h.Place == j.Cluster.OffsetsLogs[f.Group()] && slices.ContainsFunc(j.Commits, func(c truth.Commit) bool { return isIn(c.At) }) {
				t.Errorf("story %d has a commit in %v", number, h)
			}
		}
		elections := lists.Where(f.ClusterSteps, func(s sim.ClusterStep) bool { return s.Action == "unclean election" && s.To < f.Length })
		losses := lists.Where(j.Cluster.Truncations, func(x truth.Truncation) bool { return 0 < x.Offset && x.Offset < x.Next })
		if len(losses) < len(elections) {
			t.Errorf("story %d has %d unclean elections, and the losses %v", number, len(elections), j.Cluster.Truncations)
		}
	}
	if len(kinds) != 4 {
		t.Errorf("the stories only have the harms %v", kinds)
	}
}

// Each of these stories has a kind of outage that is too rare for the drawn stories of a short run.
func TestOutagesAreToldRight(t *testing.T) {
	for seed, numbers := range map[uint64][]uint64{
		48271: {
			0,   // the end of a downtime
			77,  // one of two brokers has just returned
			95,  // compaction before an undated outage
			173, // a backlog lasts through an outage
			212, // the pauses of a crash loop lie within the stop at its pill
			225, // a second broker fails, and changes no leader
			255, // a failover precedes an undated outage
			307, // one of two pills is skipped
			326, // a pill in a partition that goes offline
			328, // the members have left before an undated outage
			346, // a share group stands at a pill during a failover
			413, // a pill while the quorum is lost
			625, // a short pause at a failover
			847, // a slow group does not date the outage of a broker
		},
		70913: {
			63,  // the members return just after a skip
			290, // a commit is sent again after a failover
			429, // a disk fails after an outage of its broker
			604, // a move stays before the start of the log
			627, // a member joins just before an outage
			668, // a stop turns into a backlog while kscope has no link
			965, // only other groups show the outage of a named one
		},
		11: {
			502, // a slow group gets a few old records
			538, // a move without the history
		},
		12: {
			87,  // two unclean elections
			749, // a later crash loop excuses no hang
		},
	} {
		all, err := sim.TellSome(seed, numbers, sim.WithCluster)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range all {
			for _, m := range s.Mistakes() {
				t.Errorf("-seed %d: %s: %s", seed, s, m)
			}
		}
	}
}

// In Java, "kkkk".hashCode() is 3293888, and the cluster has six partitions.
func TestCoordinatorOfAGroup(t *testing.T) {
	logs := sim.DrawStory(1, 0, sim.WithCluster).Run().Journal().Cluster.OffsetsLogs
	if got, want := logs["kkkk"].Partition, int32(3293888%6); got != want {
		t.Errorf("got partition %d, want %d", got, want)
	}
}
