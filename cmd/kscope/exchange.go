package main

import (
	"iter"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/explain"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/message"
)

// exchangeText returns both messages of an exchange in an output format. x may be nil.
func (a *app) exchangeText(c *message.Codec, x *exchange.Exchange, number int, format string, reveal bool) string {
	if x == nil {
		return "There are no messages for this line."
	}
	return a.render(func(a *app) error {
		d, err := a.newDecoder(c, &decodeFlags{reveal: reveal, view: viewFlags{output: format}})
		if err != nil {
			return err
		}
		return d.showExchange(&capture.Exchange{Exchange: *x, Number: number})
	})
}

// showExchange writes both messages of an exchange.
func (d *decoder) showExchange(x *capture.Exchange) error {
	if n := x.Request.Missing + x.Response.Missing; n > 0 {
		d.app.note("exchange %d: %s not captured", x.Number, prose.CountOf(n, "byte was", "bytes were"))
	}
	var all []*explain.Reading
	read := func(m *exchange.Message, request *message.RequestHead) error {
		if m.Frame == nil {
			return nil
		}
		r, err := d.reader.Read(m.Frame, explain.As{}, request)
		all = append(all, r)
		return err
	}
	if err := read(&x.Request, nil); err != nil {
		return err
	}
	var request *message.RequestHead
	if head, ok := x.Head(); ok {
		request = &head
	}
	if err := read(&x.Response, request); err != nil {
		return err
	}
	return d.show(d.readings(all))
}

// readings prepares readings for output.
func (d *decoder) readings(all []*explain.Reading) iter.Seq[*decoded] {
	return func(yield func(*decoded) bool) {
		for _, r := range all {
			if d.total++; !yield(d.decoded(r, 0)) {
				return
			}
		}
	}
}
