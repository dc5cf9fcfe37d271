package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/diagnosis/timing"
	"github.com/kscope/kscope/internal/traffic"
)

const (
	// largeSegment is the size from which a segment can be too large for a path, and fullSegment that
	// from which it fills a packet of Ethernet.
	largeSegment = 1000
	fullSegment  = 1400
)

var mtuBlackHole = &rule{
	name:     "mtu-black-hole",
	title:    "The network drops large packets",
	severity: failure,
	cause:    "mtu-black-hole",
	needs:    traffic.Messages,
	doc: doc("Segments of %v bytes or more get no acknowledgement for %v, in either direction, while only smaller ones get through.",
		largeSegment, capture.Outage),
	find: findMTUBlackHole,
}

func findMTUBlackHole(q *inquiry) {
	q.stalledRoutes(isTooLarge, func(r route, all []*timing.Stall) {
		s := all[0]
		f := q.onRoute(r, stallEvidence(all), "large packets %s never arrive, but small ones do", q.along(r, s.Way))
		messages := [...]string{"requests", "responses"}[s.Way]
		if s.Missing {
			f.say("TCP waited up to %s for missing parts of large %s, on %s", duration(longestStall(all)), messages, count(stalledConns(all), "connection"))
		} else {
			f.say("TCP retransmitted segments of %s bytes %s, on %s, and got no acknowledgement: these %s never arrived",
				number(s.Size), times(repeatsOf(all)), count(stalledConns(all), "connection"), messages)
		}
		if passed := slices.Max(each(all, passedSince)); passed > 0 {
			f.say("The largest segment that got through since then had %s bytes", number(passed))
		}
		if icmp := errorIn(all); icmp.Reason != "" {
			f.say("The capture has %s, but the sender did not make its packets smaller", icmp)
		} else {
			f.say("That is an MTU black hole: the path drops packets above its MTU, and does not tell the sender")
		}
		q.listParties(f, r)
		f.seeStall(s)
	})
}

// isTooLarge reports whether the size of its segments explains a stall.
func isTooLarge(s *timing.Stall) bool {
	if !isLarge(s) {
		return false // it has ended, or small segments have the same fate
	}
	if s.ICMP.Reason != "" {
		return s.ICMP.Reason == pcap.TooBig // the path has told why
	}
	passed := passedSince(s)
	if passed >= s.Size || s.Missing && passed >= fullSegment {
		return false // others of that size get through
	}
	isSmallToo := func(o *timing.Stall) bool {
		isSmall := o.Size > 0 && o.Size < largeSegment
		isMeanwhile := o.From.Sub(s.To) < capture.Outage && s.From.Sub(o.To) < capture.Outage
		return isSmall && o.Way == s.Way && isMeanwhile
	}
	if slices.ContainsFunc(s.Path.Stalls, isSmallToo) {
		return false // the path has failed for all sizes
	}
	if s.Missing || s.Heard.Sub(s.From) > atOnce {
		return true // the connection itself is alive
	}
	isAlike := func(o *timing.Stall) bool {
		return o.Way == s.Way && isLarge(o) && o.From.Sub(s.From).Abs() > atOnce
	}
	isFirst := s.Path.Ways[s.Way].LargestSince(time.Time{}) < s.Size
	return passed > 0 && (isFirst || slices.ContainsFunc(s.Path.Stalls, isAlike))
}

func isLarge(s *timing.Stall) bool { return !s.Recovered && !s.OneWay && s.Size >= largeSegment }
