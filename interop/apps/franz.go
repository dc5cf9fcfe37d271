package incidents_test

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func franzOptions(s settings) []kgo.Opt {
	all := []kgo.Opt{kgo.SeedBrokers(strings.Split(s.Addr, ",")...), kgo.DefaultProduceTopic(s.Topic), kgo.AllowAutoTopicCreation()}
	add := func(wanted bool, options ...kgo.Opt) {
		if wanted {
			all = append(all, options...)
		}
	}
	add(s.ID != "", kgo.ClientID(s.ID))
	add(s.Mechanism == "PLAIN", kgo.SASL(plain.Auth{User: s.User, Pass: s.Password}.AsMechanism()))
	add(s.Mechanism == "SCRAM-SHA-512", kgo.SASL(scram.Auth{User: s.User, Pass: s.Password}.AsSha512Mechanism()))
	add(s.TLS, kgo.DialTLSConfig(&tls.Config{}))
	add(s.TimeoutMs > 0, kgo.RequestTimeoutOverhead(ms(s.TimeoutMs/2)), kgo.ProduceRequestTimeout(ms(s.TimeoutMs/2)))
	add(s.Group != "", kgo.ConsumerGroup(s.Group), kgo.ConsumeTopics(s.Topic))
	add(s.Instance != "", kgo.InstanceID(s.Instance))
	add(s.Latest, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	add(s.Committed, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	add(s.OtherAssignor, kgo.Balancers(kgo.RangeBalancer()))
	add(s.SessionMs > 0, kgo.SessionTimeout(ms(s.SessionMs)), kgo.HeartbeatInterval(ms(s.SessionMs/4)))
	add(s.PollMs > 0, kgo.RebalanceTimeout(ms(s.PollMs)), kgo.BlockRebalanceOnPoll())
	add(s.Plain, kgo.DisableIdempotentWrite())
	add(s.Transaction != "", kgo.TransactionalID(s.Transaction))
	add(s.TransactionMs > 0, kgo.TransactionTimeout(ms(s.TransactionMs)))
	return all
}

func newFranz(s settings) client {
	var c *kgo.Client
	var last *kgo.Record
	return func(ctx context.Context, m method, records []record) (_ int64, err error) {
		switch m {
		case open:
			c, err = kgo.NewClient(franzOptions(s)...)
		case send:
			var all []*kgo.Record
			for _, r := range records {
				if all = append(all, kgo.SliceRecord(r.Value)); r.Key != "" {
					all[len(all)-1].Key = []byte(r.Key)
				}
			}
			err = c.ProduceSync(ctx, all...).FirstErr()
		case begin:
			err = c.BeginTransaction()
		case commit:
			err = c.EndTransaction(ctx, kgo.TryCommit)
		case next:
			c.AllowRebalance()
			ctx, cancel := context.WithTimeout(ctx, time.Second/2)
			defer cancel()
			fetches := c.PollRecords(ctx, 1)
			if got := fetches.Records(); len(got) > 0 {
				last = got[0]
				return last.Offset, nil
			}
			if err := fetches.Err(); !errors.Is(err, context.DeadlineExceeded) {
				return -1, err
			}
			return -1, nil
		case fail:
			c.SetOffsets(map[string]map[int32]kgo.EpochOffset{last.Topic: {last.Partition: {Epoch: last.LeaderEpoch, Offset: last.Offset}}})
		case topics:
			_, err = kmsg.NewPtrMetadataRequest().RequestWith(ctx, c)
		case stop:
			c.CloseAllowingRebalance()
		}
		return 0, err
	}
}
