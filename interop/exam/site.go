package exam

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

// Listeners of the cluster that Start returns. The brokers use another one for each other.
const (
	localListener  = "LOCAL"
	loginListener  = "LOGIN"
	remoteListener = "REMOTE" // its advertised addresses only exist behind a link
)

const user, password = "shop", "made-up"

// Start starts a cluster on which all faults can run. The caller must stop it.
func Start(ctx context.Context) (*lab.Cluster, error) {
	return lab.Start(ctx, lab.Options{
		Release: lab.Newest, Combined: true, Controllers: 3, Ready: 10 * time.Minute, Heap: "384m",
		Listeners: map[string]string{localListener: "PLAINTEXT", loginListener: "SASL_PLAINTEXT", remoteListener: "PLAINTEXT"},
		Properties: map[string]string{
			"controller.quorum.fetch.timeout.ms":    "5000", // a busy machine must not cause elections
			"controller.quorum.election.timeout.ms": "4000",
			"controller.quorum.request.timeout.ms":  "5000",
			"metadata.max.idle.interval.ms":         "0",
			"replica.fetch.backoff.ms":              "100", // followers wait for this time if a leader lacks a new topic
			"replica.lag.time.max.ms":               "10000",
			"unclean.leader.election.interval.ms":   "1000",
			"auto.leader.rebalance.enable":          "false",
			"auto.create.topics.enable":             "false",
			"authorizer.class.name":                 "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
			"allow.everyone.if.no.acl.found":        "true",
			"super.users":                           "User:ANONYMOUS",
			"sasl.enabled.mechanisms":               "PLAIN",

			"listener.name.login.plain.sasl.jaas.config": fmt.Sprintf("org.apache.kafka.common.security.plain.PlainLoginModule required user_%s=%q;", user, password),
		},
		NodeProperties: func(n *lab.Node) map[string]string {
			var all []string
			for name, addr := range n.Listeners {
				if name == remoteListener {
					addr = remoteAddr(n).String()
				}
				all = append(all, name+"://"+addr)
			}
			return map[string]string{"advertised.listeners": strings.Join(all, ",")}
		},
	})
}

// Site runs cases on a cluster. It is safe for concurrent use.
type Site struct {
	// Doctor is called during and after each fault, unless it is nil. It must not change after the first run.
	Doctor Doctor

	cluster *lab.Cluster
	turn    sync.RWMutex // faults of brokers run alone
	ctx     context.Context
	cancel  func()

	mu        sync.Mutex
	libraries map[string]apps.Library
	recorder  *lab.Recorder
	packets   map[*run][]pcap.Packet // of all clients on loopback, since each run began
}

// NewSite returns a site for a cluster of three brokers. Unless Start has returned that, only
// faults of clients and offsets can run. The error can be tool.ErrMissing. The caller must call Close.
func NewSite(ctx context.Context, c *lab.Cluster) (*Site, error) {
	s := &Site{cluster: c, libraries: map[string]apps.Library{}, packets: map[*run][]pcap.Packet{}}
	var ports []string
	for _, n := range c.Nodes {
		ports = append(ports, fmt.Sprint(addrOf(n, localListener).Port()), fmt.Sprint(addrOf(n, loginListener).Port()))
	}
	var err error
	s.recorder, err = lab.Record(ports)
	if err != nil {
		return nil, err
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	return s, nil
}

// Close ends the capture and the scripts of the libraries.
func (s *Site) Close() {
	s.cancel()
	s.recorder.Stop()
}

// addrOf returns the address at which clients reach a listener, or else the first one of the node.
func addrOf(n *lab.Node, listener string) netip.AddrPort {
	if listener == remoteListener {
		return remoteAddr(n)
	}
	if addr, ok := n.Listeners[listener]; ok {
		return netip.MustParseAddrPort(addr)
	}
	return netip.MustParseAddrPort(n.Addr)
}

// ports returns the ports of all listeners of a node.
func ports(n *lab.Node) (all []string) {
	for _, addr := range slices.Sorted(maps.Values(n.Listeners)) {
		all = append(all, addr[strings.LastIndex(addr, ":")+1:])
	}
	return all
}

func (s *Site) library(name string) (apps.Library, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.libraries[name] == nil {
		library, err := apps.Start(s.ctx, name)
		if err != nil {
			return nil, err
		}
		s.libraries[name] = library
	}
	return s.libraries[name], nil
}

func (s *Site) watch(r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.packets[r] = nil
}

// collect returns the packets since the call of watch.
func (s *Site) collect(r *run) ([]pcap.Packet, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer delete(s.packets, r)
	part, err := s.recorder.Cut(s.ctx)
	for other := range s.packets {
		s.packets[other] = append(s.packets[other], part...)
	}
	return s.packets[r], err
}

// RunAll runs cases, at most parallel at a time, and calls done with the result of each, one call at a time.
func (s *Site) RunAll(cases []Case, parallel int, done func(Case, *Sheet, []pcap.Packet, error)) {
	var running sync.WaitGroup
	var reporting sync.Mutex
	slots := make(chan struct{}, parallel)
	for _, c := range soloLast(cases) {
		slots <- struct{}{}
		running.Go(func() {
			sheet, packets, err := s.Run(c)
			<-slots
			reporting.Lock()
			defer reporting.Unlock()
			done(c, sheet, packets, err)
		})
		pace.Wait(s.ctx, time.Second) // the start of a run takes most of its processor time
	}
	running.Wait()
}

func soloLast(cases []Case) []Case {
	var shared, solo []Case
	for _, c := range cases {
		if f, _ := findFault(c.Fault); f.area == broker {
			solo = append(solo, c)
		} else {
			shared = append(shared, c)
		}
	}
	return append(shared, solo...)
}
