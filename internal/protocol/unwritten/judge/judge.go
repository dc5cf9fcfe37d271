package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/unwritten"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// Message is a request or response that has been read. The zero Message is an unknown one.
type Message struct {
	Spec *message.Spec
	Tape *tape.Tape
}

func (m Message) isIntact() bool { return m.Spec != nil && m.Tape.Err == nil && m.Tape.Leftover() < 0 }

// body returns the body, which does not exist unless the message is intact.
func (m Message) body() tape.Value {
	if !m.isIntact() {
		return tape.Value{}
	}
	return m.Tape.Body()
}

// Exchange is a response with its request, which may be unknown.
type Exchange struct{ Request, Response Message }

// Violation is a place in a response that violates a rule.
type Violation struct {
	Rule  unwritten.Name
	Fault *tape.Error
}

// String returns the place, the expected and found values, and the rule with its source.
func (v Violation) String() string { return fmt.Sprintf("%v; %s", v.Fault, v.Rule.Rule().Cite()) }

// maxViolations limits those of one rule, because one mistake often repeats in all elements.
const maxViolations = 3

// verdict collects the violations of an exchange.
type verdict struct {
	Exchange
	catalog *catalog.Catalog
	found   []Violation
	counts  map[unwritten.Name]int
}

// Violations returns the violations that an exchange shows by itself.
func (x Exchange) Violations(c *catalog.Catalog) []Violation {
	if !x.Response.isIntact() {
		return nil
	}
	v := &verdict{Exchange: x, catalog: c, counts: map[unwritten.Name]int{}}
	v.checkFallback()
	if x.Request.isIntact() {
		v.checkAcks()
		v.checkOffer()
		v.checkResults()
		v.checkEndpoints()
	}
	return v.found
}

// concerns reports whether a rule is about one of the messages.
func (x Exchange) concerns(r unwritten.Rule) bool {
	return slices.ContainsFunc([]Message{x.Request, x.Response}, func(m Message) bool {
		return m.Spec != nil && r.Concerns(m.Spec.Name, m.Spec.Version)
	})
}

// Applies reports whether a rule concerns the exchange, and no other rule lifts it.
func (x Exchange) Applies(name unwritten.Name) bool {
	if !x.concerns(name.Rule()) {
		return false
	}
	lifts := func(l unwritten.Lift) bool {
		m := x.Response
		if l.Of == schema.Request {
			m = x.Request
		}
		return slices.Contains(l.Rules, name) && l.When.Holds(m.body())
	}
	return !slices.ContainsFunc(unwritten.All(), func(r unwritten.Rule) bool {
		return len(r.Lifts) > 0 && x.concerns(r) && slices.ContainsFunc(r.Lifts, lifts)
	})
}

// add adds a violation at a value of the response.
func (v *verdict) add(rule unwritten.Name, at tape.Value, expected, found string) {
	v.counts[rule]++
	if v.counts[rule] > maxViolations {
		return
	}
	e := &tape.Error{Expected: expected, Found: found}
	if ref, ok := at.Ref(); ok {
		t := v.Response.Tape
		e.Offset, _ = t.Span(ref)
		if _, op := t.Layout(ref); op > 0 { // the body itself has no path
			e.Path = strings.ReplaceAll(strings.TrimSuffix(t.PathAt(e.Offset), ".length"), "tagged_fields.", "")
		}
	}
	v.found = append(v.found, Violation{rule, e})
}

// checkFallback finds an error code that requires another version of the body.
func (v *verdict) checkFallback() {
	s, code := v.Response.Spec, v.Response.body().Get("ErrorCode")
	if want := v.catalog.ResponseVersion(s.APIKey, s.Version, int16(code.Int())); want != s.Version {
		v.add(unwritten.APIVersionsFallback, code, fmt.Sprintf("error %d only in a body of version %d", code.Int(), want),
			fmt.Sprintf("it in one of version %d", s.Version))
	}
}

func (v *verdict) checkAcks() {
	if acks := v.Request.body().Get("Acks"); acks.Exists() && acks.Int() == 0 && v.Applies(unwritten.AcksZero) {
		v.add(unwritten.AcksZero, v.Response.body(), "no response", "one")
	}
}

// produceKey is the API key of Produce.
const produceKey = 0

func (v *verdict) checkOffer() {
	for api := range v.Response.body().Get("ApiKeys").Elements() {
		if first := api.Get("MinVersion"); api.Get("ApiKey").Int() == produceKey && first.Int() > 0 {
			v.add(unwritten.ProduceFromZero, first, "0 for Produce", fmt.Sprint(first.Int()))
		}
	}
}
