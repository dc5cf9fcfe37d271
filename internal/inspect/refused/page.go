package refused

import (
	"cmp"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/refusal"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/view"
)

// The paragraphs before the list.
const (
	checked = "Kafka 4.4 makes at least these checks of the request itself; the values are examples. The state of the cluster can cause further errors."
	unknown = "The checks of Kafka for this API are not listed, so it can refuse other requests too. This one applies to all APIs."
)

// AddTo adds the reasons for which Kafka refuses the request of a page, if that has one. link returns the link to an
// example, and may be nil.
func AddTo(g *view.Page, c *message.Codec, link func(Example) view.Link) {
	c = c.Newest()
	s, err := c.Spec(g.Sections[0].Message, g.Sections[0].Version)
	if err != nil || !s.IsRequest() || !isKafkas(s) {
		return
	}
	g.AboutRefusals = unknown
	if refusal.Checks(s.Schema.APIName()) {
		g.AboutRefusals = checked
	}
	for _, x := range Of(c, s) {
		r := view.Refusal{Field: x.Field, Condition: x.Condition, Outcome: cmp.Or(x.Code, "no response")}
		if link != nil {
			r.Example = link(x)
		}
		g.Refusals = append(g.Refusals, r)
	}
}

// isKafkas reports whether a release of Kafka has the version of a request, so that it is not only in a loaded schema.
func isKafkas(s *message.Spec) bool {
	e, err := catalog.Builtin().Lookup(s.Name, "")
	return err == nil && e.Versions().Has(s.Version)
}
