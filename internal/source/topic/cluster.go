package topic

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/text/prose/near"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// object is a struct of a request, as package body takes it.
type object = map[string]any

// Cluster is a running cluster. It is not safe for concurrent use.
type Cluster struct {
	Codec  *message.Codec // with the newest names of fields
	Addrs  []string       // of which one must respond
	Config client.Config
	// MayConnect returns an error for advertised addresses that must not be used.
	MayConnect func(addr string) error
	// Patience is how long a partition can fail before it is left out.
	Patience time.Duration
	// Note receives what the user should know at once, such as a broker that is waited for.
	Note func(text string)
	// Suggest adds the settings of the connection to a command. It may be nil.
	Suggest func(command string) string

	seed    *readonly.Conn // for Metadata; nil after a failure
	brokers map[int32]*broker
	topics  map[string]*topic
	noted   map[string]bool
}

// broker is a leader. One request uses it at a time.
type broker struct {
	id    int32
	addr  string
	conn  *readonly.Conn // nil if it is not connected
	busy  bool
	quota quota
}

type topic struct {
	name       string
	id         string // "" for brokers before 2.8
	code       string // of an error
	partitions []*partition
}

// Close closes all connections.
func (c *Cluster) Close() {
	for _, b := range c.brokers {
		b.close()
	}
	if c.seed != nil {
		c.seed.Close()
	}
}

func (b *broker) close() {
	if b.conn != nil {
		b.conn.Close()
		b.conn = nil
	}
}

// noteOnce passes on the first note about a subject.
func (c *Cluster) noteOnce(subject, text string) {
	if !c.noted[subject] {
		c.noted[subject] = true
		c.Note(text)
	}
}

func (c *Cluster) errorIn(v tape.Value) string {
	return c.Codec.Catalog.ErrorName(int16(v.Get("ErrorCode").Int()))
}

// from returns the versions from one on.
func from(oldest int16) schema.Versions { return schema.Versions{Lo: oldest, Hi: 1<<15 - 1} }

// connect opens the connection for Metadata, to any broker that is known.
func (c *Cluster) connect(ctx context.Context) (err error) {
	addrs := slices.Clone(c.Addrs)
	for _, b := range c.brokers {
		if c.MayConnect(b.addr) == nil && !slices.Contains(addrs, b.addr) {
			addrs = append(addrs, b.addr)
		}
	}
	c.seed, err = readonly.DialAny(ctx, c.Codec, addrs, c.Config)
	return err
}

// begin connects, and asks for a topic, or for all if the name is "".
func (c *Cluster) begin(ctx context.Context, name string) error {
	c.Close() // the connections of an earlier call
	c.brokers, c.topics, c.noted = map[int32]*broker{}, map[string]*topic{}, map[string]bool{}
	if err := c.connect(ctx); err != nil {
		return client.Diagnose(ctx, c.Codec, c.Config, err)
	}
	if c.seed.Version("Metadata", from(1)) < 0 {
		return fmt.Errorf("%s is no broker: it does not offer Metadata; for a controller, use kscope quorum tail", c.seed.Addr())
	}
	return c.refresh(ctx, name)
}

// refresh asks for the brokers and for the leaders of a topic, or of all if the name is "".
func (c *Cluster) refresh(ctx context.Context, name string) error {
	if c.seed == nil {
		if err := c.connect(ctx); err != nil {
			return err
		}
	}
	// Older versions create a topic that is named, and older brokers also their internal ones.
	const harmless = 4
	request, version := object{"topics": nil, "allowAutoTopicCreation": false}, c.seed.Version("Metadata", from(1))
	if name != "" && version >= harmless && !strings.HasPrefix(name, "__") {
		request["topics"] = []any{object{"name": name}}
	}
	r, _, err := c.seed.Ask(ctx, "Metadata", version, request)
	if err != nil {
		c.seed.Close()
		c.seed = nil
		return err
	}
	c.readBrokers(r.Get("Brokers"))
	for t := range r.Get("Topics").Elements() {
		c.readTopic(t)
	}
	return nil
}

func (c *Cluster) readBrokers(list tape.Value) {
	for b := range list.Elements() {
		id := int32(b.Get("NodeId").Int())
		addr := net.JoinHostPort(b.Get("Host").Text(), strconv.FormatInt(b.Get("Port").Int(), 10))
		old := c.brokers[id]
		if old != nil && (old.addr == addr || old.busy) {
			continue
		}
		if old != nil {
			old.close()
		}
		c.brokers[id] = &broker{id: id, addr: addr}
	}
}

func (c *Cluster) readTopic(v tape.Value) {
	name, id := v.Get("Name").Text(), ""
	if raw := v.Get("TopicId").Bytes(); slices.ContainsFunc(raw, func(b byte) bool { return b != 0 }) {
		id = base64.RawURLEncoding.EncodeToString(raw)
	}
	t := c.topics[name]
	if t == nil {
		t = &topic{name: name}
		c.topics[name] = t
	}
	if t.code = c.errorIn(v); t.code != "" {
		return
	}
	if t.partitions == nil {
		t.id = id
	}
	if id != "" && t.id != "" && id != t.id {
		t.code = recreated
		return
	}
	for i := len(t.partitions); i < v.Get("Partitions").Len(); i++ {
		t.partitions = append(t.partitions, &partition{topic: t, index: int32(i), leader: -1})
	}
	for entry := range v.Get("Partitions").Elements() {
		if p := t.partition(entry.Get("PartitionIndex").Int()); p != nil {
			p.leader, p.epoch = int32(entry.Get("LeaderId").Int()), intOr(entry.Get("LeaderEpoch"), -1)
		}
	}
}

// intOr returns a number, or another one if the version lacks the field.
func intOr(v tape.Value, missing int64) int64 {
	if !v.Exists() {
		return missing
	}
	return v.Int()
}

// partition returns nil for an index that the topic lacks.
func (t *topic) partition(index int64) *partition {
	if index < 0 || index >= int64(len(t.partitions)) {
		return nil
	}
	return t.partitions[index]
}

// Errors of topics.
const (
	unknown   = "UNKNOWN_TOPIC_OR_PARTITION"
	invalid   = "INVALID_TOPIC_EXCEPTION"
	denied    = "TOPIC_AUTHORIZATION_FAILED"
	recreated = "recreated" // no code of Kafka
)

// find returns a topic for which the user needs a permission. The error suggests names for one that does not exist.
func (c *Cluster) find(ctx context.Context, name, permission string) (*topic, error) {
	t := cmp.Or(c.topics[name], &topic{code: unknown})
	if t.code == "" {
		return t, nil
	}
	code := t.code
	delete(c.topics, name)
	_ = c.refresh(ctx, "") // only for the suggestion
	hint := near.Hint(near.Some(name, slices.Sorted(maps.Keys(c.topics)), 3)...)
	switch code {
	case unknown, invalid:
		return nil, fmt.Errorf("the cluster has no topic %q%s", name, cmp.Or(hint, c.listHint()))
	case denied:
		return nil, fmt.Errorf("the user lacks the permission %s on the topic %q, or it does not exist (%s)%s", permission, name, code, hint)
	}
	return nil, fmt.Errorf("topic %q: the broker returned %s", name, code)
}

// listHint returns the end of an error about a topic that does not exist.
func (c *Cluster) listHint() string {
	return "; " + c.suggested("kscope records "+strings.Join(c.Addrs, ",")) + " lists its topics"
}

// suggested returns a command with the settings of the connection.
func (c *Cluster) suggested(command string) string {
	if c.Suggest != nil {
		return c.Suggest(command)
	}
	return command
}

// lost returns the reason why a topic that was open cannot be read any more, or nil.
func (t *topic) lost() error {
	if t.code == recreated {
		return errors.New("the topic was deleted and created again")
	}
	return nil
}
