package signs

import (
	"fmt"
	"slices"
	"unique"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/check"
)

// CaseNotOffered is the case of RemovedVersions in which the connection itself shows the versions of the broker.
var CaseNotOffered = &check.Case{
	Title: "A client ignores the versions of its broker", Cause: "version-not-offered",
	When: check.Doc("A request fails whose version is outside of the range that ApiVersions has returned on its connection."),
}

// offer has the versions of each API in a response to ApiVersions, by the key.
type offer [128]struct {
	isListed       bool
	oldest, newest int16
}

// offers has the last offer on each connection. The connections to one broker share their value.
type offers struct {
	byConn *bounded.Map[int, unique.Handle[offer]]
}

func newOffers() offers { return offers{bounded.New[int, unique.Handle[offer]](check.MaxCases)} }

func (all offers) ended(c *capture.Conn) { all.byConn.Delete(c.Number) }

// add keeps the versions in a response to ApiVersions, also with an error.
func (all offers) add(e *check.Observation) {
	if e.Exchange == nil || e.Received == 0 || e.Missing > 0 {
		return
	}
	var o offer
	for api := range e.Body(true).Get("ApiKeys").Elements() {
		if key := api.Get("ApiKey").Int(); key >= 0 && key < int64(len(o)) {
			o[key].isListed = true
			o[key].oldest, o[key].newest = int16(api.Get("MinVersion").Int()), int16(api.Get("MaxVersion").Int())
		}
	}
	kept, _ := all.byConn.At(e.Conn)
	*kept = unique.Make(o)
}

// check counts a request that has failed with a version which its connection does not offer.
func (all offers) check(e *check.Observation, t *check.Tally) {
	hasFailed := e.Outcome == string(exchange.Lost) || slices.Contains(e.Error, "UNSUPPORTED_VERSION")
	if !hasFailed || e.Sent == 0 || e.Key < 0 || e.Key >= len(offer{}) {
		return
	}
	kept := all.byConn.Peek(e.Conn)
	if kept == nil {
		return
	}
	o := kept.Value()[e.Key]
	if !o.isListed || int(o.oldest) <= e.Version && e.Version <= int(o.newest) {
		return
	}
	who := check.Party{Client: e.Sender, Case: CaseNotOffered, Text: "{who} {uses|used} {what}, which its broker {does|did} not offer"}
	hits := t.Hit(who, fmt.Sprintf("%s v%d", e.API, e.Version), e.Seen(), e.Weight)
	hits.Example = fmt.Sprintf("For %s, the broker only offers v%d to v%d in its response to ApiVersions", e.API, o.oldest, o.newest)
}
