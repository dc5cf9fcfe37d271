package network

import (
	"slices"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var MTUBlackHole = &check.Rule{
	Name:     "mtu-black-hole",
	Title:    "The network drops large packets",
	Severity: check.Error,
	Cause:    "mtu-black-hole",
	Needs:    check.Connections,
	Doc: check.Doc("Segments of %v bytes or more get no acknowledgement for %v, in either direction, "+
		"while only smaller ones get through.",
		largeSegment, capture.Outage),
	Find: findMTUBlackHole,
}

func findMTUBlackHole(q *check.Pass) {
	stalledRoutes(q, isTooLarge, func(r check.Route, all []*timing.Stall) {
		s := all[0]
		f := onRoute(q, r, stallEvidence(all), "large packets %s never {arrive|arrived}, but small ones {do|did}", along(q, r, s.Way))
		messages := [...]string{"requests", "responses"}[s.Way]
		if s.Missing {
			f.Say("TCP waited up to %s for missing parts of large %s, on %s",
				words.Duration(longestStall(all)), messages, words.Count(stalledConns(all), "connection"))
		} else {
			f.Say("TCP retransmitted segments of %s bytes %s, on %s, and got no acknowledgement: these %s never arrived",
				words.Number(s.Size), words.Times(repeatsOf(all)), words.Count(stalledConns(all), "connection"), messages)
		}
		if passed := slices.Max(lists.Map(all, passedSince)); passed > 0 {
			f.Say("The largest segment that got through since then had %s bytes", words.Number(passed))
		}
		if icmp := errorIn(all); icmp.Reason != "" {
			f.Say("The capture has %s, but the sender did not make its packets smaller", icmp)
		} else {
			f.Say("That is an MTU black hole: the path drops packets above its MTU, and does not tell the sender")
		}
		listParties(q, f, r)
		seeStall(f, s)
	})
}
