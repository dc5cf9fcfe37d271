package frameworks_test

import (
	"net"
	"strings"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

var mirrorMaker = &program{jars: connectWorker.jars, main: "org.apache.kafka.connect.mirror.MirrorMaker", flags: connectWorker.flags}

func mirrorScenarios() []scenario {
	return []scenario{
		{
			name: "mirror-healthy", program: mirrorMaker, play: sameNames, doctor: healthy(), logged: healthy(),
			report: healthy(`Checked 2 clusters`, `!cannot be told apart`, `!authorizer\.class\.name`),
		},
		{
			name: "mirror-too-large", program: mirrorMaker, play: largeRecord,
			report: expectation{`too large for mirror-too-large-in/0`, `"MirrorSourceConnector-0" has FAILED`, `max\.message\.bytes`},
			doctor: expectation{`error: Task "MirrorSourceConnector-0" has FAILED`, `RecordTooLargeException`, `TARGET\.producer\.`},
		},
	}
}

// startMirror copies the topic NAME-in under the same name from the cluster of the stage to a new one, whose batches
// can have 2,000 bytes in that topic. Doctor then watches the new cluster.
func (s *stage) startMirror(odd map[int]string) {
	target := lab.ForTest(s.T, lab.Options{Release: lab.Newest, Combined: true, Listeners: map[string]string{toolListener: "PLAINTEXT"}}).Brokers()[0]
	s.tools = target.Listeners[toolListener]
	admin, err := lab.NewAdmin(s.Context(), s.tools, "admin", func(err error) { s.Error(err) })
	tool.Require(s, err)
	defer admin.Close()
	copied := lab.NewTopic(s.name+"-in", 1, map[string]string{"max.message.bytes": "2000"})
	copied.ReplicationFactor = 1
	admin.Create(copied)

	_, sourcePort, _ := net.SplitHostPort(s.addr)
	_, targetPort, _ := net.SplitHostPort(target.Addr)
	s.recorder, err = lab.Record([]string{sourcePort, targetPort})
	tool.Require(s, err)
	s.Cleanup(s.recorder.Stop)

	s.feed(s.topic("in", 1), odd)
	s.readCommitted(s.name + "-in")
	lines := []string{
		"clusters=old,new", "old.bootstrap.servers=" + s.addr, "new.bootstrap.servers=" + target.Addr, "old->new.enabled=true",
		"old->new.topics=" + s.name + "-in", "new->old.emit.heartbeats.enabled=false", "plugin.discovery=service_load",
		"replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy", "sync.topic.configs.enabled=false",
		"sync.group.offsets.enabled=true", "offset.lag.max=0", "offset.storage.partitions=1", "status.storage.partitions=1",
		"fetch.max.wait.ms=2000", "replication.factor=1", "new.producer.batch.size=1000",
	}
	for _, name := range []string{"emit.heartbeats", "emit.checkpoints", "sync.group.offsets", "refresh.groups"} {
		lines = append(lines, name+".interval.seconds=5")
	}
	for _, name := range []string{"checkpoints.topic", "heartbeats.topic", "offset-syncs.topic", "config.storage", "offset.storage", "status.storage"} {
		lines = append(lines, name+".replication.factor=1")
	}
	s.start(s.properties(lines...))
}

func sameNames(s *stage) {
	s.startMirror(nil)
	s.await(1, "replicating 1 topic-partitions")
	s.watch(20, "--group", "old-mm2")
}

func largeRecord(s *stage) {
	// If a small record follows a large one in its batch, the producer splits that for ever.
	large := strings.Repeat("large", 1000)
	s.startMirror(map[int]string{25: large, 26: large})
	s.await(1, "Task is being killed")
	s.watch(3, "--group", "old-mm2")
}
