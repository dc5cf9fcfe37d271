package apps

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"

	"github.com/kscope/kscope/internal/base/pace"
)

func saramaConfig(s Settings) *sarama.Config {
	c := sarama.NewConfig()
	c.ClientID, c.Producer.Return.Successes, c.Net.TLS.Enable = cmp.Or(s.ID, c.ClientID), true, s.TLS
	c.Net.ReadTimeout = cmp.Or(ms(s.TimeoutMs), c.Net.ReadTimeout)
	if sasl := &c.Net.SASL; s.Mechanism != "" {
		sasl.Enable, sasl.Mechanism, sasl.User, sasl.Password = true, sarama.SASLMechanism(s.Mechanism), s.User, s.Password
		sasl.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return nil } // the broker has no SCRAM
	}
	g := &c.Consumer.Group
	g.InstanceId, g.Rebalance.Timeout = s.Instance, cmp.Or(ms(s.PollMs), g.Rebalance.Timeout)
	g.Session.Timeout, g.Heartbeat.Interval = cmp.Or(ms(s.SessionMs), g.Session.Timeout), cmp.Or(ms(s.SessionMs/4), g.Heartbeat.Interval)
	if s.Instance != "" {
		c.Version = sarama.V3_6_0_0
	}
	if s.OtherAssignor {
		g.Rebalance.GroupStrategies = []sarama.BalanceStrategy{sarama.NewBalanceStrategySticky()}
	}
	if !s.Latest {
		c.Consumer.Offsets.Initial = sarama.OffsetOldest
	}
	if s.Committed {
		c.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	c.Net.Proxy.Enable, c.Net.Proxy.Dialer = s.Dial != nil, dialer(s.Dial)
	c.Consumer.Offsets.AutoCommit.Enable = !s.Manual
	c.Consumer.Fetch.Min, c.Consumer.MaxWaitTime = cmp.Or(int32(s.MinBytes), c.Consumer.Fetch.Min), cmp.Or(ms(s.WaitMs), c.Consumer.MaxWaitTime)
	if s.Acks != "" {
		c.Producer.RequiredAcks = map[string]sarama.RequiredAcks{"all": sarama.WaitForAll, "1": sarama.WaitForLocal, "0": sarama.NoResponse}[s.Acks]
	}
	if s.Gzip {
		c.Producer.Compression = sarama.CompressionGZIP
	}
	if s.Placed {
		c.Producer.Partitioner = sarama.NewManualPartitioner
	}
	if p := &c.Producer; s.Transaction != "" {
		p.Idempotent, p.RequiredAcks, c.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
		p.Transaction.ID, p.Transaction.Timeout = s.Transaction, cmp.Or(ms(s.TransactionMs), p.Transaction.Timeout)
	}
	return c
}

type dialer func(ctx context.Context, network, addr string) (net.Conn, error)

func (d dialer) Dial(network, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second) // sarama's default
	defer cancel()
	return d(ctx, network, addr)
}

// saramaClient is a producer, or a member of a group with its handler.
type saramaClient struct {
	Settings
	client    sarama.Client
	producer  sarama.SyncProducer
	group     sarama.ConsumerGroup
	session   atomic.Pointer[sarama.ConsumerGroupSession]
	delivered chan delivery
	current   delivery
	leave     func()
}

// delivery is a record whose handler waits for the result.
type delivery struct {
	Record
	processed chan bool
}

func newSarama(s Settings) Client {
	c := &saramaClient{Settings: s, delivered: make(chan delivery)}
	return func(_ context.Context, m Method, records []Record) (done []Record, err error) {
		switch m {
		case Open:
			err = c.open()
		case Send:
			return c.send(records)
		case Begin:
			err = c.producer.BeginTxn()
		case Commit:
			err = c.producer.CommitTxn()
		case Abort:
			err = c.producer.AbortTxn()
		case Store:
			err = c.store(records)
		case Next:
			c.finish(true)
			select {
			case c.current = <-c.delivered:
				return []Record{c.current.Record}, nil
			case <-time.After(time.Second / 2):
				return nil, nil
			}
		case Fail:
			c.finish(false)
		case Topics:
			err = c.client.RefreshMetadata()
		case Close:
			err = c.close()
		}
		return done, err
	}
}

func (c *saramaClient) open() (err error) {
	config := saramaConfig(c.Settings)
	if err := assignSarama(c.Own, config); err != nil {
		return err
	}
	if c.Group != "" {
		config.Producer = sarama.NewConfig().Producer // sarama validates these settings for consumers too
	}
	c.client, err = sarama.NewClient(strings.Split(c.Addr, ","), config)
	if err != nil {
		return err
	}
	if c.Group == "" {
		c.producer, err = sarama.NewSyncProducerFromClient(c.client)
		return err
	}
	c.group, err = sarama.NewConsumerGroupFromClient(c.Group, c.client)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.leave = cancel
	go func() {
		for ctx.Err() == nil { // each rebalance ends the call
			if c.group.Consume(ctx, []string{c.Topic}, c) != nil {
				pace.Wait(ctx, time.Second)
			}
		}
	}()
	return nil
}

func (c *saramaClient) send(records []Record) (done []Record, err error) {
	var all []*sarama.ProducerMessage
	for _, r := range records {
		m := &sarama.ProducerMessage{Topic: c.Topic, Value: sarama.ByteEncoder(r.Value), Partition: r.Partition, Timestamp: r.time()}
		if r.Key != "" {
			m.Key = sarama.StringEncoder(r.Key)
		}
		all = append(all, m)
	}
	err = c.producer.SendMessages(all)
	failed, _ := errors.AsType[sarama.ProducerErrors](err)
	for i, m := range all {
		if !slices.ContainsFunc(failed, func(e *sarama.ProducerError) bool { return e.Msg == m }) {
			done = append(done, records[i])
		}
	}
	return done, err
}

// store commits positions. Sarama does not return the errors of a commit.
func (c *saramaClient) store(positions []Record) error {
	s := c.session.Load()
	if s == nil {
		return errors.New("the consumer has not joined its group")
	}
	for _, p := range positions {
		(*s).MarkOffset(c.Topic, p.Partition, p.Offset, "")
	}
	(*s).Commit()
	return nil
}

func (c *saramaClient) close() error {
	if c.Group == "" {
		return errors.Join(c.producer.Close(), c.client.Close())
	}
	c.finish(true)
	c.leave()
	return errors.Join(c.group.Close(), c.client.Close())
}

func (c *saramaClient) finish(processed bool) {
	if c.current.processed != nil {
		c.current.processed <- processed
	}
	c.current = delivery{}
}

func (c *saramaClient) Setup(s sarama.ConsumerGroupSession) error {
	c.session.Store(&s)
	return nil
}

func (*saramaClient) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c *saramaClient) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		d := delivery{Record{Value: m.Value, Partition: m.Partition, Offset: m.Offset}, make(chan bool, 1)}
		select {
		case c.delivered <- d:
		case <-s.Context().Done():
			return nil
		}
		if !<-d.processed {
			return errors.New("cannot process the record")
		}
		if !c.Manual {
			s.MarkMessage(m, "")
		}
	}
	return nil
}
