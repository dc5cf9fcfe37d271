package truth

import (
	"cmp"
	"slices"
	"time"
)

// episode is what has really happened at the time of a finding. It is zero if nothing has.
type episode struct {
	reader
	begin, end Span // each is within its span; the end reaches never if the episode can still go on
	pauses     []pause
	vacated    Span // when the last member had left before it, or zero
	isDecline  bool
}

func (e *episode) isZero() bool { return e.begin.From.IsZero() }

// whole returns the longest time that the episode can have taken.
func (e *episode) whole() Span { return Span{e.begin.From, e.end.To} }

// allowForStart lets an episode begin with its group, if the records are older than that.
func (e *episode) allowForStart() {
	first := never()
	for _, k := range e.tracks {
		first = earlier(first, k.until(0))
	}
	e.begin.To = later(e.begin.To, earlier(first, e.end.To))
}

// stopIn returns the stop that takes most of a span. So two stops that are told as one get a wrong beginning or end.
func (r reader) stopIn(s Span) (e episode) {
	var all []pause
	for _, k := range r.tracks {
		all = append(all, k.pauses()...)
	}
	all = slices.DeleteFunc(all, func(p pause) bool { return p.overlap(s) < 0 })
	if len(all) == 0 {
		return e
	}
	main := slices.MaxFunc(all, func(a, b pause) int {
		return cmp.Or(cmp.Compare(a.overlap(s), b.overlap(s)), b.From.Compare(a.From))
	})
	e = episode{reader: r, begin: At(main.From), end: At(main.To)}
	for _, p := range all {
		if 2*p.overlap(s) >= main.overlap(s) && p.overlap(main.Span) > 0 {
			e.begin.From = earlier(e.begin.From, p.From)
			e.end = Span{earlier(e.end.From, p.To), later(e.end.To, p.resumed)}
			e.pauses = append(e.pauses, p)
		}
	}
	e.allowForStart()
	return e
}

// vacatedBefore returns when the last member has left a group that has none at a time, or zero.
func (r reader) vacatedBefore(t time.Time) (left Span) {
	for _, s := range r.stays {
		switch {
		case s.Joined.To.After(t):
		case s.Left.To.IsZero() || s.Left.From.After(t):
			return Span{}
		default:
			left = Span{later(left.From, s.Left.From), later(left.To, s.Left.To)}
		}
	}
	return left
}

// excursions returns the times in which records have waited for more than two commit intervals.
func (r reader) excursions() (all []Span) {
	var waits []Span
	for _, k := range r.tracks {
		for i, c := range k.commits {
			if w := (Span{k.log.writtenAt(c.Offset), k.until(i)}); w.Length() > 2*r.interval {
				waits = append(waits, w)
			}
		}
	}
	slices.SortFunc(waits, func(a, b Span) int { return a.From.Compare(b.From) })
	for _, w := range waits {
		if last := len(all) - 1; last >= 0 && !w.From.After(all[last].To) {
			all[last].To = later(all[last].To, w.To)
		} else {
			all = append(all, w)
		}
	}
	return all
}

// excursionIn returns the one that takes most of a span, or false if none is in it.
func (r reader) excursionIn(s Span) (Span, bool) {
	all := slices.DeleteFunc(r.excursions(), func(x Span) bool { return x.overlap(s) < 0 })
	if len(all) == 0 {
		return Span{}, false
	}
	return slices.MaxFunc(all, func(a, b Span) int { return cmp.Compare(a.overlap(s), b.overlap(s)) }), true
}

// declineIn returns the excursion that takes most of a span. It ends when its lag has peaked, or later.
func (r reader) declineIn(s Span) (e episode) {
	x, ok := r.excursionIn(s)
	if !ok {
		return e
	}
	top, highest := s.From, int64(0)
	for _, t := range r.moments(Span{later(x.From, s.From), earlier(x.To, s.To)}) {
		if lag, _ := r.lagAt(t, t); lag > highest {
			top, highest = t, lag
		}
	}
	e = episode{reader: r, begin: At(x.From), end: Span{top, x.To}, isDecline: true}
	e.allowForStart()
	return e
}

// outageIn returns the outage of a node that takes most of a span.
func (g *Grader) outageIn(node string, s Span) (e episode) {
	for _, o := range g.outages {
		found := episode{begin: o.Left, end: o.Returned}
		if o.Returned.To.IsZero() {
			found.end = At(never())
		}
		isBetter := e.isZero() || found.whole().overlap(s) > e.whole().overlap(s)
		if slices.Contains(o.Node, node) && isBetter {
			e = found
		}
	}
	return e
}

// movesIn returns the time of the offsets that tools have set in a span.
func (r reader) movesIn(s Span) (e episode) {
	for _, m := range r.moves(s) {
		during := Span{earlier(cmp.Or(e.begin.From, m.At), m.At), later(e.end.To, m.At)}
		e = episode{reader: r, begin: during, end: during}
	}
	return e
}

// peak has the range of a highest lag, and that of a longest wait.
type peak struct {
	lag  [2]int64
	wait [2]time.Duration
}

// peakOf returns the peak of an episode that was seen up to some time. It has at least the figures from before its end,
// and at most those of the whole excursion, in which the group works off its backlog.
func (g *Grader) peakOf(e *episode, seen Span) (p peak) {
	blur, began := e.interval+g.resolution, e.began()
	for _, t := range e.moments(Span{e.begin.To, earlier(e.end.From, seen.From)}) {
		if t.Before(began) || t.Before(e.begin.To) || t.After(seen.From) { // a look can be from before the episode
			continue
		}
		lag, _ := e.lagAt(t, t.Add(-blur))
		p.lag[0], p.wait[0] = max(p.lag[0], lag), max(p.wait[0], e.waitAt(t)-blur)
	}
	whole := e.whole()
	if x, ok := e.excursionIn(Span{whole.From, earlier(whole.To, seen.To)}); ok {
		whole = Span{earlier(whole.From, x.From), later(whole.To, x.To)}
	}
	late := e.asReturned()
	for _, k := range e.tracks {
		whole.To = whole.To.Add(k.commits[k.indexAt(whole.To)].Latency)
	}
	for _, t := range late.moments(Span{whole.From, earlier(whole.To, seen.To)}) {
		_, lag := late.lagAt(t, t.Add(g.resolution))
		p.lag[1], p.wait[1] = max(p.lag[1], lag), max(p.wait[1], late.waitAt(t)+g.resolution)
	}
	return p
}
