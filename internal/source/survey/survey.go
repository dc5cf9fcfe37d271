package survey

import (
	"cmp"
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
	"github.com/kscope/kscope/internal/base/lockstep"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/value"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// Source is a traffic.Source that polls a cluster.
type Source struct {
	Codec  *message.Codec
	Addrs  []string // the bootstrap addresses, of which one must respond
	Config client.Config
	// MayConnect returns an error for advertised addresses that must not be used.
	MayConnect func(addr string) error
	// Groups and Topics limit the survey, unless they are empty. A name that does not exist is an error.
	// Topics can have patterns, as for [topic.Selects].
	Groups, Topics []string
	// OwnGroup is the group.id in the settings of the connections, or "". It limits nothing.
	OwnGroup string
	// Missing, unless it is nil, gets the error for one of Groups that does not exist, if the survey goes on because it can
	// show why. The survey goes on if no group has ever worked in the cluster, and with HasLog.
	Missing func(error)
	// HasLog reports that the user has added the log of an application.
	HasLog bool
	// WantsGroup and WantsTopic limit the survey further, unless they are nil.
	WantsGroup, WantsTopic func(name string) bool
	// TimeLag adds the backlogs to rounds, and each round reads up to FetchLimit bytes of their records.
	TimeLag    bool
	FetchLimit int64
	// Schemas returns the decoder for samples with several formats, or nil if there are no schemas. It is called from
	// any goroutine, and may be nil.
	Schemas func() *value.Decoder
	// Watch reports that the survey has no end. Otherwise only its first and last round have new backlogs.
	Watch bool
	// Brief leaves out the history, for sinks that show no status of a group.
	Brief bool
	// SkipsDisks leaves out the directories of brokers, for sinks that show no size.
	SkipsDisks bool
	// GroupConfigs adds the configs of groups, for sinks that show them.
	GroupConfigs bool
	// Reload returns Config again, with the credentials that files have now. It may be nil.
	Reload func(context.Context) (client.Config, error)
	// Pause is called after each round. It waits for the next one, or returns false at the end.
	Pause func(context.Context) bool
	// Prolong, unless it is nil, is the Pause of further rounds after the sinks have got the samples and the history.
	Prolong func(context.Context) bool
	// Lately is the time for traffic.Tail.Lately, or 0. Topics with records in that time are sampled too.
	Lately time.Duration
	// Quorum is the time for which the controllers are examined beside the rounds; 0 leaves them out.
	Quorum time.Duration
	// Since is the beginning of the history that the user asks for, or zero. It needs TimeLag, and has its own FetchLimit.
	Since time.Time
	// Until is the end of that history, or zero for the present.
	Until time.Time
	// Progress is called with the name of each slow stage in the first and the last round, and with "" after that. It may be
	// nil.
	Progress func(string)
	// Responded is called whenever brokers have responded, which shows that a long round goes on. It may be nil.
	Responded func()
	// Skewed is called in the first round if the local clock is wrong, with the time by which it is behind the cluster (negative
	// if it is ahead). All times then follow the clock of the cluster. Skewed can change Since and Until, and may be nil.
	Skewed func(time.Duration)
	// OnlyPlacement limits the survey to one round without the offsets and records of logs.
	OnlyPlacement bool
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
		return pace.Wait(ctx, min(max(d/20, 250*time.Millisecond), 2*time.Second, left)) == nil
	}
}

// Info implements traffic.Source.
func (src *Source) Info() traffic.Info {
	return traffic.Info{Name: strings.Join(src.Addrs, ","), Provides: traffic.Everything | traffic.Visits, Live: true, Present: true}
}

// maxBrokers is the number of brokers that a survey connects to.
const maxBrokers = 1000

// survey is the state of one Read.
type survey struct {
	*Source
	// Topics hides Source.Topics. In place of each pattern, it has the topics that matched in the first round.
	Topics []string

	codec     *message.Codec // a codec with the newest names of fields
	session   *reach.Session
	waves     lockstep.Group[*request]
	scratch   sync.Pool // see readonly.Request
	walker    *record.Walker
	out       *outlet
	progress  progress
	conns     atomic.Int64
	clusterID atomic.Pointer[string]
	dials     sync.WaitGroup
	requests  atomic.Int64
	contact   contact

	bootstrap *node
	nodes     map[int32]*node
	former    map[int32]*node // the brokers that Metadata has stopped naming
	topics    map[string][]leader
	statuses  statuses
	denied    map[string]obstacle // the named groups that the user may not see
	absent    []string            // the named groups that do not exist; the verdict treats them like a missing OwnGroup
	topicIDs  map[string]string
	retention map[string]retention // the retention of the topics whose configs were requested
	backlogs  map[position]*backlog
	horizons  byPartition[horizon]
	known     map[string]knownGroup // the selected groups that are not known to be gone
	moves     moves
	tails     tails
	related   related
	likeness  likeness
	newest    map[partition]newest
	grains    map[string]grain
	recall    recall
	queues    queues
	tracing   *tracing // nil unless the survey is for trails

	began    time.Time // the start of this round
	polledAt time.Time // when this round has got the ends of the logs
	hasRound bool      // the feed has got a round
	rounds   int       // the number of rounds since the last renewal
	exams    exams

	unseenQuotas, unseenACLs []string // for traffic.Survey.Unseen
	unsampled                []string // the groups whose unread records exceed FetchLimit
	hidesOwnGroup            bool
	hadLateSchema            bool

	selected map[string]bool // topics; nil for all
	listed   map[*node][]knownGroup
	stable   map[partition]int64 // the last stable offsets that were below the end
	gaps     gaps
	lookups  []*lookup // the lookups of this round

	logCount   int // the partitions that this round asks for
	starts     byPartition[int64]
	extents    byPartition[extent]
	active     map[string]bool     // the groups with members
	polled     map[string]bool     // the groups whose offsets were returned
	pass       int                 // counts the times that groups were asked
	commits    map[reading][]int32 // the partitions with an offset
	unreadable map[string]bool     // topics
	configured map[string]bool     // the groups whose configs were returned since the last renewal
	fetched    int64               // bytes

	// isLarge reports that a round has had too many backlogs to read all. Recent positions then get no backlog; see horizon.go.
	isLarge     bool
	localStarts map[partition]int64 // the local start offsets of tiered logs, as last requested
}

// leader is a partition of a topic with its leader.
type leader struct{ index, node int32 }

// newSurvey returns a survey whose requests end with a context. The feed may be nil.
func (src *Source) newSurvey(ctx context.Context, feed *traffic.Feed) *survey {
	s := &survey{Source: src, Topics: src.Topics, codec: src.Codec.Newest(), nodes: map[int32]*node{}, denied: map[string]obstacle{}}
	s.session = reach.New(reach.Options{Codec: s.codec, Addrs: s.Addrs, Config: s.Config, MayConnect: s.MayConnect, Reload: s.Reload})
	s.out = &outlet{feed: feed}
	s.walker = record.NewWalker(&s.codec.Records.Codecs)
	s.grains = map[string]grain{}
	s.newest = map[partition]newest{}
	s.localStarts = map[partition]int64{}
	s.progress = progress{show: src.Progress, stage: "asking for brokers, topics and groups", began: time.Now()}
	s.retention = map[string]retention{}
	s.backlogs = map[position]*backlog{}
	s.unreadable = map[string]bool{}
	s.former = map[int32]*node{}
	s.recall.groups = map[string]*conduct{}
	s.recall.kept = map[partition]*stretch{}
	s.gaps.all = map[gap]span{}
	s.began = time.Now()
	s.gaps.beginRound()
	s.waves.Serve = func(wave []*request) { s.sendWave(ctx, wave) }
	return s
}

// Read implements traffic.Source. It ends without an error if the context ends after the first round.
func (src *Source) Read(ctx context.Context, feed *traffic.Feed) error {
	ctx, cancel := context.WithCancel(ctx)
	s := src.newSurvey(ctx, feed)
	defer s.close(cancel)
	if err := s.begin(ctx); errors.Is(ctx.Err(), context.Canceled) { // the broker has not failed
		return context.Cause(ctx)
	} else if err != nil {
		return err
	}
	s.exams.running = s.examine(ctx)
	defer s.awaitExam()
	if src.OnlyPlacement {
		return s.placement(ctx)
	}
	s.firstRound(ctx)
	if ctx.Err() != nil && !s.hasRound {
		return context.Cause(ctx)
	}
	s.repeat(ctx, src.Pause)
	if !src.Watch {
		s.conclude(ctx)
	}
	return nil
}

func (s *survey) close(cancel func()) {
	cancel()
	s.dials.Wait()
	s.session.Close()
	s.progress.enter("")
	s.out.open(0)
	for _, n := range s.nodes {
		n.close()
	}
	if s.bootstrap != nil {
		s.bootstrap.close()
	}
}

// dialBootstrap connects to the first of the given addresses that works.
func (s *survey) dialBootstrap(ctx context.Context) (err error) {
	sideBySide(s, [][]string{s.Addrs}, func(addrs []string) {
		for _, addr := range addrs {
			var l *link
			if l, err = s.dial(ctx, addr); err == nil {
				s.bootstrap = &node{id: -1, addr: addr, link: l}
				return
			}
		}
	})
	return err
}

// begin connects to the cluster, and asks what does not change between rounds.
func (s *survey) begin(ctx context.Context) (err error) {
	if err = s.dialBootstrap(ctx); err != nil {
		return client.Diagnose(ctx, s.codec, s.Config, err)
	}
	if why := s.metadata(ctx); why != nil {
		return why
	}
	if err = s.expandTopics(); err != nil {
		return err
	}
	var unknownGroup error
	s.waves.Together(
		func() { err = s.selectTopics(once(ctx)) },
		func() {
			s.listGroups(ctx)
			unknownGroup = s.selectGroups(ctx)
		},
		s.takeInventory,
		func() { s.describeCluster(ctx) },
	)
	return cmp.Or(errors.Join(err, unknownGroup), context.Cause(ctx))
}

// describeCluster requests the permissions, broker registrations, quotas and ACLs, which rarely change.
func (s *survey) describeCluster(ctx context.Context) {
	s.waves.Together(func() { s.permissions(once(ctx)) }, s.registrations, s.quotas, s.acls)
}

// allNodes returns the brokers in the order of their ids.
func (s *survey) allNodes() []*node {
	return slices.SortedFunc(maps.Values(s.nodes), func(a, b *node) int { return cmp.Compare(a.id, b.id) })
}

// each runs a task for each broker.
func (s *survey) each(task func(*node)) { lockstep.Each(&s.waves, s.allNodes(), task) }

// inBatches runs a task for each request that some items need.
func inBatches[T any](s *survey, items []T, task func([]T)) {
	lockstep.Each(&s.waves, slices.Collect(slices.Chunk(items, batch)), task)
}

// any returns a node for requests that every broker can serve.
func (s *survey) any() *node {
	if !s.bootstrap.isReady() {
		for _, id := range slices.Sorted(maps.Keys(s.nodes)) {
			if s.nodes[id].isReady() {
				return s.nodes[id]
			}
		}
	}
	return s.bootstrap
}

// metadata reads the brokers and leaders, and connects to the brokers.
func (s *survey) metadata(ctx context.Context) *obstacle {
	defer s.visitBrokers(ctx)
	all := object{"topics": nil, "allowAutoTopicCreation": false}
	n := s.any()
	if n.link == nil {
		return s.silence(nil)
	}
	r, x, why := s.call(n, "Metadata", all)
	if why != nil && s.any().isReady() {
		n = s.any()
		r, x, why = s.call(n, "Metadata", all)
	}
	if why != nil {
		return why
	}
	if code := s.errorIn(r); code != "" {
		return new(refusal(allBrokers, n, code))
	}
	if r.Get("Brokers").Len() == 0 && len(s.nodes) > 0 { // the broker has just started, and would seem to deny all topics
		return &obstacle{kind: traffic.Unreachable, node: -1, reason: "the cluster names no broker"}
	}
	s.clusterID.CompareAndSwap(nil, new(r.Get("ClusterId").Text()))
	s.out.exchange(x)
	s.brokers(ctx, r.Get("Brokers"))
	s.moves.controller = int32(r.Get("ControllerId").Int())
	s.moves.shrunk = nil
	s.topics, s.topicIDs = map[string][]leader{}, map[string]string{}
	for t := range r.Get("Topics").Elements() {
		list := []leader{}
		for p := range t.Get("Partitions").Elements() {
			list = append(list, leader{int32(p.Get("PartitionIndex").Int()), int32(p.Get("LeaderId").Int())})
			if p.Get("IsrNodes").Len() < p.Get("ReplicaNodes").Len() {
				s.moves.shrunk = append(s.moves.shrunk, t.Get("Name").Text())
			}
		}
		if name := t.Get("Name").Text(); !s.failed(ctx, n, leaders, t, name) {
			s.topics[name] = list
			s.topicIDs[name] = string(t.Get("TopicId").Bytes())
		}
	}
	return nil
}

// brokers replaces the nodes with the brokers in a response.
func (s *survey) brokers(ctx context.Context, list tape.Value) {
	before := s.nodes
	s.nodes = map[int32]*node{}
	for b := range list.Elements() {
		id := int32(b.Get("NodeId").Int())
		addr := net.JoinHostPort(b.Get("Host").Text(), strconv.FormatInt(b.Get("Port").Int(), 10))
		switch n := before[id]; {
		case id < 0 || s.nodes[id] != nil:
		case len(s.nodes) == maxBrokers:
			reason := fmt.Sprintf("kscope connects to %d brokers at most", maxBrokers)
			s.skip(ctx, allBrokers, obstacle{kind: traffic.NotSent, node: -1, reason: reason})
		case n != nil && n.addr == addr:
			s.nodes[id] = n
			delete(before, id)
		default:
			s.nodes[id] = &node{id: id, addr: addr}
			if old := s.former[id]; old != nil && old.addr == addr { // if the broker fails now, the address is not at fault
				s.nodes[id].remote = old.remote
			}
			s.exams.noteReturn(id)
		}
	}
	for _, n := range before {
		n.close()
		s.former[n.id] = n
		if n.dialing != nil {
			n.abandon()
		}
	}
}

// visitBrokers connects to all brokers. A given address stands in for an advertised one that has never worked.
func (s *survey) visitBrokers(ctx context.Context) {
	sideBySide(s, s.allNodes(), func(n *node) {
		if err := s.MayConnect(n.addr); err != nil {
			n.forbidden = &obstacle{kind: traffic.NotSent, node: n.id, reason: err.Error()}
			s.skip(ctx, addresses, *n.forbidden)
		} else {
			s.visit(ctx, n)
		}
		if n.link != nil || n.remote.IsValid() {
			return
		}
		if addr := s.detourTo(ctx, n); addr != "" {
			s.takeDetour(ctx, n, addr)
		}
	})
}
