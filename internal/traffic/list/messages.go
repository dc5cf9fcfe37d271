package list

import (
	"bytes"
	"fmt"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
	"github.com/kscope/kscope/view"
)

// bodies returns the messages of an exchange, without secrets unless Reveal is set.
func (l *List) bodies(x *capture.Exchange) *exchange.Decoded {
	d := l.decoder.Decode(&x.Exchange)
	if !l.Reveal {
		d.Request, d.Response = d.Request.Redact(), d.Response.Redact()
	}
	return d
}

// appendMessages appends both messages as members of a JSON object.
func (l *List) appendMessages(dst []byte, x *capture.Exchange) []byte {
	d := l.bodies(x)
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
func (l *List) appendNodes(dst []byte, x *capture.Exchange) []byte {
	d := l.bodies(x)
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
