package frameworks_test

import (
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/interop/lab"
)

var streams = &program{jars: []string{"org.slf4j:slf4j-simple:1.7.36", "org.apache.kafka:kafka-streams:" + lab.Newest}, main: "Streams"}

const (
	running      = `State transition from REBALANCING to RUNNING`
	exactlyOnce  = "processing.guarantee=exactly_once_v2 commit.interval.ms=2000 "
	newProtocol  = "group.protocol=streams "
	shortSession = "session.timeout.ms=6000 heartbeat.interval.ms=2000"
)

func streamsScenarios() []scenario {
	noSourceFound := expectation{`^error: .*a source topic is missing`, `-source-in`, `!repartition", which does not exist`}
	noTasks := expectation{`^(GROUP (.+\n)+\n)*error: .*gets no tasks`} // doctor first shows the state at its start
	noSpare := healthy("!idle-members")
	return []scenario{
		{name: "streams-standby", program: streams, play: standby(exactlyOnce), report: healthy(), doctor: noSpare, logged: healthy()},
		{name: "streams-new-standby", program: streams, play: standby(exactlyOnce + newProtocol), report: healthy(), doctor: noSpare, logged: healthy()},
		{name: "streams-warm-up", program: streams, play: warmUp, report: healthy("!producer-lingers"), doctor: healthy(), logged: healthy()},
		{
			name: "streams-restore", program: streams, play: restore,
			report: expectation{`restores state from \S+-changelog/0`, `active tasks 0_0 and 1_0`, `!thread dump`},
			doctor: expectation{`restores its state`},
		},
		{
			name: "streams-restart", program: streams, play: restart,
			report: expectation{`^warning: .* for the session of a stopped instance`, `group\.instance\.id`},
			doctor: expectation{`waits for the session`},
		},
		{name: "streams-no-source", program: streams, play: noSource, report: noSourceFound, logged: expectation{`streams-missing-topic`}},
		{name: "streams-new-no-source", program: streams, play: noNewSource, report: noSourceFound, doctor: noTasks},
		{
			name: "streams-new-join", program: streams, play: unequalJoin,
			report: expectation{`^error: .*wrong number of partitions`, `-in=2, \S+-users=3`},
			doctor: noTasks,
			logged: expectation{`^error: .*\[streams-partitions\]`},
		},
		{
			name: "streams-grown", program: streams, play: grownInput,
			report: expectation{`^error: .*\[streams-partitions\]`, `-in" \(3 partitions\)`, `-repartition" \(1 partition\)`, `application-reset`},
			doctor: expectation{`\[streams-partitions\]`},
			logged: expectation{`\[streams-partitions\]`},
		},
		{
			name: "streams-poison", program: streams, play: poisonedStream,
			report: expectation{`^warning: .* stopped at streams-poison-in/0, offset 15`},
			doctor: expectation{`streams-poison-in/0, offset 15`},
			logged: expectation{`^error: .*record`},
		},
		{
			name: "streams-slow", program: streams, play: slowTransaction,
			report: expectation{`longer than its timeout of 10 s`, `producer\.transaction\.timeout\.ms`, `!deserializer|stop the group first`},
			doctor: expectation{`its timeout is 10 s`, `producer\.transaction\.timeout\.ms`, `!Lower its`},
			logged: expectation{`^error: .*\[transaction-timeout\]`, `transaction\.timeout\.ms`, `!producer-fenced|streams-thread-died`},
		},
	}
}

// standby runs two instances for one partition, so that one has only a standby task.
func standby(settings string) func(*stage) {
	return func(s *stage) {
		s.feed(s.topic("in", 1), nil)
		s.topic("users", 1)
		s.topic("out", 1)
		s.configureGroup("streams.num.standby.replicas", "1")
		args := s.with(settings + "topology=join num.standby.replicas=1")
		s.start(args...)
		s.await(1, running)
		s.start(args...)
		s.await(1, `New standby tasks: \[0_0\]`)
		s.watch(15)
	}
}

// warmUp adds an instance that gets its tasks only after it has copied their state.
func warmUp(s *stage) {
	s.feed(s.topic("in", 2), nil)
	args := s.with("acceptable.recovery.lag=0 probing.rebalance.interval.ms=60000 commit.interval.ms=3000")
	s.start(args...)
	s.await(12, processed)
	s.start(args...)
	s.await(1, `Triggering the followup rebalance scheduled for`)
	s.watch(10)
}

// restore starts an instance without its state, which it reads slowly.
func restore(s *stage) {
	s.feed(s.topic("in", 1), nil)
	const settings = "commit.interval.ms=1000 statestore.cache.max.bytes=0 " + shortSession
	first := s.start(s.with(settings)...)
	s.await(30, processed)
	s.stop(first)
	s.start(s.with(settings + " restore.seconds=4 restore.consumer.max.poll.records=1 restore.consumer.max.partition.fetch.bytes=1")...)
	s.await(2, "restored up to")
	s.watch(20)
}

func noSource(s *stage) {
	s.start(s.with("")...)
	s.await(1, "to ERROR")
}

func noNewSource(s *stage) {
	s.start(s.with(newProtocol)...)
	s.await(1, "MISSING_SOURCE_TOPICS|are missing")
	s.watch(10)
}

// restart starts an instance while the session of the last one lasts.
func restart(s *stage) {
	s.feed(s.topic("in", 1), nil)
	first := s.start(s.with("")...)
	s.await(1, processed)
	s.stop(first)
	s.start(s.with("")...)
	s.await(2, "State transition from CREATED to REBALANCING")
	s.watch(20)
	s.await(25, processed)
}

func unequalJoin(s *stage) {
	s.feed(s.topic("in", 2), nil)
	s.topic("users", 3)
	s.topic("out", 1)
	s.start(s.with(newProtocol + "topology=join")...)
	s.await(1, "same number of partitions")
	s.watch(10)
}

// grownInput adds partitions to the input, which the internal topics then lack.
func grownInput(s *stage) {
	input := s.topic("in", 1)
	s.start(s.with("metadata.max.age.ms=3000 commit.interval.ms=2000 " + shortSession)...)
	s.await(1, running) // after a slow start, it would read all records before its first commit
	s.feed(input, nil)
	s.await(10, processed)
	grow := &kmsg.CreatePartitionsRequest{Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: input, Count: 3}}, TimeoutMillis: 10_000}
	lab.Ask(s.admin, grow, func(r *kmsg.CreatePartitionsResponse) error { return kerr.ErrorForCode(r.Topics[0].ErrorCode) })
	s.await(1, "to ERROR")
	s.watch(10)
}

func poisonedStream(s *stage) {
	s.topic("out", 1)
	input := s.topic("in", 1)
	s.start(s.with("topology=copy commit.interval.ms=500")...)
	s.await(1, running) // after a slow start, it would get the bad record together with earlier ones
	s.feed(input, map[int]string{15: "fifteen"})
	s.await(1, "to ERROR")
	s.watch(20)
}

// slowTransaction has a record that takes longer than a transaction may.
func slowTransaction(s *stage) {
	s.topic("out", 1)
	s.feed(s.topic("in", 1), map[int]string{1: "-14"})
	s.start(s.with(exactlyOnce + "topology=copy")...)
	s.await(2, "processing -14")
	s.watchJob(30)
	s.await(3, "processing -14")
}

// configureGroup sets a setting of the group of the scenario.
func (s *stage) configureGroup(name, value string) {
	const groupResource = 32
	request := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: groupResource, ResourceName: s.name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Value: &value}},
	}}}
	lab.Ask(s.admin, request, func(r *kmsg.IncrementalAlterConfigsResponse) error {
		return kerr.ErrorForCode(r.Resources[0].ErrorCode)
	})
}
