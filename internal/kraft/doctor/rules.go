package doctor

import (
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// rule describes a problem. {who} in its texts is what the evidence is about, normally a
// controller.
type rule struct {
	name         string
	severity     finding.Severity
	text, remedy string
	find         func(*Exam) []evidence
}

// evidence shows that a rule applies.
type evidence struct{ who, what string }

// Findings returns the problems, the most severe ones first.
func (e *Exam) Findings() (all []finding.Finding) {
	for _, r := range rules {
		for _, found := range r.find(e) {
			fill := strings.NewReplacer("{who}", found.who).Replace
			all = append(all, finding.Finding{
				Rule: r.name, Severity: r.severity, Subject: finding.Subject{Node: found.who},
				Text: fill(r.text), Evidence: []string{found.what}, Remedy: fill(r.remedy),
			})
		}
	}
	finding.SortBySeverity(all)
	return all
}

var rules = []rule{
	{
		name: "no-leader", severity: finding.Error, find: noLeader,
		text:   "The quorum has no leader. Existing partitions still work, but nothing in the cluster can change, and brokers cannot restart",
		remedy: "Start the controllers that do not respond, with their disks. kscope quorum autopsy shows which of the others has the longest log.",
	},
	{
		name: "hidden-leader", severity: finding.Error, find: hiddenLeader,
		text:   "{who} is the leader, but does not respond here",
		remedy: "Pass the address of this controller, or run kscope on a host that can connect to it.",
	},
	{
		name: "two-leaders", severity: finding.Error, find: twoLeaders,
		text:   "{who} acts as the leader of an old epoch",
		remedy: "It cannot commit anything and gives up after a few seconds. If it stays so, check the network between it and the other controllers.",
	},
	{
		name: "election-loop", severity: finding.Error, find: electionLoop,
		text:   "The controllers elect a new leader again and again",
		remedy: "Look for slow disks, long garbage collections and lost packets between controllers. Until the cause is found, a longer controller.quorum.election.timeout.ms and fetch.timeout.ms help.",
	},
	{
		name: "no-progress", severity: finding.Error, find: noProgress,
		text:   "The leader cannot commit changes of the metadata",
		remedy: "A majority of the voters must fetch from the leader. Repair those that do not.",
	},
	{
		name: "down", severity: finding.Error, find: down,
		text:   "{who} is down",
		remedy: "Look at the process and the end of its log. If it runs, check the listener in controller.listener.names.",
	},
	{
		name: "wrong-address", severity: finding.Warning, find: wrongAddress,
		text:   "{who} works, but its registered address is unreachable from here",
		remedy: "If other controllers cannot reach it either, no election can succeed once this one leads. Correct its advertised.listeners and restart it.",
	},
	{
		name: "loopback-address", severity: finding.Error, find: loopbackAddress,
		text:   "{who} has registered an address that only works on its own host",
		remedy: "Set advertised.listeners of this controller to a name that the others can resolve, and restart it.",
	},
	{
		name: "other-node", severity: finding.Error, find: otherNode,
		text:   "The address of {who} leads to another node",
		remedy: "Correct the name in DNS or the load balancer, or advertised.listeners of the node. Votes for this controller get lost until then.",
	},
	{
		name: "replaced-disk", severity: finding.Error, find: replacedDisk,
		text:   "{who} runs with a new log directory and therefore has no vote",
		remedy: "If the old disk is lost, remove the old voter and add the new one: kafka-metadata-quorum.sh remove-controller with the old directory id, then add-controller on the node.",
	},
	{
		name: "cut-off", severity: finding.Error, find: cutOff,
		text:   "{who} has no contact with the leader",
		remedy: "Check that this host can connect to the address of the leader. Firewalls, certificates and DNS are the usual causes.",
	},
	{
		name: "old-epoch", severity: finding.Error, find: oldEpoch,
		text:   "{who} has missed an election",
		remedy: "Check the network between it and the other controllers, in both directions.",
	},
	{
		name: "no-reserve", severity: finding.Error, find: noReserve,
		text:   "The next failure of a controller stops all changes in the cluster",
		remedy: "Repair or add controllers now, and do not restart the working ones before that.",
	},
	{
		name: "other-cluster", severity: finding.Error, find: otherCluster,
		text:   "{who} belongs to another cluster",
		remedy: "Compare cluster.id in its meta.properties with that of the other controllers. A new installation over old addresses is the usual cause.",
	},
	{
		name: "not-a-voter", severity: finding.Warning, find: notVoter,
		text:   "{who} runs, but is not a voter",
		remedy: "To give it a vote, run kafka-metadata-quorum.sh add-controller with the configuration of this node. Otherwise stop it: it does not make the cluster safer.",
	},
	{
		name: "slow-voter", severity: finding.Warning, find: slowVoter,
		text:   "{who} does not keep up with the leader",
		remedy: "Look for a slow disk, a slow network or long garbage collections on this host.",
	},
	{
		name: "slow-observer", severity: finding.Warning, find: slowObserver,
		text:   "{who} works with old metadata",
		remedy: "Look at the log of this node. If it has been shut down for good, this disappears after five minutes.",
	},
	{
		name: "unregistered", severity: finding.Warning, find: unregistered,
		text:   "{who} is a voter, but has not registered, which blocks upgrades of features",
		remedy: "Start it, or remove it from the voters if it no longer exists.",
	},
	{
		name: "mixed-releases", severity: finding.Warning, find: mixedReleases,
		text:   "{who} runs an older release than other controllers, which blocks upgrades of features",
		remedy: "Finish the upgrade of all controllers before you run kafka-features.sh upgrade.",
	},
	{
		name: "old-features", severity: finding.Warning, find: oldFeatures,
		text:   "{who} has not applied the latest change of features",
		remedy: "It does not follow the metadata log. Look for errors in its log, and restart it.",
	},
	{
		name: "old-snapshot", severity: finding.Warning, find: oldSnapshot,
		text:   "The metadata have no recent snapshot, so the log grows and restarts become slow",
		remedy: "Look for errors about snapshots in the log of the leader, and for a full disk.",
	},
	{
		name: "single-voter", severity: finding.Notice, find: singleVoter,
		text:   "{who} is the only voter: without it, nothing in the cluster can change, and without its disk the cluster is lost",
		remedy: "Use three controllers for production.",
	},
	{
		name: "static-voters", severity: finding.Notice, find: staticVoters,
		text:   "The voters are fixed in controller.quorum.voters, so a controller cannot be replaced while the cluster runs",
		remedy: "From Kafka 4.1 on, kafka-features.sh upgrade --feature kraft.version=1 changes that.",
	},
}
