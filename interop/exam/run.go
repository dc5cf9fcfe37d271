package exam

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
)

const (
	partitions = 3
	patience   = 90 * time.Second // for something that must happen
	examiner   = "examiner"       // the id of clients that no capture has
)

// run is a case that is running. Its methods are for one goroutine, and do nothing much after an error.
type run struct {
	Sheet
	fault
	site    *Site
	ctx     context.Context
	fail    context.CancelCauseFunc
	random  *rand.Rand
	journal *journal

	nodes           []*lab.Node // the replicas of the first partition; its leader coordinates the group
	partitions      int
	admin, operator *lab.Admin // only the operator is part of the case
	link            *link
	library         apps.Library

	apps        []*app
	writer      *app
	stopWriting func()
	recent      []apps.Record // the last ones that the writer sent
	readers     []*member
	others      sync.WaitGroup
	looking     sync.WaitGroup
}

// Run runs a case, and returns its truth and its capture. The error is tool.ErrMissing if this
// machine cannot run it.
func (s *Site) Run(c Case) (*Sheet, []pcap.Packet, error) {
	f, ok := findFault(c.Fault)
	if !ok {
		return nil, nil, fmt.Errorf("unknown fault %q", c.Fault)
	}
	turn := s.turn.RLocker()
	if f.area == broker {
		turn = &s.turn
	}
	turn.Lock()
	defer turn.Unlock()
	r := &run{fault: f, site: s, random: rand.New(rand.NewPCG(c.Seed, uint64(c.Number))), journal: &journal{}, partitions: partitions, stopWriting: func() {}}
	// The names say nothing about the fault, because expectations would match them.
	r.Sheet = Sheet{Case: c, Topic: fmt.Sprintf("orders-%02d", c.Number), Group: fmt.Sprintf("billing-%02d", c.Number)}
	r.ctx, r.fail = context.WithCancelCause(s.ctx)
	defer r.fail(nil)
	var err error
	r.admin, err = lab.NewAdmin(s.ctx, s.cluster.Bootstrap(), examiner, r.check)
	if err != nil {
		return nil, nil, err
	}
	defer r.admin.Close()
	r.operator, err = lab.NewAdmin(r.ctx, r.bootstrap(localListener), r.clientID("admin"), r.check)
	if err != nil {
		return nil, nil, err
	}
	defer r.operator.Close()
	packets := r.perform()
	return &r.Sheet, packets, context.Cause(r.ctx)
}

func (r *run) perform() []pcap.Packet {
	r.prepare()
	if r.link != nil {
		defer r.link.close()
	}
	if r.ctx.Err() != nil {
		return nil
	}
	collect, began := r.record(), time.Now()
	r.play()
	packets := collect()
	r.lookBack(began)
	r.stopAll()
	if r.area == broker {
		r.heal()
	}
	if r.name != "topic-deleted" {
		r.journal.store(r.readLog())
	}
	if r.area == broker {
		deleteTopic(r.admin, r.Topic) // the next fault would also hit its partitions
	}
	r.Journal = r.journal.copy()
	if r.causes != "" && r.Truth()[r.causes].Most == 0 {
		r.check(fmt.Errorf("the fault had no effect: no record is %s; the last error of a client is %q", r.causes, r.Journal.LastError))
	}
	if n := r.Truth()[lost].Most; r.area == healthy && n > 0 { // kafkajs can report success for records that a former leader has refused
		r.check(fmt.Errorf("the run is not healthy: %d acknowledged records are not in the log", n))
	}
	return r.view(packets)
}

// prepare creates the topic, the link and the library.
func (r *run) prepare() {
	first := 0
	lab.Ask(r.admin, &kmsg.FindCoordinatorRequest{CoordinatorKey: r.Group}, func(c *kmsg.FindCoordinatorResponse) error {
		first = max(0, slices.IndexFunc(r.site.cluster.Nodes, func(n *lab.Node) bool { return n.ID == int(c.NodeID) }))
		return kerr.ErrorForCode(c.ErrorCode)
	})
	r.nodes = slices.Concat(r.site.cluster.Nodes[first:], r.site.cluster.Nodes[:first])
	for _, n := range r.nodes {
		r.Brokers = append(r.Brokers, Broker{n.ID, addrOf(n, r.listener()).String()})
	}
	var err error
	if !r.remote {
		r.library, err = r.site.library(r.Library)
	} else {
		r.link, err = newLink(r.ctx, r.nodes, r.random.Uint64())
		if err == nil {
			r.library, err = apps.Start(r.ctx, r.Library, r.link.space.prefix()...)
		}
	}
	r.check(err)
	if err == nil {
		r.admin.Create(r.topic())
	}
}

// topic returns the topic, of which each node leads one partition.
func (r *run) topic() kmsg.CreateTopicsRequestTopic {
	var all [][]*lab.Node
	for i := range partitions {
		replicas := slices.Concat(r.nodes[i:], r.nodes[:i])
		if r.replicas > 0 {
			replicas = replicas[:r.replicas]
		}
		all = append(all, replicas)
	}
	return lab.PlacedTopic(r.Topic, r.config, all...)
}

// play runs the applications, at first without the fault. They are still at work when it returns.
func (r *run) play() {
	r.Start = time.Now()
	r.read(r.habit)
	r.startProducer()
	r.write(r.load)
	r.require("the group reads all partitions", r.hasReached(0))
	r.wait(2)
	if r.Late {
		r.Start = time.Now()
	}
	r.wait(6)
	if r.prelude != nil {
		r.prelude(r)
	}
	r.Onset = time.Now()
	r.beginLook()
	r.inject(r)
	if !r.lasts {
		r.catchUp()
		r.wait(4)
	}
	r.End = time.Now()
}

// catchUp waits until the group has caught up. After a fault, some libraries need minutes for that,
// and then the capture ends before.
func (r *run) catchUp() {
	if caughtUp := r.hasReached(r.journal.next()); r.area == network || r.area == broker {
		r.await(patience/3, caughtUp)
	} else {
		r.require("the group catches up", caughtUp)
	}
}

// heal brings all nodes back.
func (r *run) heal() {
	for _, n := range r.nodes {
		if n.Alive() {
			r.signal(n, "CONT")
		} else {
			r.check(r.site.cluster.Restart(r.site.ctx, n))
		}
	}
	r.admin.AwaitBrokers(len(r.nodes))
}

// readLog returns the positions of each record in the log, also of aborted ones.
func (r *run) readLog() map[int][]Position {
	ends := r.admin.Ends(r.Topic, r.partitions)
	c, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(r.site.cluster.Bootstrap(), ",")...), kgo.ClientID(examiner),
		kgo.ConsumeTopics(r.Topic), kgo.KeepControlRecords(), kgo.FetchMaxWait(100*time.Millisecond))
	r.check(err)
	if err != nil {
		return nil
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(r.ctx, patience)
	defer cancel()
	log := map[int][]Position{}
	for ctx.Err() == nil && slices.Max(ends) > 0 {
		for _, m := range c.PollFetches(ctx).Records() {
			if m.Offset+1 >= ends[m.Partition] {
				ends[m.Partition] = 0
			}
			if id := idOf(m.Value); id >= 0 {
				log[id] = append(log[id], Position{m.Partition, m.Offset})
			}
		}
	}
	if ctx.Err() != nil {
		r.check(errors.New("the log cannot be read to its end"))
	}
	return log
}

// check ends the run if err is not nil.
func (r *run) check(err error) {
	if err != nil {
		r.fail(err)
	}
}

func (r *run) pause(d time.Duration) { pace.Wait(r.ctx, d) }
func (r *run) wait(seconds int)      { r.pause(time.Duration(seconds) * time.Second) }
func (r *run) background(f func())   { r.others.Go(f) }

// between returns a random number, which can be low or high.
func (r *run) between(low, high int) int { return low + r.random.IntN(high-low+1) }

// await reports whether a condition became true in some time.
func (r *run) await(d time.Duration, done func() bool) bool {
	for end := time.Now().Add(d); r.ctx.Err() == nil && !done() && time.Now().Before(end); {
		r.pause(100 * time.Millisecond)
	}
	return done()
}

func (r *run) require(what string, done func() bool) {
	if !r.await(patience, done) {
		r.check(fmt.Errorf("waited in vain until %s; the last error of a client is %q", what, r.journal.lastError()))
	}
}

// hasReached returns the condition that the group has, from each partition that is written, the record
// with a number or a later one.
func (r *run) hasReached(id int) func() bool {
	return func() bool { return r.journal.partitionsReadFrom(id) >= len(r.load.withDefaults().distinct()) }
}

// quiesce stops writing, and waits until the group has all records. It then has no prefetched ones.
func (r *run) quiesce() {
	r.stopWriting()
	r.require("the group has all records", r.journal.isDrained)
}
