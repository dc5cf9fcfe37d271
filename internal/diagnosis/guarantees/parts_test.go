package guarantees

import (
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

func atSecond(n int) time.Time { return time.Unix(1_800_000_000+int64(n), 0) }

func seenAt(n int) model.Seen { return model.Seen{At: atSecond(n)} }

func offsetAt(offset int64, second int) model.Value[int64] {
	return model.Value[int64]{V: offset, Seen: seenAt(second)}
}

func exchangeAt(second int, c *model.Client) *exchange {
	x := &exchange{Event: &traffic.Event{}, end: seenAt(second), client: c, conn: &conn{client: c}}
	x.At = x.end.At
	return x
}

var builtinCodec = message.New(catalog.Builtin(), "")

// newReading returns the empty account of a client of the group billing for orders/0, at second 100.
func newReading() *Reading {
	c := model.New(builtinCodec)
	c.Advance(atSecond(100))
	b, u := New(builtinCodec, c), c.ReplayCursor(c.ReplayGroup("billing"), model.Place{Topic: "orders"})
	r := b.reading(b.logOf(u.Partition), u.Group, nil)
	r.Client, r.Log.visible = &model.Client{ID: "app"}, &watermark{}
	r.own()
	r.Log.own()
	return r
}

// attach gives a consumer an open connection, on which it has just fetched.
func attach(r *Reading) {
	c := &conn{client: r.Client, lastFetch: atSecond(100), lastServed: atSecond(100)}
	r.stream = &stream{conn: c, reading: r, at: atSecond(100)}
}
