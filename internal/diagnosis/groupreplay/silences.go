package groupreplay

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// span is the time between two moments.
type span struct{ from, to int64 }

// silences returns the times up to an end in which a log is known to have got no record.
func (c *partitionLog) silences(end int64) (all []span) {
	steps := c.ends.Steps()
	for i, s := range steps {
		silence := span{markOf(s).At, end}
		if i+1 < len(steps) {
			silence.to = time.Unix(0, steps[i+1].First).UnixMilli()
		}
		all = append(all, silence)
	}
	return all
}

// failureIn returns the first time in a span at which a log has fallen silent for longer than chance explains.
func (c *partitionLog) failureIn(s span) (at int64, ok bool) {
	const leastMissed = 20 // records at the pace before the silence
	c.load()
	defer c.release()
	for _, v := range c.silences(s.to + deliveryTimeout.Milliseconds()) {
		if v.from <= s.from || v.from > s.to || duration(v.length()) < consumerlag.Strict {
			continue
		}
		if records := c.reached(v.from) - c.reached(s.from); records*v.length() >= leastMissed*(v.from-s.from) {
			return v.from, true
		}
	}
	return 0, false
}

// common returns the times that are in both lists.
func common(a, b []span) (all []span) {
	for len(a) > 0 && len(b) > 0 {
		if s := (span{max(a[0].from, b[0].from), min(a[0].to, b[0].to)}); s.from < s.to {
			all = append(all, s)
		}
		if a[0].to < b[0].to {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return all
}

// Inflows returns when each topic has got no records, as far as the probes show that.
func (p *History) Inflows() (all []model.TopicHistory) {
	for _, c := range p.logs {
		c.load()
	}
	var loaded []*track
	for _, r := range p.Replays {
		r.load()
		loaded = append(loaded, r.tracks...)
	}
	tracks := lists.IndexBy(loaded, func(t *track) string { return t.Topic })
	for _, same := range lists.GroupBy(p.Logs, func(l *traffic.LogHistory) string { return l.Topic }) {
		logs := lists.Map(same, func(l *traffic.LogHistory) *partitionLog {
			return p.logs[model.Place{Topic: l.Topic, Index: l.Partition}]
		})
		if !slices.ContainsFunc(logs, func(c *partitionLog) bool { return !c.isDated() }) {
			all = append(all, p.inflow(logs, tracks[logs[0].Topic]))
		}
	}
	return all
}

func (p *History) inflow(logs []*partitionLog, readers []*track) model.TopicHistory {
	silent, from := []span{{p.from, p.to}}, p.from
	for _, c := range logs {
		silent, from = common(silent, c.silences(p.to)), max(from, c.first().At)
	}
	isNew := len(silent) > 0 && silent[0].from <= from
	if isNew { // nothing shows a flow before it
		silent, from = silent[1:], silent[0].to
	}
	flow := model.TopicHistory{Topic: logs[0].Topic, Began: time.UnixMilli(from), Steps: p.arrivals(logs), HasMarkers: logs[0].isTransactional}
	flow.IsNew = isNew
	for _, s := range silent {
		if p.isInDoubt(flow.Topic, s) {
			continue
		}
		records := lists.Total(logs, func(c *partitionLog) int64 { return c.reached(s.from) - c.reached(from) })
		v := model.Lull{Period: s.period(), Before: records}
		for _, t := range readers {
			offset, end := t.commits.at(s.from+(s.to-s.from)/2), t.log.reached(s.from)
			v.IsAwaited = v.IsAwaited || offset > t.commits.at(from) && end-offset <= 1 // a marker can follow
			v.IsRead = v.IsRead || t.commits.at(s.to) > offset
		}
		flow.Lulls = append(flow.Lulls, v)
	}
	return flow
}

// arrivals returns the offsets that some logs have got in each step. They are only needed to date dead letters.
func (p *History) arrivals(logs []*partitionLog) []model.Arrival {
	if len(p.Letters) == 0 {
		return nil
	}
	step := max(p.Step.Milliseconds(), (p.to-p.from)/mostRounds, 1)
	all := make([]model.Arrival, (p.to-p.from)/step+1)
	for _, c := range logs {
		before := c.Probes[0].Offset
		for _, m := range lists.Map(c.ends.Steps(), markOf) {
			if m.Offset <= before {
				continue
			}
			a, at := &all[(min(max(m.At, p.from), p.to)-p.from)/step], time.UnixMilli(m.At)
			a.From = model.Earlier(a.From, at)
			a.To, a.Records, before = model.Later(a.To, at), a.Records+m.Offset-before, m.Offset
		}
	}
	return all
}
