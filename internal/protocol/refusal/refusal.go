package refusal

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// Refusal is a reason for which Kafka refuses a request or a part of it.
type Refusal struct {
	// Code is the name of the error code. It is "" if Kafka does not respond, which it usually shows by closing the connection.
	Code   string `json:"error,omitempty"`
	Field  string `json:"field"`          // path, such as topics[0].numPartitions
	Reason string `json:"reason"`         // one line, which names the field
	Part   string `json:"part,omitempty"` // path of the element that gets the error; "" for the whole request
	Kind   string `json:"-"`              // equal for reasons that differ only in their values
	// At is the element at Part. It is only valid with the tape of the request.
	At tape.Ref `json:"-"`
}

// String returns the error code and the reason.
func (r Refusal) String() string { return cmp.Or(r.Code, "no response") + ": " + r.Reason }

// Options have what a request does not show. The zero value stands for Kafka's default configs.
type Options struct {
	// Listener is Broker or Controller, which check Fetch differently. If it is "", the request decides: a Fetch
	// with the topic of the quorum or with the id of a cluster is one for a controller.
	Listener string
	// MinSession is group.min.session.timeout.ms.
	MinSession time.Duration
	// LatestTimestamp returns the largest timestamp that a topic of a Produce request accepts. If it is nil, only
	// timestamps that cannot be milliseconds are refused, so that the result does not depend on a clock.
	LatestTimestamp func(topic tape.Value) int64
	// Codecs expand records. If it is nil, each call creates its own.
	Codecs *record.Codecs
}

// The listeners, as schemas name them.
const (
	Broker     = "broker"
	Controller = "controller"
)

// Of returns why Kafka refuses the request on a tape: one refusal of the whole request, or one for each refused part, or
// none. The fields must have the names of the newest release that has the version.
func Of(c *catalog.Catalog, t *tape.Tape, o Options) []Refusal {
	if e := t.Err; e != nil {
		reason := fmt.Sprintf("%s cannot be read: expected %s, found %s", cmp.Or(e.Path, "the request"), e.Expected, e.Found)
		return []Refusal{{Field: e.Path, Reason: reason, Kind: "unreadable"}}
	}
	ref, ok := t.Body().Ref()
	if !ok {
		return nil
	}
	l, _ := t.Layout(ref)
	r := &request{field: field{Value: t.Body()}, Options: o, catalog: c, tape: t, version: l.Version, refused: map[tape.Ref]bool{}}
	if l.Schema.FlexibleAt(l.Version) { // other versions have neither tags nor long strings
		r.checkStruct(r.field)
	}
	if check := checks[l.Schema.APIName()]; check != nil && !r.isRefused(r.field) {
		check(r)
	}
	return r.found
}

// request is a request during its check. Its field is the body.
type request struct {
	field
	Options
	catalog  *catalog.Catalog
	tape     *tape.Tape
	version  int16
	meanings []catalog.Meaning // of the ops of the body; nil until a check needs them
	where    string            // ends all reasons, if they only apply to one listener
	found    []Refusal
	refused  map[tape.Ref]bool
}

func (r *request) isRefused(part field) bool {
	ref, _ := part.Ref()
	return r.refused[ref]
}

// target is a part of a request with the error code that it gets if a check fails.
type target struct {
	r    *request
	part field
	code string
}

// whole returns the target of checks that refuse the whole request.
func (r *request) whole(code string) target { return target{r, r.field, code} }

// only returns the target of checks that refuse one element.
func (r *request) only(part field, code string) target { return target{r, part, code} }

// Error codes of many checks.
const (
	noResponse       = ""
	invalidRequest   = "INVALID_REQUEST"
	unknownPartition = "UNKNOWN_TOPIC_OR_PARTITION"
	unknownError     = "UNKNOWN_SERVER_ERROR" // for an exception that Kafka does not expect
)

// refuse adds a refusal whose reason is the name of a field and a text. Like Kafka, it keeps the first reason of a part,
// and one for the whole request replaces all others.
func (t target) refuse(f field, format string, args ...any) {
	r := t.r
	if r.isRefused(r.field) || r.isRefused(t.part) {
		return
	}
	if t.part.parent == nil {
		r.found = nil
	}
	format += r.where
	ref, _ := t.part.Ref()
	r.refused[ref] = true
	r.found = append(r.found, Refusal{
		Code: t.code, Field: f.path(), Reason: f.name + " " + fmt.Sprintf(format, args...),
		Part: t.part.path(), Kind: f.name + " " + format, At: ref,
	})
}
