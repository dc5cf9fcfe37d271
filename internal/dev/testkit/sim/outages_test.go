package sim_test

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/sim"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// Nearly all stories in which brokers fail too are told right, and none lacks the harm, invents an outage or blames a healthy client.
func TestStoriesWithOutages(t *testing.T) {
	newLab(t)
	all, err := sim.TellStories(*firstSeed, testsize.Of(2, 20), sim.WithCluster)
	if err != nil {
		t.Fatal(err)
	}
	wrong := lists.Where(all, func(s *sim.Story) bool { return s.Mistakes() != nil })
	if len(wrong) > 1+len(all)/50 {
		t.Errorf("%d of %d stories are wrong", len(wrong), len(all))
	}
	for _, s := range wrong {
		for _, m := range s.Mistakes() {
			if strings.HasSuffix(m.Kind, " untold") || strings.HasSuffix(m.Kind, " invented") || strings.HasPrefix(m.Kind, "blamed") {
				t.Errorf("-cluster -seed %d -story %d: %s: %s", s.Seed, s.Number, s, m)
			}
		}
	}
}

// rareStories are drawn stories with an overlap that a short run lacks.
var rareStories = []struct {
	seed, number uint64
	overlap      string
}{
	{1, 147, "a history begins between a commit and its repetition"},
	{11, 502, "a slow group gets a few old records"},
	{11, 538, "a move without the history"},
	{12, 87, "two unclean elections"},
	{12, 749, "a later crash loop excuses no hang"},
	{21, 83, "a slow group is moved back"},
	{21, 89, "a member joins while kscope lacks a permission"},
	{21, 280, "partitions with one replica fail in turn"},
	{21, 334, "a pause begins with the first of two brokers"},
	{21, 499, "a group stays one record behind because it cannot commit"},
	{21, 883, "a member leaves just after an outage"},
	{22, 25, "one group seems to go on in an outage"},
	{22, 71, "a writer stays down after an outage, and copies old times"},
	{22, 243, "a hang begins before two brokers fail"},
	{22, 622, "a bystander resumes with the named group"},
	{23, 133, "a group meets the next pill soon after a skip"},
	{23, 312, "a crash loop is older than the move of its coordinator"},
	{23, 694, "a check at the end of an outage cannot date any record"},
	{31, 457, "a move empties the lag of a group without members at a poll"},
	{31, 853, "one commit after a restart shows no decline"},
	{32, 429, "retention deletes the records of a new partition"},
	{32, 463, "a pill outlasts the history of the members"},
	{33, 37, "an outage ends during a check"},
	{33, 193, "a later crash loop excuses no absence"},
	{33, 387, "the producer of a slow group pauses"},
	{33, 484, "resent records blur the start of a crash loop"},
	{33, 539, "an outage covers most of a stop at a pill"},
	{33, 674, "a check follows the skip of a pill in a share group"},
	{34, 14, "a pill has a later start than the partitions that it holds"},
	{34, 313, "two pills are skipped one after the other"},
	{34, 372, "a slow group has just come out of an outage"},
	{34, 722, "a broker fails while kscope has no link"},
	{34, 808, "a crash loop has ended before an outage"},
	{34, 828, "a rewind ends the silence of a writer that copies its backlog"},
	{34, 922, "only the deliveries show that a share group has met a pill"},
	{35, 309, "a watch begins in a crash loop"},
	{35, 832, "a partition stops before its writer does"},
	{36, 84, "an absence after a hang is no backlog"},
	{37, 383, "a new partition is older than the history"},
	{37, 857, "a partition is offline before the pill of another one"},
	{37, 933, "the members that have met a pill are forgotten"},
	{38, 79, "a producer has paused before the deleted records"},
	{39, 28, "a history lacks the first generation of a classic group"},
	{40, 828, "a failover looks like a short backlog"},
	{40, 882, "a partition is added after a crash"},
	{101, 454, "a skip soon leads to the next pill"},
	{101, 769, "a crash loop goes on while kscope lacks a permission"},
	{102, 264, "a hang is older than the outage of its partition"},
	{102, 509, "a pill is the last record before its writer goes down"},
	{102, 653, "a group meets a pill just after an outage"},
	{102, 719, "a deployment ends a hang that kscope could not see"},
	{103, 550, "a copied backlog is stored at the end of an outage"},
	{103, 842, "a share group at a pill loses its members in an outage"},
	{28657, 347, "only the second partition of a group was offline"},
	{28657, 638, "a new partition begins with a resent record"},
	{28657, 639, "compaction removes a skip during a check"},
	{35911, 84, "a writer was down, and its backlog is deleted"},
	{35911, 192, "a pill is in a copied backlog"},
	{35911, 647, "a member stays through an outage"},
	{48271, 0, "the end of a downtime"},
	{48271, 95, "compaction before an undated outage"},
	{48271, 173, "a backlog lasts through an outage"},
	{48271, 212, "the pauses of a crash loop lie within the stop at its pill"},
	{48271, 225, "a second broker fails, and changes no leader"},
	{48271, 255, "a failover precedes an undated outage"},
	{48271, 307, "one of two pills is skipped"},
	{48271, 326, "a pill in a partition that goes offline"},
	{48271, 328, "the members have left before an undated outage"},
	{48271, 346, "a share group stands at a pill during a failover"},
	{48271, 413, "a pill while the quorum is lost"},
	{48271, 625, "a short pause at a failover"},
	{48271, 847, "a slow group does not date the outage of a broker"},
	{50417, 131, "one commit is repeated at a failover"},
	{50417, 294, "polls do not show the skip between two pills"},
	{50417, 514, "a watch begins just after an outage"},
	{52361, 8, "a stop is older than the first known generation"},
	{52361, 832, "a deployment lies in the silence of a writer that copies its backlog"},
	{52361, 917, "the members have crashed shortly before an inferred outage"},
	{60913, 205, "the quorum returns during a check"},
	{60913, 247, "groups pause in the partitions of a broker that hangs"},
	{60913, 415, "only other groups show that the broker of a named one has hung"},
	{60913, 600, "the quorum returns while a broker delays a check"},
	{61129, 49, "a retry of commits follows a long pause"},
	{61129, 189, "two stops of a steady group are no habit"},
	{61129, 307, "a hang begins a minute before an inferred outage"},
	{61129, 738, "a group is only listed after the outage"},
	{61129, 828, "a stop resembles one that a new member has ended"},
	{61129, 883, "a producer retries with its old timestamps"},
	{64007, 112, "a writer is down long after a reset to the end"},
	{70423, 729, "an odd record arrives when an outage stops the commits"},
	{70423, 835, "a partition with one replica fails without an election"},
	{70913, 63, "the members return just after a skip"},
	{70913, 290, "a commit is sent again after a failover"},
	{70913, 429, "a disk fails after an outage of its broker"},
	{70913, 604, "a move stays before the start of the log"},
	{70913, 627, "a member joins just before an outage"},
	{70913, 668, "a stop turns into a backlog while kscope has no link"},
	{70913, 965, "only other groups show the outage of a named one"},
	{74209, 320, "two partitions fail in turn, and the first one only briefly"},
	{74209, 533, "the estimated offset of a share group changes in an outage"},
	{74209, 628, "a share group stops long before the unconfirmed commits of others end"},
	{77003, 254, "a doubtful outage lies within the stop at a pill"},
	{77003, 634, "a group catches up just after a rewind"},
	{77003, 747, "only some partitions have late records in a hang"},
	{77003, 771, "nothing shows the rhythm of a Streams application at a pill"},
	{81517, 504, "a move ends a loss, but not the absence of the members"},
	{81517, 656, "a partition that refuses writes makes no member idle"},
	{81517, 688, "retention passes an offset that kscope may not read"},
	{81517, 707, "members return just after a move"},
	{90263, 476, "a writer copies its backlog across an election"},
	{90263, 483, "the records of a slow group are deleted without a history"},
	{90263, 538, "a consumer joins just when a writer has copied its backlog"},
	{90263, 593, "a broker fails after the restart between two pills"},
	{90263, 604, "only the leader epoch shows a move"},
	{90263, 712, "the restart between two pills is no backlog"},
	{90263, 808, "commits are repeated before any election"},
	{90417, 146, "repeated commits begin before the joins of other groups"},
	{91811, 199, "a copied backlog has pills that its reader can handle"},
	{96401, 890, "two outages are no rhythm that hides the silence of a writer"},
	{20270105, 352, "unconfirmed commits of other groups make an outage seem late"},
	{20270105, 463, "a slow group hangs"},
	{20270105, 504, "the pauses of a crash loop excuse no later pill"},
	{20270105, 528, "one group stops with the first broker, and all with the second"},
	{20270105, 753, "the pauses of a crash loop excuse no later crash"},
}

func TestRareStoriesWithOutages(t *testing.T) {
	testsize.Further(t) // further seeds of TestStoriesWithOutages
	lab := newLab(t)
	for _, c := range rareStories {
		t.Run(c.overlap, func(t *testing.T) {
			t.Parallel()
			s, err := lab.Tell(sim.DrawStory(c.seed, c.number, sim.WithPlainOutages))
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range s.Mistakes() {
				t.Errorf("-cluster -plain -seed %d -story %d: %s", c.seed, c.number, m)
			}
		})
	}
}
