package survey

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// object is a struct of a request, as package body takes it.
type object = map[string]any

// request is one request of a wave, with its result.
type request struct {
	node   *node
	api    string
	fields object
	// isDispensable reports that a timeout must not cost the other checks of the round.
	isDispensable bool
	readsDisk     bool
	isRepeated    bool
	tape          *tape.Tape
	// digest, unless it is nil, gets the response in place of body. It runs beside the digests of other brokers.
	digest func(tape.Value)

	body     tape.Value // valid until the next wave
	exchange *capture.Exchange
	throttle time.Duration
	why      *obstacle // nil if there is a response
}

// usable returns the versions of an API that the requests are written for.
func usable(api string) schema.Versions {
	switch api {
	case "ApiVersions": // later versions name the expected node
		return schema.Versions{Lo: 0, Hi: 4}
	case "OffsetFetch": // earlier versions cannot return all topics, and later versions lack their names
		return schema.Versions{Lo: 2, Hi: 9}
	case "Fetch": // earlier versions convert batches, and later versions lack the names of topics
		return schema.Versions{Lo: 4, Hi: 12}
	case "Metadata", "ListOffsets":
		return reach.From(1)
	}
	return reach.From(0)
}

// version returns the version in which an API is sent on a link, or -1.
func (s *survey) version(l *link, name string) int16 {
	if l == nil {
		return -1
	}
	return l.Version(name, usable(name))
}

// call sends a request with the next wave.
func (s *survey) call(n *node, api string, fields object) (tape.Value, *capture.Exchange, *obstacle) {
	r := &request{node: n, api: api, fields: fields}
	s.waves.Wait(r)
	return r.body, r.exchange, r.why
}

// try is call for a dispensable request.
func (s *survey) try(n *node, api string, fields object) (tape.Value, *capture.Exchange, *obstacle) {
	r := &request{node: n, api: api, fields: fields, isDispensable: true}
	s.waves.Wait(r)
	return r.body, r.exchange, r.why
}

// ask is call for a check of some names, whose exchange goes to the feed. If there is no response, it
// notes the check as skipped, and the result does not exist.
func (s *survey) ask(ctx context.Context, n *node, c *check, api string, fields object, names ...string) tape.Value {
	r, x, why := s.call(n, api, fields)
	if why != nil {
		s.skip(ctx, c, *why, names...)
		return tape.Value{}
	}
	s.out.exchange(x)
	if code := s.errorIn(r); code != "" {
		s.skip(ctx, c, refusal(c, n, code), names...)
		return tape.Value{}
	}
	return r
}

// sendWave sends some requests to all their brokers at once.
func (s *survey) sendWave(ctx context.Context, wave []*request) {
	sideBySide(s, lists.GroupBy(wave, func(r *request) *node { return r.node }), func(all []*request) {
		n := all[0].node
		for i := range min(len(all), len(n.tapes)) {
			all[i].tape = &n.tapes[i]
		}
		s.sendWithinQuota(ctx, n, all)
	})
	if s.Responded != nil && slices.ContainsFunc(wave, func(r *request) bool { return r.why == nil }) {
		s.Responded()
	}
}

// mostThrottles is the number of attempts in a row in which a quota can hold back all requests.
const mostThrottles = 8

// sendWithinQuota repeats the requests for which a quota has withheld the records, so that it only delays them.
func (s *survey) sendWithinQuota(ctx context.Context, n *node, all []*request) {
	for attempts := 1; ; attempts++ {
		s.send(ctx, n, all)
		held := lists.Where(all, (*request).isWithheld)
		if len(held) == 0 {
			return
		}
		if len(held) < len(all) {
			attempts = 0
		}
		if all = held; attempts == mostThrottles || pace.Wait(ctx, all[len(all)-1].throttle) != nil {
			fail(all, &obstacle{kind: traffic.NotSent, node: -1, reason: n.name() + " throttles kscope because of a quota"})
			return
		}
	}
}

func (r *request) isWithheld() bool {
	if r.api != "Fetch" || r.why != nil || r.throttle <= 0 {
		return false
	}
	for _, v := range entriesOf(r.body.Get("Responses"), "Topic") {
		if len(v.Get("Records").Bytes()) > 0 || v.Get("ErrorCode").Int() != 0 {
			return false
		}
	}
	return true
}

func fail(all []*request, why *obstacle) {
	for _, r := range all {
		r.body, r.exchange, r.why = tape.Value{}, nil, why
	}
}

// send gives each of some requests a result. It connects again if a request breaks the connection.
func (s *survey) send(ctx context.Context, n *node, all []*request) {
	for len(all) > 0 {
		if !n.isReady() { // if the broker is down, other rules report that
			unreachable := &obstacle{kind: traffic.Unreachable, node: n.id, reason: n.name() + " cannot be reached"}
			fail(all, cmp.Or(n.obstacle(), unreachable))
			return
		}
		some := all
		if all[0].isRepeated { // sent alone, a repeated request shows whether it caused the failure
			some = all[:1]
		}
		answered, err := s.exchange(ctx, n.link, some)
		all = all[answered:]
		if refused, ok := errors.AsType[*readonly.Refusal](err); ok {
			all[refused.Index].why = new(s.failure(n, all[refused.Index].api, err))
			all = slices.Concat(all[:refused.Index], all[refused.Index+1:])
		} else if err != nil && !s.reopen(ctx, all[0], err) {
			all = all[1:]
		}
	}
}

// exchange is the only place that sends requests. It returns the number of requests that have got their responses.
func (s *survey) exchange(ctx context.Context, l *link, all []*request) (answered int, _ error) {
	responses, err := l.AskAll(ctx, lists.Map(all, func(r *request) readonly.Request {
		return readonly.Request{API: r.api, Versions: usable(r.api), Fields: r.fields, Tape: r.tape, Digest: r.digest, Scratch: &s.scratch}
	}))
	for i, response := range responses {
		r := all[i]
		r.body, r.throttle, r.why = response.Body, response.Throttle(), nil
		r.exchange, l.answered = &capture.Exchange{Exchange: *response.Exchange, Conn: l.info}, time.Now()
	}
	s.requests.Add(int64(len(responses)))
	return len(responses), err
}

// reopen connects again after a request has failed. It reports whether the request is still open. Between two rounds, a broker
// can restart, a session expire, and a VPN forget the connection.
func (s *survey) reopen(ctx context.Context, r *request, err error) (isOpen bool) {
	n, why := r.node, s.failure(r.node, r.api, err)
	// A broker that hangs would cost a second timeout, but its disk can be slow only the first time.
	mayRecover := why.kind != traffic.TimedOut || n.link.answered.Before(s.began) || r.readsDisk
	s.reconnect(ctx, n)
	if n.link == nil || !r.isRepeated && mayRecover {
		r.isRepeated = true
		return true
	}
	fail([]*request{r}, &why)
	if why.kind == traffic.TimedOut && !r.isDispensable {
		n.stalled = &why
	}
	return false
}
