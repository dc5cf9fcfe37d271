package town

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
)

const (
	usualSize          = 60
	longestTransaction = 15 * time.Minute // that brokers allow by default
)

func (in *instance) produce(shift context.Context) error {
	s := in.settings(in.Topic)
	isMisspelt := in.suffers(misspeltTopic)
	if isMisspelt {
		s.Topic = misspell(in.Topic)
	}
	if in.OneAck {
		s.Plain, s.Acks = true, "1"
	}
	if in.Transactional {
		s.Transaction, s.TransactionMs = fmt.Sprint(in.Name, "-", in.number), int(longestTransaction.Milliseconds())
	}
	c, err := open(in.town.ctx, in.Library, s)
	if err != nil {
		return err
	}
	defer in.call(c, apps.Close)
	first := time.Now()
	for n := 0; shift.Err() == nil && isMisspelt == in.suffers(misspeltTopic); n++ {
		began := time.Now()
		if in.Transactional {
			if !in.transact(c) {
				return nil // the next client aborts the transaction
			}
		} else if in.call(c, apps.Send, in.records()...) && n > 0 { // the first write also connects
			in.town.journal.wait(Wait{Topic: in.Topic, Span: Span{began, time.Now()}}, slowWrite)
		}
		next := began.Add(in.around(in.Every))
		if in.Regular {
			next = first.Add(time.Duration(n+1) * in.Every)
		}
		pace.Wait(shift, time.Until(next))
	}
	return nil
}

// transact writes a transaction, and reports whether it has ended. One in twenty is aborted.
func (in *instance) transact(c apps.Client) bool {
	if !in.call(c, apps.Begin) || !in.call(c, apps.Send, in.records()...) {
		return false
	}
	if in.number == 0 && in.suffers(openTransaction) {
		<-in.town.ctx.Done()
	}
	if in.random.IntN(20) == 0 {
		return in.call(c, apps.Abort)
	}
	return in.call(c, apps.Commit)
}

// records returns the records of one write.
func (in *instance) records() []apps.Record {
	all := make([]apps.Record, max(in.Batch, 1))
	for i := range all {
		size := usualSize
		if in.random.IntN(3) == 0 && in.suffers(tooLarge) {
			size = 3 * sizeLimit
		}
		age := in.Age + time.Duration(in.random.Float64()*float64(in.AgeSpread))
		all[i] = apps.Record{
			Key: in.key(), Value: newValue(in.random, time.Now(), size), TimeMs: time.Now().Add(-age).UnixMilli(),
		}
		if in.EqualValues {
			all[i].Key, all[i].Value = "", []byte(`{"status":"up"}`)
		}
	}
	return all
}

func (in *instance) key() string {
	switch {
	case in.Library == apps.KafkaGo:
		return "" // its default balancer would scatter a key over all partitions
	case in.HotKey && in.random.IntN(10) < 7:
		return "k0"
	}
	return fmt.Sprint("k", in.random.IntN(200))
}

// newValue returns JSON with the time of the write, and about size random letters.
func newValue(random *rand.Rand, sent time.Time, size int) []byte {
	text := make([]byte, size+random.IntN(size/2))
	for i := range text {
		text[i] = byte('a' + random.IntN(26))
	}
	return fmt.Appendf(nil, `{"sent":%d,"text":%q}`, sent.UnixMilli(), text)
}

// sentAt returns the time at which a record was written, if its value, data, has that.
func sentAt(data []byte) (at time.Time, ok bool) {
	var value struct{ Sent int64 }
	err := json.Unmarshal(data, &value)
	return time.UnixMilli(value.Sent), err == nil && value.Sent > 0
}
