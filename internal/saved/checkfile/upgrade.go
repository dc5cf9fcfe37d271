package checkfile

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/protocol/forwarded"
	"github.com/kscope/kscope/internal/traffic"
)

// oldTimeout matches the reasons with which older releases stored the timeout of a request.
var oldTimeout = lazy.Compile(`^(the controller|broker \d+|the broker at \S+) did not respond to (\w+)`)

// upgradeTimeouts gives the survey of an older release its fact about the controllers. These releases only stored gaps, and
// charged some of them to the broker that had passed the request on.
func upgradeTimeouts(s *traffic.Survey) {
	if s.Unforwarded != nil {
		return
	}
	apis := forwarded.APIs()
	for i := range s.Gaps {
		g := &s.Gaps[i]
		match := oldTimeout().FindStringSubmatch(g.Reason)
		if match == nil || !slices.Contains(apis, match[2]) {
			continue
		}
		if s.Unforwarded == nil || g.First.Before(s.Unforwarded.Since) {
			s.Unforwarded = &traffic.Unforwarded{API: match[2], Since: g.First}
		}
		g.Reason, g.Obstacle, g.Node = traffic.SilentControllers, traffic.Unreachable, nil
	}
}
