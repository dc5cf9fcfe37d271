package trafficcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/cli/decodecmd"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
	"github.com/kscope/kscope/view"
)

// show prints the messages of an exchange, or of all exchanges of a connection, as decode does.
func (t *traffic) show(ctx context.Context, f *captureFlags) error {
	output := f.output
	if output == "table" {
		output = "short"
	}
	d, err := decodecmd.NewDecoder(t.app.Env, t.codec, &decodecmd.Flags{Reveal: f.reveal, View: env.ViewFlags{Output: output, Full: f.full}})
	if err != nil {
		return err
	}
	var failed error
	shown := 0
	t.add = func(r *row.Row, x *capture.Exchange) {
		if t.done || failed != nil || x.Number != f.exchange && x.Conn.Number != f.follow {
			return
		}
		t.done = f.follow == 0
		if f.follow != 0 && !decodecmd.IsLines(output) {
			t.heading(r, shown)
		}
		shown++
		failed = d.ShowExchange(x)
	}
	err = t.read(ctx)
	switch {
	case failed != nil || err != nil:
		return errors.Join(failed, err)
	case shown > 0:
		return nil
	}
	t.report()
	if f.follow != 0 {
		return fmt.Errorf("there is no exchange on connection %d", f.follow)
	}
	return fmt.Errorf("there is no exchange %d", f.exchange)
}

// heading writes the line of an exchange in the list above its messages.
func (t *traffic) heading(r *row.Row, shown int) {
	out := t.app.Out
	var text []byte
	if shown == 0 {
		text = row.Title(text, out.Width())
	} else {
		text = append(text, '\n')
	}
	_, _ = out.Write(append(r.AppendLine(text, t.rows.Summary(nil), out.Width()), '\n')) // the next write fails too
}

// bodies returns the messages of an exchange, without secrets unless reveal is true.
func (t *traffic) bodies(x *capture.Exchange, reveal bool) *exchange.Decoded {
	d := t.decoder.Decode(&x.Exchange)
	if !reveal {
		d.Request, d.Response = d.Request.Redact(), d.Response.Redact()
	}
	return d
}

// appendMessages appends both messages as members of a JSON object.
func (t *traffic) appendMessages(dst []byte, x *capture.Exchange, reveal bool) []byte {
	d := t.bodies(x, reveal)
	add := func(name string, spec *message.Spec, tp *tape.Tape) {
		dst = append(append(append(dst, `,"`...), name...), `":`...)
		size := len(dst)
		if spec != nil {
			dst = spec.AppendJSON(dst, tp, message.Frame, jsonform.Options{Text: true})
		}
		if len(dst) == size {
			dst = append(dst, "null"...)
		}
		if spec != nil && tp.Err != nil {
			dst = jsonform.AppendError(append(append(append(dst, `,"`...), name...), `Error":`...), tp.Err)
		}
	}
	add("request", d.RequestSpec, d.Request)
	add("response", d.ResponseSpec, d.Response)
	return dst
}

// appendNodes appends a line for each item in both messages: those of view.Nodes, after the
// number of the exchange and the direction.
func (t *traffic) appendNodes(dst []byte, x *capture.Exchange, reveal bool) []byte {
	d := t.bodies(x, reveal)
	add := func(name string, spec *message.Spec, tp *tape.Tape) {
		if spec == nil {
			return
		}
		var lines bytes.Buffer
		_ = view.Nodes(&lines, &view.Doc{Tape: tp, Names: d.Names()}, view.Options{}) // a buffer has no errors
		for line := range bytes.Lines(lines.Bytes()) {
			dst = fmt.Appendf(dst, `{"exchange":%d,"message":%q,`, x.Number, name)
			dst = append(dst, line[1:]...)
		}
	}
	add("request", d.RequestSpec, d.Request)
	add("response", d.ResponseSpec, d.Response)
	return dst
}
