package network

import (
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

// stalledRoutes returns the stalls for which a condition holds, together for each route.
func stalledRoutes(q *check.Pass, holds func(*timing.Stall) bool, add func(check.Route, []*timing.Stall)) {
	stalls := map[*timing.Path][]*timing.Stall{}
	for _, p := range signs.AllPaths.Of(q) {
		stalls[p] = lists.Where(signs.OutagesOn(q, p), holds)
	}
	for _, r := range routes(lists.Where(signs.AllPaths.Of(q), func(p *timing.Path) bool { return stalls[p] != nil })) {
		add(r, slices.Concat(lists.Map(r, func(p *timing.Path) []*timing.Stall { return stalls[p] })...))
	}
}

// stallEvidence counts stalls. A connection that never recovers can have died soon after its last packet.
func stallEvidence(all []*timing.Stall) *model.Evidence {
	v := &model.Evidence{}
	for _, s := range all {
		v.Add(model.Seen{At: s.From}, 1)
		v.Add(model.Seen{At: s.To}, 0)
		if !s.Recovered && s.From.Sub(s.Heard) < signs.Nearby {
			v.Add(model.Seen{At: s.Heard}, 0)
		}
	}
	return v
}

func stalledConns(all []*timing.Stall) int {
	return len(lists.GroupBy(all, func(s *timing.Stall) int { return s.Conn }))
}

func repeatsOf(all []*timing.Stall) int {
	return lists.Total(all, func(s *timing.Stall) int { return s.Repeats })
}

func longestStall(all []*timing.Stall) time.Duration {
	return slices.Max(lists.Map(all, func(s *timing.Stall) time.Duration { return s.Length() }))
}

// passedSince returns the size of the largest segment that has gone the way of a stall since it began, or 0.
func passedSince(s *timing.Stall) int { return s.Path.Ways[s.Way].LargestSince(s.From) }

// errorIn returns the first ICMP error of some stalls, or none.
func errorIn(all []*timing.Stall) pcap.ICMP {
	received := lists.Map(all, func(s *timing.Stall) pcap.ICMP { return s.ICMP })
	return lists.Find(received, func(e pcap.ICMP) bool { return e.Reason != "" })
}

// seeStall adds the command for the connection of a stall, if that has exchanges.
func seeStall(f *check.Draft, s *timing.Stall) {
	if s.Client() != nil {
		f.See("capture", fmt.Sprintf("connection == %d", s.Conn))
	}
}

const (
	// largeSegment is the size from which a segment can be too large for a path, and fullSegment that
	// from which it fills a packet of Ethernet.
	largeSegment = 1000
	fullSegment  = 1400
)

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
	if s.Missing || s.Heard.Sub(s.From) > signs.AtOnce {
		return true // the connection itself is alive
	}
	isAlike := func(o *timing.Stall) bool {
		return o.Way == s.Way && isLarge(o) && o.From.Sub(s.From).Abs() > signs.AtOnce
	}
	isFirst := s.Path.Ways[s.Way].LargestSince(time.Time{}) < s.Size
	return passed > 0 && (isFirst || slices.ContainsFunc(s.Path.Stalls, isAlike))
}

func isLarge(s *timing.Stall) bool { return !s.Recovered && !s.OneWay && s.Size >= largeSegment }
