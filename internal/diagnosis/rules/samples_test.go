package rules_test

import (
	"fmt"
	"slices"
	"time"
)

const second = time.Second

// pair returns a sample whose two scenes differ in one thing.
func pair(rule, text string, play func(s *scene, bad bool)) sample {
	return sample{rule, text, func(s *scene) { play(s, true) }, func(s *scene) { play(s, false) }}
}

// either returns the first value for a scene with the problem.
func either[T any](bad bool, with, without T) T {
	if bad {
		return with
	}
	return without
}

func allSamples() []sample {
	return slices.Concat(samples, requestSamples(), producerSamples(), groupSamples(), consumerSamples(), describedSamples())
}

func requestSamples() []sample {
	topic := func(s *scene, name string, code int) {
		s.Call("Metadata", 9, fmt.Sprintf(`{"topics":[{"name":%q}]}`, name), fmt.Sprintf(`{"topics":[{"name":%q,"errorCode":%d}]}`, name, code))
	}
	return []sample{
		pair("metadata-storm", `Client "app" asks for metadata 10 times a second`, func(s *scene, bad bool) {
			s.repeat(60, either(bad, second/10, second), func(int) { topic(s, "orders", 0) })
		}),
		pair("busy-polling", "Client \"app\" sends 100 fetches a second that return nothing", func(s *scene, bad bool) {
			s.repeat(250, second/100, func(i int) { s.read(either(bad, 0, i), either(bad, 0, 1), either(bad, 0, i+1)) })
		}),
	}
}

func producerSamples() []sample {
	start := func(s *scene, epoch int) {
		s.Call("InitProducerId", 4, `{"transactionalId":"tx","transactionTimeoutMs":2000}`, fmt.Sprintf(`{"producerId":7,"producerEpoch":%d}`, epoch))
	}
	inTransaction := func(s *scene, code int) {
		s.send(`"acks":-1,"transactionalId":"tx",`, 0, batchOf(fmt.Sprintf(idempotent, 0), "k=v"))
		s.stored(0, 0, code)
	}
	const avro = "k=\x00\x00\x00\x00\x29\x02a"
	return []sample{
		pair("message-too-large", `Client "app" sends batches that are too large for orders/0`,
			func(s *scene, bad bool) { s.write(0, 0, either(bad, 10, 0), batchOf("", "k=v")) }),
		pair("producer-fenced", `Client "app" was fenced, and cannot write with the transactional id "tx"`, func(s *scene, bad bool) {
			start(s, 0)
			inTransaction(s, 0)
			if s.wait(5 * second); bad {
				start(s.other("twin", brokerAddr), 2)
			}
			inTransaction(s, 47)
		}),
		pair("transaction-timeout", `Transaction "tx" of client "app" timed out, and was aborted`, func(s *scene, bad bool) {
			start(s, 0)
			inTransaction(s, 0)
			s.wait(either(bad, 5*second, second))
			inTransaction(s, 47)
		}),
		pair("open-transaction", `An open transaction has blocked orders/0 at offset 0 for 11 s`, func(s *scene, bad bool) {
			s.repeat(12, second, func(i int) {
				s.fetch(`"isolationLevel":1,`, 0, fmt.Sprintf(`"highWatermark":%d,"lastStableOffset":%d`, i+5, either(bad, 0, i)))
			})
		}),
		pair("mixed-formats", `The record at orders/0, offset 6 has another format than most of its topic`, func(s *scene, bad bool) {
			s.write(0, 0, 0, batchOf("", avro, avro, avro, avro, avro, avro))
			s.other("backfill", brokerAddr).write(0, 6, 0, batchOf("", either(bad, `k={"a":1}`, "k=")))
		}),
		pair("partitioner-mismatch", `Clients "app" and "java" write the same keys to different partitions of "orders"`, func(s *scene, bad bool) {
			s.single(6)
			if s.write(0, 0, 0, batchOf("", "a=1", "b=1")); !bad {
				s.single(12) // which moves keys too
			}
			s.other("java", brokerAddr).write(1, 0, 0, batchOf("", "a=2", "b=2"))
		}),
		pair("hot-key", `Partition orders/0 gets 90 % of the records, because most have the same key`, func(s *scene, bad bool) {
			s.single(4)
			s.repeat(200, 0, func(i int) {
				if bad && i%10 > 0 {
					s.write(0, i, 0, batchOf("", "default=v"))
				} else {
					s.write(1+i%3, i, 0, batchOf("", fmt.Sprint(i, "=v")))
				}
			})
		}),
		pair("resent-batches", `Client "app" sent 1 batch again, so orders/0 can have duplicates`, func(s *scene, bad bool) {
			s.send(`"acks":1,`, 0, batchOf(`"baseTimestamp":1000,`, "k=first"))
			s.wait(second)
			s.Close()
			s.other("app", brokerAddr).write(0, 1, 0, batchOf(`"baseTimestamp":2000,`, either(bad, "k=first", "k=second")))
		}),
		pair("producer-per-record", `Client "producer-N" created 12 producers for 12 records`, func(s *scene, bad bool) {
			s.repeat(12, second/10, func(i int) {
				p := s.other(fmt.Sprint("producer-", i), brokerAddr)
				p.Call("InitProducerId", 4, `{"transactionalId":null}`, `{}`)
				if p.write(0, i, 0, batchOf("", "k=v")); bad {
					p.Close()
				}
			})
		}),
		pair("no-acks", `Client "app" would not notice lost records: it writes with acks=0 to "orders"`, func(s *scene, bad bool) {
			s.send(either(bad, `"acks":0,`, `"acks":1,`), 0, batchOf("", "k=v"))
		}),
	}
}

func groupSamples() []sample {
	return []sample{
		pair("assignor-mismatch", `Client "app" cannot join group "billing": they have no assignor in common`, func(s *scene, bad bool) {
			s.Call("JoinGroup", 9, s.joining("", "sticky"), fmt.Sprintf(`{"errorCode":%d}`, either(bad, 23, 79)))
		}),
		pair("duplicate-instance-id", `Two consumers of group "billing" have the same group.instance.id "pod"`, func(s *scene, bad bool) {
			s.Call("Heartbeat", 4, `{"groupId":"billing","memberId":"m","groupInstanceId":"pod"}`, fmt.Sprintf(`{"errorCode":%d}`, either(bad, 82, 0)))
		}),
		pair("slow-poll", `Consumer "app" polled too late, and dropped out of group "billing"`, func(s *scene, bad bool) {
			s.epoch(0, 1)
			s.wait(either(bad, 4*second, second))
			s.epoch(-1, -1)
			s.epoch(0, 3)
		}),
		pair("session-expired", `The coordinator removed running consumer "app" from group "billing"`, func(s *scene, bad bool) {
			s.enter(1, true, "0")
			if s.wait(2 * second); !bad {
				s.leave()
			}
			s.wait(6 * second)
			s.beat(25)
		}),
		pair("rebalance-loop", `Consumer "check" kept joining and leaving group "billing"`, func(s *scene, bad bool) {
			s.enter(1, true, "0")
			s.repeat(3, second, func(i int) {
				visitor := s.other(either(bad, "check", fmt.Sprint("pod-", i)), brokerAddr)
				visitor.enter(2+2*i, true, "1")
				visitor.stay(8)
				visitor.leave()
				s.beat(27)
				s.enter(3+2*i, false, "0,1")
			})
		}),
		pair("mixed-subscriptions", `Group "billing" does not read orders/0: its members subscribe to different topics`, func(s *scene, bad bool) {
			s.subscribe(either(bad, "refunds", "orders"))
		}),
		pair("member-died", `Consumer "worker" stopped without leaving group "billing"`, func(s *scene, bad bool) {
			worker := s.other("worker", brokerAddr)
			if worker.enter(1, true, "0"); !bad {
				worker.leave()
			}
			s.wait(7 * second)
			s.lead(2)
		}),
		pair("idle-members", `Consumer "spare" of group "billing" got no partition`, func(s *scene, bad bool) {
			s.single(either(bad, 1, 2))
			spare := s.other("spare", brokerAddr)
			s.enter(1, true, "0")
			spare.enter(1, true, either(bad, "", "1"))
			spare.stay(12)
		}),
		pair("classic-protocol", `All members of group "billing" stop reading for each rebalance, 6.0 s so far`, func(s *scene, bad bool) {
			s.Call("ApiVersions", 0, `{}`, either(bad, `{"apiKeys":[{"apiKey":68,"maxVersion":1}]}`, `{}`))
			s.repeat(4, second, func(i int) {
				s.Request("JoinGroup", 9, s.joining("m", "range"))
				s.wait(2 * second)
				s.Respond(fmt.Sprintf(`{"generationId":%d,"memberId":"m","protocolName":"range"}`, i+1))
			})
		}),
	}
}

func consumerSamples() []sample {
	share := func(s *scene, deliveries int) {
		s.Call("ShareFetch", 1, `{"groupId":"jobs"}`, fmt.Sprintf(`{"acquisitionLockTimeoutMs":2000,"responses":[{"topicId":"AAAAAAAAAAAAAAAAAAAABQ","partitions":[`+
			`{"acquiredRecords":[{"firstOffset":3,"lastOffset":3,"deliveryCount":%d}]}]}]}`, deliveries))
	}
	return []sample{
		pair("stuck", `Group "billing" is stuck at orders/0, offset 7 (lag 5)`, func(s *scene, bad bool) {
			s.resume(7)
			if s.repeat(4, 2*second, func(int) { s.read(7, 5, 12) }); !bad {
				s.commit(12, 0)
			}
		}),
		pair("offset-reset", `Group "billing" skipped 90 records of orders/0: its offset was out of range`, func(s *scene, bad bool) {
			s.resume(10)
			s.fetch("", 10, fmt.Sprintf(`"errorCode":%d,"logStartOffset":40`, either(bad, 1, 0)))
			s.read(100, 0, 100)
		}),
		pair("starts-at-latest", `Group "billing" started at the end of orders/0, and misses up to 10 older records`, func(s *scene, bad bool) {
			s.resume(either(bad, -1, 10))
			s.Call("ListOffsets", 7, `{"replicaId":-1,"topics":[{"name":"orders","partitions":[{"timestamp":-1}]}]}`, `{"topics":[{"name":"orders","partitions":[{"offset":10}]}]}`)
			s.read(10, 0, 10)
		}),
		pair("stalled", `Group "billing" makes no progress at orders/0, offset 2 (lag 48)`, func(s *scene, bad bool) {
			s.enter(1, true, "0")
			s.read(0, 50, 50)
			s.commit(1, 0)
			s.commit(either(bad, 2, 49), 0) // the last offset is a marker
			if s.stay(20); !bad {
				s.read(50, 0, 50)
			}
		}),
		pair("lag-growing", `Group "billing" falls behind on orders/0 (lag 198)`, func(s *scene, bad bool) {
			s.repeat(11, second, func(i int) {
				s.read(i*20, 20, either(bad, (i+1)*20, 500)) // or it catches up
				s.commit((i+1)*2, 0)
			})
		}),
		pair("commit-per-record", `Group "billing" commits after each record of "orders", 10 times a second`, func(s *scene, bad bool) {
			s.repeat(60, second/10, func(i int) { s.commit((i+1)*either(bad, 1, 20), 0) })
		}),
		pair("share-lock-expired", `Client "app" of group "jobs" acknowledges after its acquisition lock has expired`, func(s *scene, bad bool) {
			share(s, 1)
			s.wait(3 * second)
			s.Call("ShareAcknowledge", 1, `{"groupId":"jobs"}`, fmt.Sprintf(`{"errorCode":%d}`, either(bad, 121, 0)))
		}),
		pair("share-redelivery", `Share group "jobs" got the record at AAAAAAAAAAAAAAAAAAAABQ/0, offset 3, 4 times`, func(s *scene, bad bool) {
			s.repeat(either(bad, 4, 2), second, func(i int) { share(s, i+1) })
		}),
	}
}
