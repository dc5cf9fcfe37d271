package exam

import (
	"slices"

	"github.com/kscope/kscope/interop/apps"
)

// The areas of faults.
const (
	network        = "network"
	broker         = "broker"
	administration = "administration"
	client         = "client"
	healthy        = "healthy"
)

// The roles of clients, which are part of their ids.
const (
	writer = "writer"
	reader = "reader"
)

// fault is something that goes wrong, or in the area healthy something that only looks so.
type fault struct {
	name, area string
	libraries  []string // with which it can happen; nil for all
	role       string   // of the clients that a capture at the client has; "" for all
	spread     bool     // a capture at one broker cannot show it
	delays     bool     // it makes the sends slow, as all faults of the network do
	unsent     bool     // only a capture at the client can
	login      bool     // the clients are a user to whom ACLs apply
	remote     bool     // the clients are behind a link

	// needsTraffic reports that no request for the state of the cluster shows it, as for all faults of the network.
	needsTraffic bool

	config             map[string]string // of the topic
	replicas           int               // of the first partition; 0 for three
	producer, consumer apps.Settings
	load               load
	habit              habit
	prelude            func(*run) // steps before the onset, which take time but are not yet the fault; can be nil
	inject             func(*run)
	lasts              bool  // the group does not catch up after inject
	causes             class // of damage, without which the run is void

	// Regular expressions for warnings, which ignore case. {broker} is the leader of the first partition.
	names   string // the damage or the party, in the headline or the evidence
	symptom string // only that something is wrong
	never   string // in the headline
	useless string // in the remedy
}

// Parts of expectations.
const (
	saysLost       = `\blost\b|\bgone\b|overwritten|truncated`
	saysSkipped    = `skip|never (read|delivered|received)|not (read|delivered)|unread|before .* read`
	saysDuplicated = `duplicat|(stored|written) (twice|again|more than once)`
	saysReread     = `re-?read|(read|reads|fetched|fetches|delivered|received|processed)\b.* (again|twice|\d+ times)|(went|goes|moved|set) back|rew[io]u?nd`
	saysLate       = `\blag|behind|backlog|\blate\b|timed? ?out|stall|slow|waits?\b|waited|stuck|stopped`
	saysPath       = `network|\bpath\b|\blink\b|firewall`

	blamesNetwork    = `network|packets|\bpath\b|\blink\b`
	blamesSlowBroker = `broker \S+( at \S+| \S+)? (is slow|was slow|paused|stalled)`
	blamesBroker     = blamesSlowBroker + `|broker \S+( at \S+| \S+)? (died|is down|stopped|failed)`
	blamesConsumer   = `(consumer|group|member) .*(too slow|is slow)|poison pill|cannot process`
	tunesMachines    = `process faster|add consumers|compare the disks`
)

func allLibraries() []string {
	return []string{apps.FranzGo, apps.Sarama, apps.KafkaGo, apps.Librdkafka, apps.KafkaPython, apps.KafkaJS, apps.AioKafka}
}

func without(names ...string) []string {
	return slices.DeleteFunc(allLibraries(), func(name string) bool { return slices.Contains(names, name) })
}

func faults() (all []fault) {
	add := func(area string, more ...[]fault) {
		for _, f := range slices.Concat(more...) {
			f.area, f.remote, f.delays = area, f.remote || area == network, f.delays || area == network
			f.needsTraffic = f.needsTraffic || area == network
			all = append(all, f)
		}
	}
	add(network, degradedPaths(), brokenPaths())
	add(broker, slowBrokers(), deadBrokers())
	add(administration, offsetChanges(), topicChanges(), limitChanges())
	add(client, consumerMistakes(), commitMistakes(), producerMistakes(), transactionMistakes())
	add(healthy, oddLoads(), oddEvents())
	return all
}

func findFault(name string) (fault, bool) {
	all := faults()
	i := slices.IndexFunc(all, func(f fault) bool { return f.name == name })
	if i < 0 {
		return fault{}, false
	}
	return all[i], true
}
