package truth

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// course is the course of an incident in the JSON.
type course struct {
	Onset                                 time.Time
	OnsetIsUpperBound, OnsetIsApproximate bool
	End                                   time.Time
	EndIsApproximate                      bool
	PeakLag                               int64
	LongestWaitSeconds                    float64
	PeakIsLowerBound                      bool
	EndedBy                               string
	EndedAt                               time.Time
	Skipped                               int64
	SkippedIsUpperBound                   bool
}

// incident has the findings of one with what has really happened to each.
type incident struct {
	*Grader
	Look
	course
	findings []*line
	episodes []*episode // of the findings that the journals cover
	// isCovered reports that they cover its first cause. Otherwise that can have a time of which they have nothing.
	isCovered bool
}

func (g *Grader) newIncident(findings []*line, look Look) *incident {
	root := findings[0]
	in := &incident{Grader: g, Look: look, course: root.Course, findings: findings}
	if !root.Time.IsZero() {
		in.Seen = Span{root.Time.Add(-look.Poll), root.Time}
	}
	for _, f := range findings {
		e, ok := in.episodeOf(f)
		if ok {
			in.episodes = append(in.episodes, &e)
			in.isCovered = in.isCovered || f.EffectOf == "" || f.Subject.Group == root.Subject.Group && root.isRejoining()
		}
	}
	return in
}

// isRejoining reports whether a finding is one that can explain a stop, but neither begin nor end it.
func (l *line) isRejoining() bool { return strings.Contains(l.Rule, "rebalance") }

func (l *line) isMove() bool { return l.Cause == "offsets-set" || l.Cause == "stall-skipped" }

// episodeOf returns what has happened in the time that the incident states, or false if the journals do not cover a finding.
func (in *incident) episodeOf(f *line) (episode, bool) {
	stated := Span{in.Onset, cmp.Or(in.End, in.Seen.To)}
	r := in.readers[f.Subject.Group].on(f.Extent.Topics...)
	switch {
	case f.Rule == "node-down" && in.outages != nil:
		return in.outageIn(f.Subject.Node, stated), true
	case len(r.tracks) == 0:
	case f.isMove():
		return r.movesIn(Span{f.First, f.Last}.widened(in.resolution + in.Poll)), true
	case f.Rule == "stalled", f.Rule == "no-members", f.Rule == "unread-partitions":
		e := r.stopIn(stated)
		in.allowFor(f, &e)
		return e, true
	case f.Rule == "lag-growing", f.Rule == "lag-remains":
		return r.declineIn(stated), true
	}
	return episode{}, false
}

// allowFor adds the other beginnings that a stop has in the words of a finding: that of the only partition that it names,
// and the time from which a group has had no consumers, even if no record has waited yet.
func (in *incident) allowFor(f *line, e *episode) {
	for _, p := range e.pauses {
		if p.Place == f.place() {
			e.begin.To = later(e.begin.To, p.From)
		}
	}
	if f.Rule == "no-members" {
		e.vacated = e.vacatedBefore(e.begin.To)
	}
}

// place returns the partition of the subject. It matches none if the subject lacks one.
func (l *line) place() Place {
	if l.Subject.Partition == nil {
		return Place{}
	}
	return Place{l.Subject.Topic, *l.Subject.Partition}
}

func (in *incident) grade() (all Statements) {
	if in.Onset.IsZero() {
		return nil
	}
	all = append(all, in.beginning())
	if !in.End.IsZero() || in.findings[0].State == "ongoing" {
		all = append(all, in.ending())
	}
	if in.EndedBy != "" {
		all = append(all, in.endedBy()...)
	}
	all = slices.Concat(all, in.peaks(), in.history())
	for _, f := range in.findings {
		all = append(all, in.records(f)...)
	}
	root := in.findings[0]
	return all.about(cmp.Or(root.Subject.Group, root.Subject.Node, root.Subject.Topic), root.Rule)
}

// decide completes a statement, which is true if it holds for one of the episodes.
func (in *incident) decide(s Statement, check func(*episode) (holds bool, truth string)) Statement {
	var truths []string
	for _, e := range in.episodes {
		if e.isZero() {
			continue
		}
		holds, truth := check(e)
		if holds {
			s.Verdict, s.Truth = True, truth
			return s
		}
		truths = append(truths, truth)
	}
	s.Verdict, s.Truth = NotCovered, cmp.Or(strings.Join(truths, " or "), "nothing like that")
	if in.isCovered {
		s.Verdict = False
	}
	return s
}

func (in *incident) beginning() Statement {
	b := cmp.Or(AtMost.when(in.OnsetIsUpperBound), Approximate.when(in.OnsetIsApproximate))
	return in.decide(Statement{Kind: Beginning, Field: "onset", Bound: b, At: in.Onset, Said: clock(in.Onset)}, func(e *episode) (bool, string) {
		truth := e.begin
		if b == Approximate && e.isDecline {
			truth = Span{e.commitBefore(e.begin.From), e.end.To}
		} else if b == Approximate {
			truth = truth.widened(in.Poll)
		}
		isDeparture := e.vacated.widened(in.resolution).Has(in.Onset)
		return isDeparture || agreesInTime(in.Onset, b, truth.widened(e.interval+in.resolution)), e.begin.String()
	})
}

// margin returns by how much the time of an end can be off.
func (in *incident) margin() time.Duration {
	if in.EndIsApproximate {
		return in.resolution + in.Poll
	}
	return in.resolution
}

func (in *incident) ending() Statement {
	s := Statement{Kind: End, Field: "end", Bound: Approximate.when(in.EndIsApproximate), At: in.End, Said: clock(in.End)}
	if in.End.IsZero() {
		s.Said = "not before " + clock(in.Seen.From)
	}
	return in.decide(s, func(e *episode) (bool, string) {
		if in.End.IsZero() {
			return agreesInTime(in.Seen.From, AtLeast, e.end.widened(in.resolution)), e.end.String()
		}
		return e.end.widened(in.margin()).Has(in.End), e.end.String()
	})
}

// endedBy returns the statements about what has ended the incident.
func (in *incident) endedBy() Statements {
	at := At(cmp.Or(in.EndedAt, in.End)).widened(in.margin())
	s := Statement{Kind: EndedBy, Field: "endedBy", Said: in.EndedBy + " at " + clock(cmp.Or(in.EndedAt, in.End)), Verdict: NotCovered}
	switch in.EndedBy {
	case "consumer-joined":
		s = in.decide(s, func(e *episode) (bool, string) { return in.endsWithJoin(e, at) })
	case "offset-moved":
		s = in.decide(s, func(e *episode) (bool, string) {
			moves := e.moves(e.whole())
			return slices.ContainsFunc(moves, func(m move) bool { return at.Has(m.At) }), fmt.Sprint("moves at ", e.movesIn(e.whole()).begin)
		})
		return Statements{s, in.decide(Statement{Kind: Count, Field: "skipped", Said: fmt.Sprint(in.Skipped)}, func(e *episode) (bool, string) {
			n := passedBy(e.moves(e.whole()))
			return agrees(in.Skipped, AtMost.when(in.SkippedIsUpperBound), n, n), fmt.Sprint(n)
		})}
	case "commits-resumed", "backlog-drained", "broker-returned":
		s = in.decide(s, func(e *episode) (bool, string) {
			fits := (in.EndedBy == "broker-returned") == (e.tracks == nil)
			return fits && e.end.overlap(at) >= 0, "an end at " + e.end.String()
		})
	}
	return Statements{s}
}

// endsWithJoin reports whether a member has joined at some time of an episode, and was still there for a commit that has ended it.
func (in *incident) endsWithJoin(e *episode, at Span) (bool, string) {
	var joins []string
	for _, s := range e.stays {
		if s.Joined.overlap(e.whole().widened(in.resolution)) < 0 {
			continue
		}
		hasCommitted := e.isDecline || slices.ContainsFunc(e.pauses, func(p pause) bool {
			return p.resumed.Before(never()) && (Span{s.Joined.From, cmp.Or(s.Left.To, never())}).widened(in.resolution).Has(p.resumed)
		})
		if hasCommitted && s.Joined.overlap(at) >= 0 {
			return true, ""
		}
		joins = append(joins, s.Joined.String())
	}
	return false, fmt.Sprintf("joins at %v, and an end at %v", joins, e.end)
}

// passedBy returns the number of offsets by which some moves have gone forward or back.
func passedBy(all []move) (n int64) {
	for _, m := range all {
		n += max(m.Offset-m.from, m.from-m.Offset)
	}
	return n
}

// peaks returns the statements about the highest lag, which is the sum of the groups, and the longest wait.
func (in *incident) peaks() Statements {
	if in.PeakLag == 0 {
		return nil
	}
	ofGroups := map[string]peak{}
	for _, e := range in.episodes {
		if !e.isZero() && len(e.tracks) > 0 {
			ofGroups[e.name] = ofGroups[e.name].max(in.peakOf(e, in.Seen))
		}
	}
	var sum peak
	for _, p := range ofGroups {
		lag := [2]int64{sum.lag[0] + p.lag[0], sum.lag[1] + p.lag[1]}
		sum = sum.max(p)
		sum.lag = lag
	}
	b := AtLeast.when(in.PeakIsLowerBound)
	all := Statements{
		figure(Count, "peakLag", in.PeakLag, b, sum.lag),
		figure(Duration, "longestWaitSeconds", inSeconds(in.LongestWaitSeconds), b, sum.wait),
	}
	// The event of a watch lacks the findings that have not changed, and these can be about other groups.
	isPartial := len(in.episodes) < len(in.findings) || !in.isCovered || in.findings[0].Event != "" && in.findings[0].Cause == "shared-outage"
	for i := range all {
		if isPartial && all[i].Verdict == False {
			all[i].Verdict = NotCovered
		}
	}
	return all
}

func (p peak) max(o peak) peak {
	return peak{
		[2]int64{max(p.lag[0], o.lag[0]), max(p.lag[1], o.lag[1])},
		[2]time.Duration{max(p.wait[0], o.wait[0]), max(p.wait[1], o.wait[1])},
	}
}

// records returns the statements of a finding about the record at which a group stands, and those that a tool has passed.
func (in *incident) records(f *line) (all Statements) {
	e, ok := in.episodeOf(f)
	if !ok {
		return nil
	}
	if f.Offset != nil && !f.isMove() {
		place := f.place()
		// The record can follow in the same poll, but it cannot be one that the group has committed.
		isUnread := slices.ContainsFunc(e.pauses, func(p pause) bool {
			return p.Place == place && p.offset <= *f.Offset && in.logs[place].writtenAt(*f.Offset).Before(p.To)
		})
		all = append(all, Statement{Kind: Record, Field: "offset", Verdict: verdictOf(isUnread), Said: fmt.Sprint(*f.Offset), Truth: "no stop at it"})
	}
	if !f.isMove() {
		return all
	}
	moves := e.moves(e.whole())
	if f.Records > 0 {
		all = append(all, figure(Count, "records", f.Records, AtMost.when(f.RecordsIsUpperBound), [2]int64{passedBy(moves), passedBy(moves)}))
	}
	for _, r := range f.Offsets {
		isPassed := slices.ContainsFunc(moves, func(m move) bool {
			return m.Partition == r.Partition && min(m.from, m.Offset) <= r.First && r.Last < max(m.from, m.Offset)
		})
		all = append(all, Statement{Kind: Record, Field: "offsets", Verdict: verdictOf(isPassed), Said: fmt.Sprint(r), Truth: "no move past them"})
	}
	return all
}
