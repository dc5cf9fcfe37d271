package remedies_test

import (
	"bytes"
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
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/message"
)

// cure is an application with a mistake that the settings in a remedy correct.
type cure struct {
	cause   string
	library cause.Library
	mistake string // NAME=VALUE in the library's names, separated by spaces; "" if its defaults are the mistake
	run     func(*app)
}

var cures = []cure{
	{"not-idempotent", cause.Sarama, "", writes},
	{"no-acks", cause.KafkaGo, "", writes},
	{"no-compression", cause.KafkaJS, "", writesLarge},
	{"long-linger", cause.Java, "linger.ms=1500", writes},
	{"keys-ignored", cause.KafkaGo, "", repeatsKeys},
	{"partitioner-mismatch", cause.Librdkafka, "", sharesKeys},
	{"transaction-timeout", cause.KafkaPython, "transaction_timeout_ms=2000", commitsLate},
	{"producer-fenced", cause.FranzGo, "", writesTwice},
	{"bad-credentials", cause.Aiokafka, "security_protocol=SASL_PLAINTEXT sasl_plain_username=alice sasl_plain_password=wrong", logsIn},
	{"starts-at-latest", cause.Java, "auto.offset.reset=latest", readsBacklog},
	{"reads-uncommitted", cause.Sarama, "", readsAborted},
	{"fetch-min-bytes", cause.FranzGo, "kgo.FetchMinBytes=1000000 kgo.FetchMaxWait=2000", readsEach},
	{"assignor-mismatch", cause.Java, "partition.assignment.strategy=org.apache.kafka.clients.consumer.StickyAssignor", joinsOther},
	{"max-poll-exceeded", cause.Java, "max.poll.interval.ms=2500 heartbeat.interval.ms=500", processesSlowly},
	{"session-timeout", cause.KafkaJS, "sessionTimeout=2500 heartbeatInterval=500", processesSlowly},
}

// slow is the time of a step that exceeds the timeouts of the mistakes.
const slow = 5 * time.Second

func (a *app) consumer() apps.Client { return a.open(apps.Settings{Group: a.name}) }

// writer returns a producer for the applications whose mistake is in the consumer. kafkajs lacks its default codec.
func (a *app) writer() apps.Client { return a.openOther(cause.FranzGo, apps.Settings{Gzip: true}) }

// write writes a record, and returns it.
func (a *app) write(producer apps.Client) apps.Record {
	r := event()
	a.do(producer, apps.Send, r)
	return r
}

// poll reads for a time.
func (a *app) poll(consumer apps.Client, d time.Duration) {
	for end := time.Now().Add(d); a.err == nil && time.Now().Before(end); {
		a.do(consumer, apps.Next)
	}
}

func writes(a *app) {
	producer := a.open(apps.Settings{})
	for range 4 {
		a.write(producer)
	}
}

func writesLarge(a *app) {
	producer := a.open(apps.Settings{})
	for range 110 {
		a.do(producer, apps.Send, apps.Record{Value: bytes.Repeat([]byte("text "), 3000)})
	}
}

func keyed(n, keys int) (all []apps.Record) {
	for i := range n {
		all = append(all, apps.Record{Key: fmt.Sprint("customer-", i%keys), Value: event().Value})
	}
	return all
}

func repeatsKeys(a *app) { a.do(a.open(apps.Settings{}), apps.Send, keyed(100, 7)...) }

func sharesKeys(a *app) {
	a.do(a.openOther(cause.Java, apps.Settings{}), apps.Send, keyed(30, 30)...)
	a.do(a.open(apps.Settings{}), apps.Send, keyed(30, 30)...)
}

func (a *app) begin(producer apps.Client) apps.Client {
	a.do(producer, apps.Begin)
	a.write(producer)
	return producer
}

func commitsLate(a *app) {
	producer := a.begin(a.open(apps.Settings{Transaction: a.name}))
	pace.Wait(a.ctx, slow)
	a.do(producer, apps.Commit)
}

func writesTwice(a *app) {
	first := a.begin(a.open(apps.Settings{Transaction: a.name}))
	a.do(a.begin(a.open(apps.Settings{Transaction: a.name})), apps.Commit)
	a.do(first, apps.Commit)
}

func logsIn(a *app) { a.write(a.open(apps.Settings{Addr: a.node.Listeners["LOGIN"]})) }

// readsBacklog writes until the consumer gets a record, which shows that it has its position.
func readsBacklog(a *app) {
	producer := a.writer()
	a.do(producer, apps.Send, keyed(30, 30)...)
	for consumer := a.consumer(); a.err == nil && len(a.do(consumer, apps.Next)) == 0; {
		a.write(producer)
	}
}

func readsAborted(a *app) {
	producer := a.openOther(cause.FranzGo, apps.Settings{Transaction: a.name})
	a.do(a.begin(producer), apps.Abort)
	a.do(producer, apps.Begin)
	last := a.write(producer)
	a.do(producer, apps.Commit)
	consumer := a.consumer()
	a.await(consumer, last)
	a.poll(consumer, time.Second)
}

func readsEach(a *app) {
	producer, consumer := a.writer(), a.consumer()
	for range 4 {
		a.await(consumer, a.write(producer))
	}
}

// joinsOther writes until a second member of the group gets a record.
func joinsOther(a *app) {
	producer := a.writer()
	first := a.openOther(cause.Java, apps.Settings{Group: a.name, Own: map[string]string{"heartbeat.interval.ms": "500"}})
	a.await(first, a.write(producer))
	for second := a.consumer(); a.err == nil && len(a.do(second, apps.Next)) == 0; {
		a.do(producer, apps.Send, keyed(10, 10)...)
		a.do(first, apps.Next)
	}
}

func processesSlowly(a *app) {
	producer, consumer := a.writer(), a.consumer()
	a.await(consumer, a.write(producer))
	pace.Wait(a.ctx, slow)
	a.await(consumer, a.write(producer))
	a.poll(consumer, time.Second)
}

// perform runs an application with its mistake and some more settings.
func (s *site) perform(ctx context.Context, c cure, name string, more map[string]string) error {
	s.createTopic(name, 3)
	a := s.newApp(ctx, c.library, name)
	defer a.end()
	a.own = map[string]string{}
	for setting := range strings.FieldsSeq(c.mistake) {
		name, value, _ := strings.Cut(setting, "=")
		a.own[name] = value
	}
	maps.Copy(a.own, more)
	c.run(a)
	return a.err
}

// cures runs all applications at once, each with and without its remedy.
func (s *site) cures(t *testing.T) {
	_, plain, _ := net.SplitHostPort(s.node.Addr)
	_, login, _ := net.SplitHostPort(s.node.Listeners["LOGIN"])
	recorder, err := lab.Record([]string{plain, login})
	tool.Require(t, err)
	defer recorder.Stop()
	var running sync.WaitGroup
	for _, c := range cures {
		known, _ := causes.ByID(c.cause)
		remedy, err := translated(c.cause, c.library, known.Recommended(c.library))
		tool.Require(t, err)
		maps.Copy(remedy, spelledOut(known, c.library))
		running.Go(func() { _ = s.perform(t.Context(), c, "before-"+c.cause, nil) }) // some mistakes are errors
		running.Go(func() {
			if err := s.perform(t.Context(), c, "after-"+c.cause, remedy); err != nil {
				t.Errorf("%s: %v, with %v", c.cause, err, remedy)
			}
		})
	}
	running.Wait()
	packets, err := recorder.Cut(t.Context())
	tool.Require(t, err)
	codec := message.New(catalog.Builtin(), "")
	report := report.New(codec, codec.Catalog.Latest())
	feed.Packets(t, codec, packets, report)
	found := report.Incidents().Rows()
	for _, c := range cures {
		if before := causesOf(found, "before-"+c.cause); !slices.Contains(before, c.cause) {
			t.Errorf("%s: the mistake has the causes %q", c.cause, before)
		}
		if after := causesOf(found, "after-"+c.cause); slices.Contains(after, c.cause) {
			t.Errorf("%s remains after its remedy", c.cause)
		}
	}
}

// causesOf returns the causes of the findings about an application.
func causesOf(found []finding.Row, name string) (ids []string) {
	for _, f := range found {
		if strings.Contains(fmt.Sprint(f.Subject), name) {
			ids = append(ids, f.Cause)
		}
	}
	return ids
}
