package refused

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/refusal"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/view"
)

// The paragraphs before the list.
const (
	checked         = "Kafka 4.4 makes at least these checks of the request itself. The state of the cluster can cause further errors."
	unchecked       = "Kafka 4.4 checks no value of this request by itself. The state of the cluster can cause errors."
	removed         = "Only clusters with ZooKeeper have this API. Since Kafka 4.0, a node closes the connection for each such request."
	removedVersion  = "Kafka 4.4 no longer has this version, and closes the connection for each such request."
	onlyControllers = " Only controllers accept this API; a broker closes the connection."
)

// builtin is shared by all pages, because a new catalog reads its index again.
var builtin = sync.OnceValue(catalog.Builtin)

// AddTo adds the reasons for which Kafka refuses the request of a page, if that has one. link returns the link to an
// example, and may be nil.
func AddTo(g *view.Page, c *message.Codec, link func(Example) view.Link) {
	c = c.Newest()
	s, err := c.Spec(g.Sections[0].Message, g.Sections[0].Version)
	if err != nil || !s.IsRequest() || !isKafkas(s) {
		return
	}
	g.AboutRefusals = introduction(s, g.Removed != "")
	if g.Removed != "" {
		return
	}
	for _, x := range Of(c, s) {
		r := view.Refusal{Field: x.Field, Rule: x.Rule, Outcome: cmp.Or(x.Code, "no response")}
		if link != nil {
			r.Example = link(x)
		}
		g.Refusals = append(g.Refusals, r)
	}
}

// introduction returns the paragraph before the list of a request.
func introduction(s *message.Spec, isRemoved bool) string {
	api, _ := builtin().APIByName(fmt.Sprint(s.APIKey), "") // by the key, because some APIs were renamed
	switch {
	case !refusal.Covers(api.Name):
		return removed
	case isRemoved:
		return removedVersion
	case !refusal.Checks(api.Name):
		return unchecked
	case !slices.Contains(s.Schema.Listeners, refusal.Broker):
		return checked + onlyControllers
	}
	return checked
}

// isKafkas reports whether a release of Kafka has the version of a request, so that it is not only in a loaded schema.
func isKafkas(s *message.Spec) bool {
	e, err := builtin().Lookup(s.Name, "")
	return err == nil && e.Versions().Has(s.Version)
}
