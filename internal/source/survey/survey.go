package survey

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// Source asks a cluster. It is a traffic.Source.
type Source struct {
	Codec  *message.Codec
	Addrs  []string // of which one must respond
	Config client.Config
	// MayConnect returns an error for advertised addresses that must not be used.
	MayConnect func(addr string) error
	// Groups and Topics limit the survey, unless they are empty. A name that does not exist is an error.
	Groups, Topics []string
	// Pause is called after each round. It waits for the next one, or returns false at the end.
	Pause func(context.Context) bool
	// Quorum is the time for which the controllers are examined beside the rounds; 0 leaves them out.
	Quorum time.Duration
}

// For returns a Pause for rounds that cover a time.
func For(d time.Duration) func(context.Context) bool {
	var end time.Time
	return func(ctx context.Context) bool {
		if end.IsZero() {
			end = time.Now().Add(d)
		}
		left := time.Until(end)
		if left <= 0 {
			return false
		}
		select {
		case <-time.After(min(max(d/20, 250*time.Millisecond), 2*time.Second, left)):
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// Info implements traffic.Source.
func (src *Source) Info() traffic.Info {
	return traffic.Info{Name: strings.Join(src.Addrs, ","), Provides: traffic.Everything | traffic.Visits, Live: true, Present: true}
}

// maxBrokers is the number of brokers that a survey connects to.
const maxBrokers = 1000

// shareState is the internal topic of share groups.
const shareState = "__share_group_state"

// survey is one Read.
type survey struct {
	*Source
	codec     *message.Codec // with the newest names of fields
	feed      *traffic.Feed
	conns     atomic.Int64
	clusterID atomic.Pointer[string]
	dials     sync.WaitGroup

	bootstrap *node
	nodes     map[int32]*node
	topics    map[string][]leader

	mu       sync.Mutex      // for the following, while requests run on several nodes
	selected map[string]bool // topics; nil for all
	listed   map[*node][]group
	stable   map[partition]int64 // the last stable offsets that were below the end
	gaps     gaps                // of the current round
	lasting  gaps                // of the requests that are sent once
}

// leader is a partition of a topic with its leader.
type leader struct{ index, node int32 }

// Read implements traffic.Source. It ends without an error if the context ends after the first round.
func (src *Source) Read(ctx context.Context, feed *traffic.Feed) error {
	s := &survey{Source: src, codec: src.Codec.Newest(), feed: feed, nodes: map[int32]*node{}, gaps: gaps{}}
	ctx, cancel := context.WithCancel(ctx)
	defer s.close(cancel)
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.examine(ctx)()
	for first := true; first || src.Pause(ctx); first = false {
		if !first {
			s.gaps = gaps{}
			if err := s.metadata(ctx); err != nil {
				s.skip(ctx, "brokers and leaders", err.Error())
			}
			s.listGroups(ctx)
		}
		held := s.offsets(ctx)
		s.groups(ctx)
		s.transactions(ctx, held)
		if err := context.Cause(ctx); err != nil && first {
			return err
		} else if err != nil {
			break
		}
		feed.Update(func(sum *traffic.Summary) {
			sum.Topics, sum.Groups, sum.Unchecked = maps.Clone(s.selected), src.Groups, s.gaps.sentences(s.lasting)
		})
	}
	return nil
}

func (s *survey) close(cancel func()) {
	cancel()
	s.dials.Wait()
	for _, n := range s.nodes {
		n.close()
	}
	if s.bootstrap != nil {
		s.bootstrap.close()
	}
}

// begin connects to the cluster, and asks what does not change between rounds.
func (s *survey) begin(ctx context.Context) (err error) {
	for _, addr := range s.Addrs {
		var l *link
		if l, err = s.dial(ctx, addr); err == nil {
			s.bootstrap = &node{id: -1, addr: addr, link: l}
			break
		}
	}
	if err != nil {
		return client.Diagnose(ctx, s.codec, s.Config, err)
	}
	if err := s.metadata(ctx); err != nil {
		return err
	}
	s.listGroups(ctx)
	round, complete := s.gaps, !s.gaps.has(allGroups)
	s.gaps = gaps{}
	if err := errors.Join(s.selectTopics(ctx), s.selectGroups(ctx, complete)); err != nil {
		return err
	}
	s.permissions(ctx)
	s.settings(ctx)
	s.gaps, s.lasting = round, s.gaps
	return context.Cause(ctx)
}

// each calls a function for all brokers at the same time.
func (s *survey) each(do func(*node)) {
	var wg sync.WaitGroup
	for _, n := range s.nodes {
		wg.Go(func() { do(n) })
	}
	wg.Wait()
}

// any returns a node for requests that every broker can serve.
func (s *survey) any() *node {
	if s.bootstrap.link == nil {
		for _, id := range slices.Sorted(maps.Keys(s.nodes)) {
			if s.nodes[id].link != nil {
				return s.nodes[id]
			}
		}
	}
	return s.bootstrap
}

// metadata reads the brokers and leaders, and connects to the brokers.
func (s *survey) metadata(ctx context.Context) error {
	defer s.connect(ctx)
	all := object{"topics": nil, "allowAutoTopicCreation": false}
	if n := s.any(); n.link == nil {
		return errors.New("no broker responds")
	}
	r, x, err := s.call(ctx, s.any(), "Metadata", all)
	if err != nil && s.any().link != nil {
		r, x, err = s.call(ctx, s.any(), "Metadata", all)
	}
	if err != nil {
		return err
	}
	if name := s.errorIn(r); name != "" {
		return fmt.Errorf("%s: Metadata failed with %s", s.any().addr, name)
	}
	s.feed.Exchange(x)
	s.brokers(ctx, r.Get("Brokers"))
	s.topics = map[string][]leader{}
	for t := range r.Get("Topics").Elements() {
		list := []leader{}
		for p := range t.Get("Partitions").Elements() {
			list = append(list, leader{int32(p.Get("PartitionIndex").Int()), int32(p.Get("LeaderId").Int())})
		}
		if name := t.Get("Name").Text(); !s.failed(ctx, "topics", t, name) {
			s.topics[name] = list
		}
	}
	return nil
}

// brokers replaces the nodes with those in a response.
func (s *survey) brokers(ctx context.Context, list tape.Value) {
	before := s.nodes
	s.nodes = map[int32]*node{}
	for b := range list.Elements() {
		id, addr := int32(b.Get("NodeId").Int()), net.JoinHostPort(b.Get("Host").Text(), strconv.FormatInt(b.Get("Port").Int(), 10))
		switch n := before[id]; {
		case id < 0 || s.nodes[id] != nil:
		case len(s.nodes) == maxBrokers:
			s.skip(ctx, "some brokers", fmt.Sprintf("kscope connects to %d at most", maxBrokers))
		case n != nil && n.addr == addr:
			s.nodes[id] = n
			delete(before, id)
		default:
			s.nodes[id] = &node{id: id, addr: addr}
		}
	}
	for _, n := range before {
		n.close()
	}
}

// connect visits all brokers. If there is only one, the bootstrap address leads to it too.
func (s *survey) connect(ctx context.Context) {
	s.each(func(n *node) {
		if err := s.MayConnect(n.addr); err != nil {
			s.skip(ctx, "the addresses of brokers", err.Error())
		} else {
			s.visit(ctx, n)
		}
		if n.link == nil && len(s.nodes) == 1 && s.bootstrap.link != nil && !n.remote.IsValid() {
			n.link, _ = s.dial(ctx, s.bootstrap.addr) // without it, the checks are noted as skipped
			n.detour = true
		}
	})
}
