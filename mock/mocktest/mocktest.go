package mocktest

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
	"github.com/kscope/kscope/tape"
)

// T is the part of [testing.TB] that a broker needs.
type T interface {
	// Helper marks the caller as a helper.
	Helper()
	// Fatalf fails the test, and does not return.
	Fatalf(format string, args ...any)
	// Cleanup registers a function for the end of the test.
	Cleanup(func())
}

// Options configure a broker. [Start] uses the zero value.
type Options struct {
	// Topics has the number of partitions of each topic that exists from the start. Others are
	// created with one partition when they are first used.
	Topics  map[string]int
	Release string        // of Kafka, such as "3.9", whose versions the broker offers; "" is the newest
	Rules   []fault.Rule  // faults for the clients at Addr
	Timeout time.Duration // of Wait; 0 is a minute
}

// A Broker is a running fake broker.
type Broker struct {
	Addr string // host:port, the bootstrap server for clients

	t       T
	timeout time.Duration
	codec   *message.Codec
	conn    *client.Conn // to a second server with the same state, which has no faults
}

type object = map[string]any

// Start starts a broker without topics and faults.
func Start(t T) *Broker {
	t.Helper()
	return StartWith(t, Options{})
}

// StartWith starts a broker with options.
func StartWith(t T, o Options) *Broker {
	t.Helper()
	b := &Broker{t: t, timeout: cmp.Or(o.Timeout, time.Minute), codec: message.New(catalog.Builtin(), "")}
	release, err := b.codec.Catalog.ParseRelease(cmp.Or(o.Release, string(b.codec.Catalog.Latest())))
	b.check(err)
	state := broker.New(broker.Options{})
	b.Addr = b.serve(message.New(b.codec.Catalog, release), mock.Options{Handler: state, Rules: o.Rules})
	own := b.serve(b.codec, mock.Options{Handler: state})
	b.conn, err = client.Dial(context.Background(), b.codec, own, client.Config{})
	b.check(err)
	t.Cleanup(func() { b.conn.Close() })
	for name, partitions := range o.Topics {
		topic := object{"name": name, "numPartitions": partitions, "replicationFactor": 1}
		r := b.call("CreateTopics", 5, object{"topics": []object{topic}})
		b.checkCode(r.Get("topics").Index(0), "create topic %q", name)
	}
	return b
}

// serve runs a server until the end of the test, and returns its address.
func (b *Broker) serve(codec *message.Codec, o mock.Options) string {
	b.t.Helper()
	server, err := mock.New(codec, o)
	b.check(err)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	b.check(err)
	// The context of the test would end too early for clients that close in its cleanup.
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, l) }()
	b.t.Cleanup(func() {
		stop()
		b.check(<-done)
	})
	return l.Addr().String()
}

// Committed returns the offset that a group has committed for a partition, or -1 if there is none.
func (b *Broker) Committed(group, topic string, partition int) int64 {
	b.t.Helper()
	topics := []object{{"name": topic, "partitionIndexes": []int{partition}}}
	r := b.call("OffsetFetch", 7, object{"groupId": group, "topics": topics})
	return r.Get("topics").Index(0).Get("partitions").Index(0).Get("committedOffset").Int()
}

// call returns the body of the response to a request.
func (b *Broker) call(api string, version int16, body object) tape.Value {
	b.t.Helper()
	spec, err := b.codec.Spec(api+"Request", version)
	b.check(err)
	text, err := json.Marshal(body)
	b.check(err)
	x, err := b.conn.Call(context.Background(), spec, string(text))
	b.check(err)
	return x.Response.Body()
}

func (b *Broker) check(err error) {
	b.t.Helper()
	if err != nil {
		b.t.Fatalf("mocktest: %v", err)
	}
}

// checkCode fails the test if a part of a response has an error code.
func (b *Broker) checkCode(result tape.Value, action string, args ...any) {
	b.t.Helper()
	if code := int16(result.Get("errorCode").Int()); code != 0 {
		b.t.Fatalf("mocktest: "+action+": %s", append(args, b.codec.Catalog.ErrorName(code))...)
	}
}
