package exam

import (
	"time"

	"github.com/kscope/kscope/interop/apps"
)

func consumerMistakes() []fault {
	const behind = `\blag|behind|backlog|keep up`
	return []fault{
		{name: "slow-database", lasts: true, inject: func(r *run) {
			r.readers[0].resume(habit{work: time.Duration(r.between(100, 160)) * time.Millisecond})
			r.wait(25)
		}, names: behind + `|(consumer|group|member).*slow`, never: blamesOthers},

		{name: "deadlock", lasts: true, inject: func(r *run) {
			r.readers[0].halt()
			r.wait(25)
		}, names: behind + `|stuck|stopped|stands|no progress|(not|no longer) (read|fetch|commit)`, never: blamesOthers},

		{name: "consumer-gone", lasts: true, inject: func(r *run) {
			r.stopReading()
			r.wait(25)
		}, names: behind + `|no (member|consumer)|stopped|\bleft\b|empty|unread|(not|no longer) read`, never: blamesOthers},

		{name: "hot-key", lasts: true, habit: habit{work: 25 * time.Millisecond}, prelude: func(r *run) {
			r.read(r.habit)
			r.read(r.habit)
			r.wait(6)
		}, inject: func(r *run) {
			r.write(load{count: 16, partitions: []int32{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2}})
			r.wait(22)
		}, names: `skew|\bhot\b|uneven|(most|\d+ ?%) of .*records|(` + behind + `).*(/0|partition 0)|(/0|partition 0).*(` + behind + `)`, symptom: behind, never: blamesOthers},

		{name: "crash-loop", role: reader, inject: func(r *run) {
			for range 6 {
				m := r.read(r.habit)
				r.wait(3)
				m.stop()
			}
		}, names: `rebalanc|joins|restart`, symptom: saysLate + "|" + saysReread, never: blamesOthers},

		{name: "large-min-bytes", needsTraffic: true,
			lasts: true, libraries: without(apps.KafkaGo), consumer: apps.Settings{MinBytes: 500_000, WaitMs: 8000}, inject: func(r *run) { r.wait(20) },
			names: `min.?bytes`, symptom: saysLate, never: blamesOthers + "|" + blamesConsumer},
	}
}

func commitMistakes() []fault {
	restarts := func(r *run) {
		for range 3 {
			r.stopReading()
			r.read(r.habit)
			r.wait(7)
		}
	}
	return []fault{
		{name: "never-commits", role: reader, habit: habit{commitEvery: time.Hour}, inject: restarts,
			names: saysReread + `|(never|not|no) commit`, never: blamesOthers + "|skipped"},

		{name: "commits-last-offset", role: reader, habit: habit{shift: -1}, inject: restarts,
			names: `one (short|less|below|behind|too)|off by one|last (record|offset)|` + saysReread, never: blamesOthers + "|skipped"},

		{name: "commits-wrong-offset", role: reader, causes: skipped, inject: func(r *run) {
			r.quiesce()
			m := r.readers[0]
			m.halt()
			m.store([]apps.Record{{Offset: r.admin.Ends(r.Topic, partitions)[0] + int64(r.between(12, 30))}})
			r.stopReading()
			r.write(r.load)
			r.wait(6)
			r.read(r.habit)
		}, names: saysSkipped, symptom: `commit.*(ahead|beyond|past)`, never: blamesOthers},
	}
}

func producerMistakes() []fault {
	never := blamesOthers + "|" + blamesConsumer
	return []fault{
		{name: "outbox-replayed", causes: duplicated, inject: func(r *run) {
			r.stopProducer()
			r.startProducer()
			r.send(r.recent[len(r.recent)-r.between(10, 40):])
			r.write(r.load)
		}, names: saysDuplicated, never: never},

		{name: "fire-and-forget", needsTraffic: true,
			role: writer, causes: notStored, config: map[string]string{"max.message.bytes": "4000"},
			libraries: without(apps.KafkaJS, apps.AioKafka), producer: apps.Settings{Plain: true, Acks: "0"}, inject: func(r *run) {
				for range 4 {
					r.stopWriting()
					r.send(r.newRecords(load{count: 1, size: 9000}, time.Now()))
					r.write(r.load)
					r.wait(3)
				}
			}, names: `not stored|acks ?= ?0|` + saysLost, symptom: `closed`, never: never},

		{name: "producer-for-each-record", role: writer, inject: func(r *run) {
			for end := time.Now().Add(15 * time.Second); r.ctx.Err() == nil && time.Now().Before(end); {
				r.stopProducer()
				r.startProducer()
				r.send(r.newRecords(load{count: 1, size: 100}, time.Now()))
				r.pause(100 * time.Millisecond)
			}
			r.write(r.load)
		}, names: `new (connection|producer)|connections|connects|producer ids`, never: never},

		{name: "retries-to-own-topic", lasts: true, inject: func(r *run) {
			again := r.start(reader, r.producer)
			r.readers[0].resume(habit{after: func(m apps.Record) {
				if id := idOf(m.Value); id%40 == 0 {
					r.journal.update([]apps.Record{m}, func(e *Entry) { e.Forwarded = true })
					_, _ = again.call(apps.Send, apps.Record{Key: keyOf(m.Partition, id), Value: m.Value, Partition: m.Partition})
				}
			}})
			r.wait(20)
		}, names: `loop|feeds?\b|own (topic|records|output)|writes .*back|` + saysDuplicated, symptom: saysLate, never: blamesOthers},
	}
}

func transactionMistakes() []fault {
	never := blamesOthers + "|" + blamesConsumer
	able, transactional := without(apps.KafkaGo), apps.Settings{Transaction: "yes"}
	return []fault{
		{name: "reads-aborted", needsTraffic: true,
			libraries: able, causes: aborted, producer: transactional, inject: func(r *run) {
				r.write(load{abortEvery: r.between(3, 6)})
				r.wait(10)
				r.write(r.load)
			}, names: `abort`, never: never},

		{name: "forgotten-transaction", libraries: able, lasts: true, consumer: apps.Settings{Committed: true}, inject: func(r *run) {
			a := r.start("batch", transactional)
			_, _ = a.call(apps.Begin)
			_, _ = a.call(apps.Send, apps.Record{Value: []byte(`{"batch":"begins"}`)})
			r.wait(35)
		}, names: `transaction`, symptom: saysLate, never: never, useless: tunesMachines},

		{name: "shared-transactional-id", libraries: able, lasts: true, producer: transactional, consumer: apps.Settings{Committed: true}, inject: func(r *run) {
			_, _ = r.start("standby", transactional).call(apps.Begin)
			r.wait(12)
		}, names: `fenc|same transactional`, symptom: `not stored|reject|abort|epoch`, never: never},
	}
}
