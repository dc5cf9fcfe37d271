package exam

import (
	"net/netip"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/interop/apps"
)

// impair gives the link a shape for some seconds, and leaves it so.
func (r *run) impair(s shape, seconds int) {
	r.link.set(s)
	r.wait(seconds)
}

// concernsVictim reports whether a segment is from or to the leader of the first partition.
func (r *run) concernsVictim(s *pcap.Segment) bool {
	at := remoteAddr(r.nodes[0])
	return s.Src == at || s.Dst == at
}

func degradedPaths() []fault {
	never := blamesBroker + "|" + blamesConsumer
	return []fault{
		{name: "packet-loss", lasts: true, load: load{size: 1500}, inject: func(r *run) {
			r.impair(shape{loss: float64(r.between(12, 20)) / 100, delay: 10 * time.Millisecond}, 25)
		}, names: `retransmi|packet loss|(loses|lost|drops) .*(packets|segments)`, symptom: saysLate + "|" + saysPath, never: never, useless: tunesMachines},

		{name: "slow-link", lasts: true, load: load{size: 1500}, inject: func(r *run) {
			r.impair(shape{rate: r.between(9000, 14000)}, 25)
		}, names: saysPath + `|bandwidth|bit/s`, symptom: saysLate, never: never, useless: tunesMachines},

		{name: "far-failover", lasts: true, role: writer, inject: func(r *run) {
			r.impair(shape{delay: time.Duration(r.between(350, 450)) * time.Millisecond}, 25)
		}, names: saysPath + `|round.trip`, symptom: saysLate, never: never, useless: tunesMachines},

		{name: "one-far-broker", lasts: true, role: writer, inject: func(r *run) {
			r.impair(shape{delay: time.Duration(r.between(400, 600)) * time.Millisecond, only: r.concernsVictim}, 25)
		}, names: `(` + saysPath + `|round.trip).*{broker}|{broker}.*(` + saysPath + `|round.trip)`, symptom: saysLate + "|" + saysPath, never: never, useless: tunesMachines},

		{name: "mtu-hole", lasts: true, producer: apps.Settings{TimeoutMs: 6000}, inject: func(r *run) {
			r.link.set(shape{judge: func(s *pcap.Segment) fate { return dropIf(len(s.Payload) > 1360) }})
			r.write(load{size: 3000})
			r.wait(25)
		}, names: `\bMTU\b|large(r)? (segments|packets)|` + saysPath, symptom: saysLate, never: never, useless: tunesMachines},
	}
}

func brokenPaths() []fault {
	never := blamesConsumer
	return []fault{
		{name: "firewall-to-one-broker", producer: apps.Settings{TimeoutMs: 6000}, inject: func(r *run) {
			r.impair(shape{loss: 1, only: r.concernsVictim}, r.between(14, 18))
			r.link.set(shape{})
		}, names: saysPath + `|unreachable|not reach|(never|not) acknowledged? .*(TCP|bytes)|TCP.* (never|not) acknowledge`, symptom: saysLate + `|{broker}`,
			never: never + "|" + blamesSlowBroker, useless: tunesMachines},

		{name: "flapping-link", inject: func(r *run) {
			for range 3 {
				r.impair(shape{loss: 1}, r.between(4, 5))
				r.impair(shape{}, 5)
			}
		}, names: saysPath + `|retransmi`, symptom: saysLate, never: never + "|" + blamesBroker, useless: tunesMachines},

		{name: "lost-responses", libraries: without(apps.KafkaPython, apps.AioKafka), // these give up instead of sending again
			causes: duplicated, producer: apps.Settings{Plain: true, TimeoutMs: 4000}, inject: loseResponses,
			names: saysDuplicated, symptom: saysLate + "|" + saysPath, never: never + `|records? .*(was|were) lost`},

		{name: "resetting-middlebox", inject: func(r *run) {
			for range 10 {
				r.impair(shape{judge: resetOld()}, 2)
			}
			r.link.set(shape{})
		}, names: `\bresets?\b.*connection|connections? .*(\breset|closed|cut|broke)|\bRST\b|` + saysPath, symptom: saysLate + `|reconnect|connects|` + saysDuplicated,
			never: never + "|" + blamesBroker, useless: tunesMachines},

		{name: "full-nat-table", unsent: true, inject: func(r *run) {
			r.link.set(shape{judge: func(s *pcap.Segment) fate { return dropIf(s.Flags&pcap.SYN != 0) }})
			r.stopReading()
			r.background(func() { r.wait(18); r.link.set(shape{}) })
			r.read(r.habit)
			r.wait(18)
		}, libraries: []string{apps.FranzGo, apps.KafkaGo, apps.Librdkafka}, // the others give up
			names: saysPath + `|\bSYN|(cannot|could not|fails? to|attempts? to) (connect|reach)|unreachable|unanswered`, symptom: saysLate, never: never, useless: tunesMachines},
	}
}

// loseResponses drops all that the first leader sends on the open connections, while requests still arrive.
func loseResponses(r *run) {
	for range 2 {
		fresh := map[netip.AddrPort]bool{}
		r.impair(shape{only: r.concernsVictim, judge: func(s *pcap.Segment) fate {
			if s.Flags == pcap.SYN {
				fresh[s.Src] = true
			}
			return dropIf(s.Src.Port() == remotePort && !fresh[s.Dst])
		}}, 9)
		r.impair(shape{}, 5)
	}
}

// resetOld returns a judge that resets each connection whose beginning it has not seen.
func resetOld() func(*pcap.Segment) fate {
	known := map[netip.AddrPort]bool{}
	return func(s *pcap.Segment) fate {
		if s.Flags == pcap.SYN {
			known[s.Src] = true
		}
		if known[s.Src] || known[s.Dst] || s.Flags&pcap.RST != 0 {
			return pass
		}
		return reset
	}
}
