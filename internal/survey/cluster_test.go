package survey_test

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/survey/checkfile"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/tape"
)

var codec = message.New(catalog.Builtin(), "")

var codecOf = lazy.ByKey(func(r catalog.Release) *message.Codec { return message.New(codec.Catalog, r) })

type object = map[string]any

type partition struct {
	leader            int
	replicas, inSync  []any
	start, end, holds int64 // holds is the number of offsets after the last stable one
	log               []stored
	times             []int64 // of each offset, if they are not a second apart
	refusesTimes      bool    // in ListOffsets
	adding            []any   // replicas
	local             int64   // the first offset that is not only in remote storage
	lookups, remote   int     // those by time; the requests for remote offsets
	epochEnds         []int64 // of the leader epochs before the present one
}

type group struct {
	kind, state string
	topic       string
	offsets     []int64
	members     [][]any // the partitions of each
}

// cluster is the state that fake brokers report. Broker 1 coordinates everything.
type cluster struct {
	t        testing.TB
	mu       sync.Mutex
	starts   int // of the consumers; each gives them new member ids
	poll     int // the seconds of a round of events, if more than one
	servers  map[int]*mock.Server
	reached  sync.Map             // the ids of the brokers that got a request
	addrs    map[int]*net.TCPAddr // as Metadata lists them; a zone replaces the host
	topics   map[string][]*partition
	groups   map[string]*group
	id       string
	minimum  string            // min.insync.replicas
	settings map[string]string // others of all topics
	password string            // of PLAIN
	expired  bool              // requests end their connections
	txn      string            // the id of the transaction that holds partitions
	denied   map[string]string // errors by API
	sent     map[string]int    // requests by API
	further  []any             // topics that all classic members subscribe to, without an assignment
	// hidesEmpty makes brokers omit the groups without members, as Event Hubs does.
	hidesEmpty bool
	forbidden  string // the group billing or a topic, if the user may not describe it
	// loading makes the coordinator list no group, and refuse requests about them.
	loading bool
	before  func(api string) // is called for each request; it may be nil
	// throttles is the number of requests for records that a quota withholds after each one that it serves.
	throttles, withheld int
	// clock is the time that the leader of the controllers reports. It may be nil.
	clock       func() time.Time
	lags        map[string]int64 // of share groups in each partition, unless they have finished one record after their start
	loadsAt     int32            // a broker that says so in ListGroups
	holds       string           // an API whose requests get no response
	hidesOthers bool             // the user may only describe the groups that exist
}

// newCluster starts two brokers of a release with the topic orders and the group billing, which has no lag.
func newCluster(t testing.TB, release catalog.Release) *cluster {
	c := &cluster{
		t: t, servers: map[int]*mock.Server{}, addrs: map[int]*net.TCPAddr{}, minimum: "1", denied: map[string]string{}, sent: map[string]int{},
		topics: map[string][]*partition{"orders": {replicated(1), replicated(2)}},
		groups: map[string]*group{"billing": {"classic", "Stable", "orders", []int64{100, 100}, [][]any{{0}, {1}}}},
	}
	for id := 1; id <= 2; id++ {
		c.addrs[id] = c.listen(id, release)
	}
	return c
}

// listen starts a broker, and returns its address.
func (c *cluster) listen(id int, release catalog.Release) *net.TCPAddr {
	reach := func(*mock.Exchange) { c.reached.Store(id, true) }
	s, err := mock.New(codecOf(release), mock.Options{Handler: c, Node: mock.Node{ID: int32(id)}, OnExchange: reach})
	if err != nil {
		c.t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		c.t.Fatal(err)
	}
	c.servers[id] = s
	var served sync.WaitGroup
	served.Go(func() { _ = s.Serve(c.t.Context(), l) })
	c.t.Cleanup(served.Wait)
	return l.Addr().(*net.TCPAddr)
}

func replicated(leader int) *partition {
	return &partition{leader: leader, replicas: []any{1, 2}, inSync: []any{1, 2}, end: 100}
}

func (c *cluster) source() *survey.Source {
	s := &survey.Source{Codec: codec, Addrs: []string{c.addrs[1].String()}, MayConnect: func(string) error { return nil }}
	s.Config.ClientID = "kscope"
	return s
}

// run runs a survey, with a step before each round but the first. It also checks that its saved form has the same result.
func (c *cluster) run(s *survey.Source, rounds int, step func(round int)) (*report.Report, error) {
	report := report.New(codec, "4.4")
	var saved bytes.Buffer
	err := c.runWith(s, rounds, step, report, checkfile.NewWriter(&saved, codec, s.Info()))
	if err == nil {
		sameAsSaved(c.t, report, &saved)
	}
	return report, err
}

func (c *cluster) runWith(s *survey.Source, rounds int, step func(round int), to ...traffic.Sink) error {
	round := 0
	s.Pause = func(context.Context) bool {
		round++
		if round < rounds && step != nil {
			step(round)
		}
		return round < rounds
	}
	_, err := traffic.Run(c.t.Context(), s, traffic.Options{Codec: codec}, to...)
	return err
}

// change changes the state while brokers can read it.
func (c *cluster) change(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do()
}

func list(v tape.Value, of func(tape.Value) object) (all []any) {
	for e := range v.Elements() {
		all = append(all, of(e))
	}
	return all
}

func (c *cluster) Respond(ctx context.Context, r *mock.Request) (object, error) {
	if r.API == c.holds {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sent[r.API]++
	if c.before != nil {
		c.before(r.API)
	}
	code := any(0)
	if name := c.denied[r.API]; name != "" {
		code = name
	} else if c.loading && (r.API == "OffsetFetch" || strings.Contains(r.API, "Group") && r.API != "ListGroups") {
		code = "NOT_COORDINATOR"
	} else if c.forbidden == "billing" && (r.API == "OffsetFetch" || strings.Contains(r.API, "Group") && r.API != "ListGroups") {
		code = "GROUP_AUTHORIZATION_FAILED"
	}
	switch {
	case r.API == "SaslHandshake":
		return object{"mechanisms": []any{"PLAIN"}}, nil
	case r.API == "SaslAuthenticate" && !strings.HasSuffix(string(r.Body.Get("AuthBytes").Bytes()), c.password):
		return object{"errorCode": "SASL_AUTHENTICATION_FAILED"}, nil
	case r.API == "SaslAuthenticate":
		return object{}, nil
	case c.expired:
		return nil, net.ErrClosed
	}
	switch r.API {
	case "Metadata":
		return c.metadata(r), nil
	case "ListOffsets":
		return c.listOffsets(r), nil
	case "OffsetForLeaderEpoch":
		return c.epochEnds(r), nil
	case "DescribeQuorum":
		return c.quorum(), nil
	case "Fetch":
		c.withheld = (c.withheld + 1) % (c.throttles + 1)
		if c.withheld > 0 {
			return object{"throttleTimeMs": 1}, nil
		}
		return c.fetch(r, code), nil
	case "ListPartitionReassignments":
		return c.reassignments(r, code), nil
	case "ListGroups":
		if r.Node.ID == c.loadsAt {
			code = "COORDINATOR_LOAD_IN_PROGRESS"
		}
		var all []any
		for name, g := range c.groups {
			if r.Node.ID == 1 && code == 0 && !c.hides(g) && !c.loading && name != c.forbidden {
				all = append(all, object{"groupId": name, "groupState": g.state, "groupType": g.kind, "protocolType": typeOf(name)})
			}
		}
		return object{"errorCode": code, "groups": all}, nil
	case "DescribeGroups", "ConsumerGroupDescribe", "ShareGroupDescribe", "StreamsGroupDescribe":
		describe := func(v tape.Value) object { return c.describe(r, v.Text(), code) }
		return object{"groups": append(list(r.Body.Get("Groups"), describe), list(r.Body.Get("GroupIds"), describe)...)}, nil
	case "OffsetFetch", "DescribeShareGroupOffsets":
		if id := r.Body.Get("GroupId"); id.Exists() {
			return c.offsets(r, id.Text(), code), nil
		}
		return object{"groups": list(r.Body.Get("Groups"), func(g tape.Value) object { return c.offsets(r, g.Get("GroupId").Text(), code) })}, nil
	case "DescribeClientQuotas", "DescribeAcls":
		return object{"errorCode": code}, nil
	case "DescribeLogDirs":
		return c.logDirs(r, code), nil
	case "DescribeConfigs":
		return c.configs(r, code), nil
	}
	return c.transactions(r, code), nil
}

func (c *cluster) configs(r *mock.Request, code any) object {
	if v := r.Body.Get("Resources").Index(0); v.Get("ResourceType").Int() == 4 {
		return brokerSettings(v, code)
	}
	configs := []any{object{"name": "min.insync.replicas", "value": c.minimum}}
	for name, value := range c.settings {
		configs = append(configs, object{"name": name, "value": value})
	}
	return object{"results": list(r.Body.Get("Resources"), func(v tape.Value) object {
		return object{"errorCode": code, "resourceType": 2, "resourceName": v.Get("ResourceName").Text(), "configs": configs}
	})}
}

func (c *cluster) quorum() object {
	if c.clock == nil {
		return nil
	}
	leader := object{"replicaId": 1, "lastFetchTimestamp": c.clock().UnixMilli()}
	return object{"topics": []any{object{"partitions": []any{object{"leaderId": 1, "currentVoters": []any{leader}}}}}}
}

func typeOf(group string) string {
	if group == "workers" {
		return "connect"
	}
	return "consumer"
}

func (c *cluster) hides(g *group) bool { return c.hidesEmpty && len(g.members) == 0 }

// reassignments responds as with ZooKeeper, where only the controller has them.
func (c *cluster) reassignments(r *mock.Request, code any) object {
	if c.addrs[2] != nil && r.Node.ID != 2 {
		code = "NOT_CONTROLLER"
	}
	var all []any
	for i, p := range c.topics["orders"] {
		if p.adding != nil && code == 0 {
			all = append(all, object{"partitionIndex": i, "addingReplicas": p.adding})
		}
	}
	return object{"errorCode": code, "topics": []any{object{"name": "orders", "partitions": all}}}
}

func (c *cluster) metadata(r *mock.Request) object {
	var brokers, topics []any
	for id, addr := range c.addrs {
		brokers = append(brokers, object{"nodeId": id, "host": cmp.Or(addr.Zone, addr.IP.String()), "port": addr.Port})
	}
	asked := r.Body.Get("Topics")
	if asked.Len() > 0 {
		c.t.Error("a Metadata request that names a topic can create it")
	}
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		if !asked.IsNull() {
			break
		}
		if name == c.forbidden {
			continue
		}
		var all []any
		for i, p := range c.topics[name] {
			all = append(all, object{"partitionIndex": i, "leaderId": p.leader, "replicaNodes": p.replicas, "isrNodes": p.inSync})
		}
		topics = append(topics, object{"name": name, "partitions": all})
	}
	return object{"clusterId": cmp.Or(c.id, "test"), "controllerId": 2, "brokers": brokers, "topics": topics}
}

func (c *cluster) listOffsets(r *mock.Request) object {
	return object{"topics": list(r.Body.Get("Topics"), func(t tape.Value) object {
		name := t.Get("Name").Text()
		return object{"name": name, "partitions": list(t.Get("Partitions"), func(v tape.Value) object {
			index := v.Get("PartitionIndex").Int()
			if name == c.forbidden {
				return object{"partitionIndex": index, "errorCode": "TOPIC_AUTHORIZATION_FAILED"}
			}
			if c.topics[name] == nil {
				return object{"partitionIndex": index, "errorCode": "UNKNOWN_TOPIC_OR_PARTITION"}
			}
			p := c.topics[name][index]
			offset := p.end - p.holds*r.Body.Get("IsolationLevel").Int()
			if p.leader != int(r.Node.ID) {
				return object{"partitionIndex": index, "errorCode": "NOT_LEADER_OR_FOLLOWER"}
			} else if v.Get("Timestamp").Int() == -2 {
				offset = p.start
			} else if v.Get("Timestamp").Int() == -4 {
				offset = max(p.start, p.local)
			} else if p.refusesTimes && v.Get("Timestamp").Int() >= 0 {
				return object{"partitionIndex": index, "errorCode": "KAFKA_STORAGE_ERROR"}
			} else if at := v.Get("Timestamp").Int(); at >= 0 {
				found := p.firstFrom(index, at)
				p.lookups++
				if first, ok := found["offset"].(int64); ok {
					p.open(first)
					found["leaderEpoch"] = p.epochAt(first)
				}
				return found
			}
			return object{"partitionIndex": index, "offset": offset, "leaderEpoch": len(p.epochEnds)}
		})}
	})}
}

func (c *cluster) describe(r *mock.Request, name string, code any) object {
	g := c.groups[name]
	if g == nil && c.hidesOthers {
		code = "GROUP_AUTHORIZATION_FAILED"
	}
	if r.Node.ID != 1 && code == 0 {
		code = "NOT_COORDINATOR"
	}
	if g == nil || code != 0 || c.hides(g) {
		return object{"groupId": name, "groupState": "Dead", "errorCode": code}
	}
	if want := strings.Replace(g.kind+"groupdescribe", "classicgroupdescribe", "describegroups", 1); !strings.EqualFold(r.API, want) {
		c.t.Errorf("%s for a %s group", r.API, g.kind)
	}
	var members []any
	for i, indexes := range g.members {
		members = append(members, object{
			"memberId": fmt.Sprint("id-", i+c.starts), "clientId": fmt.Sprint(name, "-", i), "clientHost": "/10.0.0.5", "subscribedTopicNames": []any{g.topic},
			"memberMetadata":   c.nested("ConsumerProtocolSubscription", object{"topics": append([]any{g.topic}, c.further...)}),
			"memberAssignment": c.nested("ConsumerProtocolAssignment", object{"assignedPartitions": []any{object{"topic": g.topic, "partitions": indexes}}}),
			"assignment": object{
				"topicPartitions": []any{object{"topicName": g.topic, "partitions": indexes}},
				"activeTasks":     []any{object{"subtopologyId": "0", "partitions": indexes}},
			},
		})
	}
	return object{
		"groupId": name, "groupState": g.state, "protocolType": typeOf(name), "members": members,
		"topology": object{"subtopologies": []any{object{"subtopologyId": "0", "sourceTopics": []any{g.topic}}}},
	}
}

func (c *cluster) nested(name string, fields object) []byte {
	spec, err := codec.Spec(name, 0)
	if err != nil {
		c.t.Error(err)
		return nil
	}
	data, err := body.Append([]byte{0, 0}, codec.Catalog, spec, fields, message.Body, message.Header{})
	if err != nil {
		c.t.Error(err)
	}
	return data
}

func (c *cluster) offsets(r *mock.Request, name string, code any) object {
	g := c.groups[name]
	if r.Node.ID != 1 {
		code = "NOT_COORDINATOR"
	}
	if code != 0 || g == nil {
		return object{"groupId": name, "errorCode": code}
	}
	var all []any
	for i, offset := range g.offsets {
		lag, ok := c.lags[name]
		if !ok {
			lag = max(c.topics[g.topic][i].end-offset-1, 0)
		}
		all = append(all, object{"partitionIndex": i, "committedOffset": offset, "startOffset": offset, "lag": lag})
	}
	return object{"groupId": name, "topics": []any{object{"name": g.topic, "topicName": g.topic, "partitions": all}}}
}

// transactions reports c.txn as producer 7, and an older transaction that has not written yet.
func (c *cluster) transactions(r *mock.Request, code any) object {
	switch r.API {
	case "ListTransactions":
		if r.Node.ID != 1 || c.txn == "" {
			return object{}
		}
		return object{"transactionStates": []any{object{"transactionalId": c.txn}, object{"transactionalId": "other"}}}
	case "DescribeTransactions":
		return object{"transactionStates": list(r.Body.Get("TransactionalIds"), func(v tape.Value) object {
			id := map[bool]int{true: 7, false: 6}[v.Text() == c.txn]
			return object{
				"errorCode": code, "transactionalId": v.Text(), "transactionState": "Ongoing", "producerId": id, "transactionStartTimeMs": id * 1e9,
				"topics": []any{object{"topic": "orders", "partitions": []any{0}}},
			}
		})}
	case "DescribeProducers":
		p := c.topics["orders"][0]
		producers := []any{object{"producerId": 6}, object{"producerId": 7, "currentTxnStartOffset": p.end - p.holds}}
		return object{"topics": []any{object{"name": "orders", "partitions": []any{object{"errorCode": code, "activeProducers": producers}}}}}
	}
	if r.API != "DescribeCluster" && r.API != "DescribeTopicPartitions" {
		c.t.Errorf("unexpected request %s", r.API)
	}
	return nil
}
