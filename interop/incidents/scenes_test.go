package incidents_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/lab"
)

// forever is an offset that no topic reaches. A scene with a mistake is canceled when it has been found.
const forever = 1 << 30

// lasting is the time of a healthy scene, which is longer than the rules need to see most problems.
const lasting = 14 * time.Second

func consumerScenes() []scene {
	return []scene{
		{name: "slow", library: kafkaPython, rule: "slow-poll", subject: "group", partitions: 1, run: slowAlone, except: []string{franzGo, saramaGo, kafkaJS}},
		// KafkaJS keeps sending heartbeats while any broker has no records for it.
		{name: "blocked", library: kafkaJS, rule: "session-expired", subject: "group", partitions: 3, run: slowAlone, except: []string{franzGo, saramaGo, kafkaPython, aioKafka}},
		{name: "late", library: franzGo, rule: "slow-poll", subject: "group", partitions: 2, run: missesRebalance, except: []string{kafkaJS}},
		{name: "loop", library: aioKafka, rule: "rebalance-loop", subject: "group", partitions: 2, run: rebalanceLoop},
		{name: "assignors", library: saramaGo, rule: "assignor-mismatch", subject: "group", partitions: 2, run: func(p *play) {
			p.fill(events(5)...)
			old := p.consumer("old", settings{})
			old.readUntil(0)
			defer old.reads()()
			p.consumer("new", settings{OtherAssignor: true}).readUntil(forever)
		}},
		{name: "static", library: franzGo, rule: "duplicate-instance-id", subject: "group", partitions: 2, except: []string{kafkaJS}, run: func(p *play) {
			defer p.feed(2)()
			first := p.consumer("first", settings{Instance: "indexer"})
			first.readUntil(0)
			defer first.reads()()
			p.consumer("second", settings{Instance: "indexer"}).readUntil(forever)
		}},
		{name: "idle", library: kafkaJS, rule: "idle-members", subject: "group", partitions: 1, run: func(p *play) {
			defer p.feed(1)()
			defer p.consumer("a", settings{}).reads()()
			defer p.consumer("b", settings{}).reads()()
			p.consumer("c", settings{}).readUntil(forever)
		}},
		{name: "lag", library: saramaGo, rule: "lag-growing", subject: "group", partitions: 1, run: func(p *play) {
			defer p.feed(25)()
			p.consumer("slow", settings{}).readFor(time.Hour, time.Second/10)
		}},
		{name: "poison", library: kafkaPython, rule: "stuck", subject: "group", partitions: 1, run: func(p *play) { poison(p, false) }},
		{name: "crash", library: aioKafka, rule: "stuck", subject: "group", partitions: 1, run: func(p *play) { poison(p, true) }},
		{name: "deleted", library: aioKafka, rule: "offset-reset", subject: "group", partitions: 1, run: func(p *play) {
			p.fill(events(100)...)
			p.SetOffsets(p.name, p.name, 10)
			p.DeleteRecords(p.name, 40)
			p.consumer("back", settings{Latest: true}).readUntil(forever)
		}},
		{name: "latest", library: saramaGo, rule: "starts-at-latest", subject: "group", partitions: 1, run: func(p *play) {
			p.fill(events(10)...)
			p.consumer("new", settings{Latest: true}).readUntil(forever)
		}},
		{name: "storm", library: franzGo, rule: "metadata-storm", subject: "client", partitions: 1, except: []string{saramaGo}, run: func(p *play) {
			a := p.consumer("api", settings{})
			for p.ctx.Err() == nil {
				a.do(topics)
				pace.Wait(p.ctx, time.Second/20)
			}
		}},
	}
}

func slowAlone(p *play) {
	p.fill(events(20)...)
	a := p.consumer("slow", settings{PollMs: 3000, SessionMs: 3000})
	a.readFor(time.Hour, 6*time.Second)
}

// missesRebalance has a member that is busy with a record while another one joins.
func missesRebalance(p *play) {
	defer p.feed(2)()
	s := settings{PollMs: 4000, SessionMs: 8000}
	a := p.consumer("slow", s)
	a.readUntil(0)
	other := p.consumer("other", s)
	other.readUntil(0) // only after the coordinator has given up on the slow one
	defer other.reads()()
	a.readUntil(forever)
}

func rebalanceLoop(p *play) {
	defer p.feed(4)()
	s := settings{SessionMs: 6000}
	steady := p.consumer("steady", s)
	steady.readUntil(0)
	defer steady.reads()()
	for p.ctx.Err() == nil {
		check := p.consumer("healthcheck", s)
		check.readUntil(0)
		check.stop()
		pace.Wait(p.ctx, time.Second)
	}
}

// poison has a consumer that fails at offset 7, and then tries again or restarts.
func poison(p *play, restarts bool) {
	p.fill(events(30)...)
	a := p.consumer("worker", settings{})
	for p.ctx.Err() == nil {
		a.readUntil(7)
		pace.Wait(p.ctx, time.Second)
		a.do(fail)
		if restarts {
			a.stop()
			a = p.consumer("worker", settings{})
		}
	}
}

func producerScenes() []scene {
	return []scene{
		{name: "open", library: kafkaJS, rule: "open-transaction", subject: "topic", partitions: 1, run: func(p *play) {
			hanging := p.start("hanging", settings{Transaction: p.name})
			_ = hanging.do(begin) && hanging.do(send, events(1)...)
			defer p.feed(2)()
			p.consumer("reader", settings{Committed: true}).readUntil(forever)
		}},
		{name: "fenced", library: saramaGo, rule: "producer-fenced", subject: "transaction", partitions: 1, run: func(p *play) {
			a := p.start("a", settings{Transaction: p.name})
			_ = a.do(begin) && a.do(send, events(1)...)
			b := p.start("b", settings{Transaction: p.name})
			_ = b.do(begin) && b.do(send, events(1)...) && b.do(commit)
			a.do(commit)
		}},
		{name: "timeout", library: kafkaPython, rule: "transaction-timeout", subject: "transaction", partitions: 1, run: func(p *play) {
			a := p.producer(settings{Transaction: p.name, TransactionMs: 3000})
			_ = a.do(begin) && a.do(send, events(1)...)
			pace.Wait(p.ctx, 8*time.Second)
			_ = a.do(send, events(1)...) && a.do(commit)
		}},
		{name: "large", library: franzGo, rule: "message-too-large", subject: "topic", partitions: 1, config: map[string]string{"max.message.bytes": "20000"}, run: func(p *play) {
			value := make([]byte, 45_000)
			rand.Read(value)
			a := p.producer(settings{})
			_ = a.do(send, events(3)...) && a.do(send, record{Value: value})
		}},
		{name: "missing_topic", library: kafkaJS, rule: "unknown-topic", subject: "topic", run: func(p *play) {
			p.Create(lab.NewTopic(strings.ReplaceAll(p.name, "_", "."), 1, nil)) // brokers do not create a topic that differs only in this
			p.producer(settings{}).do(send, events(1)...)
		}},
		{name: "formats", library: aioKafka, rule: "mixed-formats", subject: "topic", partitions: 1, run: func(p *play) {
			p.fill(slices.Repeat([]record{{Value: []byte("\x00\x00\x00\x00\x29\x06abc\x02")}}, 12)...)
			p.start("backfill", settings{}).do(send, events(1)...)
		}},
		{name: "hashes", library: kafkaJS, rule: "partitioner-mismatch", subject: "topic", partitions: 6, except: []string{saramaGo}, run: func(p *play) {
			same := events(20)
			p.fill(same...)
			p.startWith(saramaGo, "other", settings{}).do(send, same...)
		}},
		{name: "hot", library: kafkaPython, rule: "hot-key", subject: "topic", partitions: 6, run: func(p *play) {
			p.fill(append(events(10), slices.Repeat([]record{{Key: "default", Value: []byte("{}")}}, 300)...)...)
		}},
		{name: "churn", library: franzGo, rule: "producer-per-record", subject: "client", partitions: 1, run: func(p *play) {
			for p.ctx.Err() == nil {
				p.fill(events(1)...)
			}
		}},
		{name: "twice", library: saramaGo, rule: "resent-batches", subject: "topic", partitions: 1, except: []string{aioKafka}, run: func(p *play) {
			a := p.producer(settings{Addr: p.addrs(relayed), Plain: true, TimeoutMs: 3000})
			a.do(send, events(1)...)
			for range 2 {
				a.do(send, record{Value: fmt.Appendf(nil, "%s %s", loseResponse, rand.Text())})
			}
		}},
		{name: "forgotten", library: aioKafka, rule: "idle-drop", subject: "client", partitions: 1, run: func(p *play) {
			a := p.producer(settings{Addr: p.addrs(relayed), TimeoutMs: 3000})
			for p.ctx.Err() == nil {
				if a.do(send, events(1)...) {
					pace.Wait(p.ctx, forgetAfter+time.Second)
				}
			}
		}},
		{name: "quota", library: franzGo, rule: "throttled", subject: "client", partitions: 1, run: func(p *play) {
			for a := p.producer(p.as("bulk")); p.ctx.Err() == nil; {
				a.do(send, events(300)...)
			}
		}},
	}
}

// accessScenes are about clients that get no further than their first requests.
func accessScenes() []scene {
	tries := func(of func(*play) settings) func(*play) {
		return func(p *play) {
			for p.ctx.Err() == nil {
				a := p.producer(of(p))
				a.do(send, events(1)...)
				a.stop()
				pace.Wait(p.ctx, time.Second)
			}
		}
	}
	login := func(listener, mechanism, password string) func(*play) {
		return tries(func(p *play) settings {
			return settings{Addr: p.addrs(listener), Mechanism: mechanism, User: "reports", Password: password}
		})
	}
	connect := func(listener string, tls bool) func(*play) {
		return tries(func(p *play) settings { return settings{Addr: p.addrs(listener), TLS: tls} })
	}
	return []scene{
		{name: "acl", library: kafkaPython, rule: "not-authorized", subject: "group", partitions: 1, run: func(p *play) {
			p.consumer("reader", p.as("reports")).readUntil(0)
		}},
		{name: "password", library: aioKafka, rule: "authentication-rejected", subject: "client", partitions: 1, run: login(sasl, "PLAIN", "wrong")},
		{name: "mechanism", library: franzGo, rule: "authentication-rejected", subject: "client", partitions: 1, run: login(sasl, "SCRAM-SHA-512", password)},
		{name: "needless", library: kafkaJS, rule: "authentication-rejected", subject: "client", partitions: 1, run: login(plaintext, "PLAIN", password)},
		{name: "anonymous", library: saramaGo, rule: "authentication-missing", subject: "client", partitions: 1, run: connect(sasl, false)},
		{name: "plain", library: kafkaPython, rule: "tls-failed", subject: "tls-required", partitions: 1, run: connect(secure, false)},
		{name: "encrypted", library: saramaGo, rule: "tls-failed", subject: "tls-not-offered", partitions: 1, run: connect(plaintext, true)},
		{name: "untrusted", library: franzGo, rule: "tls-failed", subject: "untrusted-certificate", partitions: 1, run: connect(secure, true)},
		{name: "address", library: franzGo, rule: "unreachable-address", subject: "client", partitions: 3, run: func(p *play) {
			for a := p.producer(settings{Addr: p.addrs(misplaced)}); p.ctx.Err() == nil; {
				a.do(send, events(30)...)
			}
		}},
	}
}

func healthyScenes() []scene {
	return []scene{
		{name: "deploy", library: kafkaPython, partitions: 6, run: deploy},
		{name: "backlog", library: saramaGo, partitions: 1, run: func(p *play) {
			p.fill(events(500)...)
			defer p.feed(2)()
			for a := p.consumer("reader", settings{}); p.ctx.Err() == nil && a.call(next) < 550; {
				pace.Wait(p.ctx, time.Second/70)
			}
		}},
		{name: "transactions", library: kafkaJS, partitions: 2, run: func(p *play) {
			defer p.consumer("reader", settings{Committed: true}).reads()()
			a := p.producer(settings{Transaction: p.name})
			defer p.meanwhile(0, func() { _ = a.do(begin) && a.do(send, events(2)...) && a.do(commit) })()
			pace.Wait(p.ctx, lasting)
		}},
		{name: "created", library: aioKafka, run: func(p *play) {
			defer p.feed(2)()
			p.consumer("reader", settings{}).readFor(lasting, 0)
		}},
	}
}

// deploy replaces three consumers one after another.
func deploy(p *play) {
	defer p.feed(6)()
	var running []func()
	for i := range 6 {
		if i >= 3 {
			running[i-3]()
		}
		running = append(running, p.consumer(fmt.Sprint("pod-", i), settings{}).reads())
		pace.Wait(p.ctx, time.Duration(min(i, 3)+1)*time.Second)
	}
}

// steady reads and writes until it is canceled.
func steady(p *play) {
	defer p.feed(3)()
	p.consumer("reader", settings{}).readUntil(forever)
}
