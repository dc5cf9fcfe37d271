package incidents_test

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

func saramaConfig(s settings) *sarama.Config {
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
	if p := &c.Producer; s.Transaction != "" {
		p.Idempotent, p.RequiredAcks, c.Net.MaxOpenRequests = true, sarama.WaitForAll, 1
		p.Transaction.ID, p.Transaction.Timeout = s.Transaction, cmp.Or(ms(s.TransactionMs), p.Transaction.Timeout)
	}
	return c
}

// saramaClient is a producer, or a member of a group with its handler.
type saramaClient struct {
	settings
	client    sarama.Client
	producer  sarama.SyncProducer
	group     sarama.ConsumerGroup
	delivered chan delivery
	current   delivery
	leave     func()
}

// delivery is a record whose handler waits for the result.
type delivery struct {
	offset    int64
	processed chan bool
}

func newSarama(s settings) client {
	c := &saramaClient{settings: s, delivered: make(chan delivery)}
	return func(_ context.Context, m method, records []record) (_ int64, err error) {
		switch m {
		case open:
			err = c.open()
		case send:
			var all []*sarama.ProducerMessage
			for _, r := range records {
				if all = append(all, &sarama.ProducerMessage{Topic: s.Topic, Value: sarama.ByteEncoder(r.Value)}); r.Key != "" {
					all[len(all)-1].Key = sarama.StringEncoder(r.Key)
				}
			}
			err = c.producer.SendMessages(all)
		case begin:
			err = c.producer.BeginTxn()
		case commit:
			err = c.producer.CommitTxn()
		case next:
			c.finish(true)
			select {
			case c.current = <-c.delivered:
				return c.current.offset, nil
			case <-time.After(time.Second / 2):
				return -1, nil
			}
		case fail:
			c.finish(false)
		case topics:
			err = c.client.RefreshMetadata()
		case stop:
			err = c.close()
		}
		return 0, err
	}
}

func (c *saramaClient) open() (err error) {
	if c.client, err = sarama.NewClient(strings.Split(c.Addr, ","), saramaConfig(c.settings)); err != nil {
		return err
	}
	if c.Group == "" {
		c.producer, err = sarama.NewSyncProducerFromClient(c.client)
		return err
	}
	if c.group, err = sarama.NewConsumerGroupFromClient(c.Group, c.client); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	c.leave = cancel
	go func() {
		for ctx.Err() == nil { // each rebalance ends the call
			if c.group.Consume(ctx, []string{c.Topic}, c) != nil {
				pause(ctx, time.Second)
			}
		}
	}()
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

func (*saramaClient) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (*saramaClient) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c *saramaClient) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		d := delivery{m.Offset, make(chan bool, 1)}
		select {
		case c.delivered <- d:
		case <-s.Context().Done():
			return nil
		}
		if !<-d.processed {
			return errors.New("cannot process the record")
		}
		s.MarkMessage(m, "")
	}
	return nil
}
