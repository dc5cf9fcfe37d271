package inventory

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/traffic"
)

// Recorder is a traffic.Sink that describes the cluster of a report. It is safe for concurrent use.
type Recorder struct {
	// Report must receive each event before the Recorder.
	Report *report.Report
	// Judges adds the problems, which need several rounds.
	Judges bool
	// IsOnce reports that the source ends after one round, and that Current is only called then. The copy of the model
	// waits for that call, so that it is not in memory together with the state of the source.
	IsOnce bool
	// OnlySums makes any cluster brief, which suits a list. Without it, one that IsOnce never is.
	OnlySums bool

	mu         sync.Mutex
	uncopied   *round              // the one round, until Current is called
	last       *Cluster            // nil before the end of the first round
	early      *Cluster            // nil if the model has changed since
	details    map[Focus]*detailed // of last
	lags, ends histories
}

// Needs implements traffic.Sink.
func (*Recorder) Needs() traffic.Need { return traffic.Visits }

// Add implements traffic.Sink.
func (r *Recorder) Add(e *traffic.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Each description of a large cluster would hold up its first round, which changes the model thousands of times.
	isKept := r.early != nil && r.early.isBrief
	if e.API != "Fetch" && !isKept { // records only count at the end of a round
		r.early = nil
	}
	return nil
}

// Close implements traffic.Sink.
func (*Recorder) Close(*traffic.Summary) error { return nil }

// HasRound reports whether a round has ended.
func (r *Recorder) HasRound() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.last != nil || r.uncopied != nil
}

// Current returns the cluster after the last round. During the first one, it returns what is known so far, or for a
// large cluster what was known at the first call.
func (r *Recorder) Current() *Cluster {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.uncopied != nil {
		r.last, r.uncopied, r.details = r.clusterAfter(r.uncopied), nil, map[Focus]*detailed{}
	}
	if r.last == nil && r.early == nil {
		r.early = r.describe(&traffic.Survey{}, time.Time{}, nil)
	}
	return cmp.Or(r.last, r.early)
}

// round is what a cluster takes from the end of a round.
type round struct {
	survey       traffic.Survey
	began, ended time.Time
	isIncomplete bool
}

// Round implements traffic.RoundSink.
func (r *Recorder) Round(x *traffic.Round, s *traffic.Summary) error {
	end := &round{s.Survey, x.Began, x.Ended, x.Blind || x.Incomplete}
	if r.IsOnce {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.uncopied = end
		return nil
	}
	c := r.clusterAfter(end) // without the lock, so that pages keep the last round meanwhile
	details := r.detailsOf(c)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.last, r.early, r.details = c, nil, details
	return nil
}

func (r *Recorder) clusterAfter(x *round) *Cluster {
	var incidents finding.Incidents
	if r.Judges {
		incidents = r.Report.Incidents()
	}
	c := r.describe(&x.survey, x.began, incidents)
	c.Time, c.Incomplete = x.ended, x.isIncomplete
	for _, g := range x.survey.Gaps {
		c.Unchecked = lists.AppendNew(c.Unchecked, g.What+" ("+g.Reason+")")
	}
	c.Unchecked = append(c.Unchecked, x.survey.Unseen...)
	c.addProblems(incidents)
	r.addHistories(c)
	return c
}

// describe copies the model. Offsets from before the beginning of the round count as unknown.
func (r *Recorder) describe(s *traffic.Survey, began time.Time, incidents finding.Incidents) *Cluster {
	c := &Cluster{Groups: []*Group{}, began: began}
	c.LacksGroups = slices.ContainsFunc(s.Gaps, func(g traffic.Gap) bool { return g.Check == "groups" })
	r.Report.Inspect(func(m *model.Cluster) {
		if len(m.IDs) == 1 {
			c.ID = m.IDs[0]
		}
		c.isBrief = r.OnlySums || !r.IsOnce && len(m.Partitions()) > mostCopied
		c.Brokers, c.Topics, c.Measured = brokersOf(m), topicsOf(m, m.Partitions(), s, began, c.isBrief), measured(m)
	})
	c.addGroups(r.Report, incidents)
	r.Report.Inspect(func(m *model.Cluster) {
		c.addACLs(m.ACLs.V)
		q := &check.Pass{Cluster: m, Summary: &traffic.Summary{Survey: *s}}
		c.addTasks(q)
		c.addConnectors(q)
	})
	return c
}

func (c *Cluster) addProblems(incidents finding.Incidents) {
	all := slices.SortedStableFunc(slices.Values(incidents.Rows()), func(a, b finding.Row) int { return cmp.Compare(b.Severity, a.Severity) })
	for _, f := range lists.Where(all, func(f finding.Row) bool { return !f.IsOver }) {
		if g := c.Group(f.Subject.Group); g != nil {
			g.Problems = append(g.Problems, f)
		}
		if t := c.Topic(f.Subject.Topic); t != nil {
			t.Problems = append(t.Problems, f)
		}
		if b := c.Broker(f.Subject.Node); b != nil {
			b.Problems = append(b.Problems, f)
		}
	}
}

// histories are the series of points of groups or topics, by their names. Points are only appended, so that clusters can share them.
type histories map[string][]Point

// mostPoints are the rounds of half an hour at the default interval.
const mostPoints = 360

func extended(all []Point, p Point) []Point { return append(all[max(len(all)+1-mostPoints, 0):], p) }

// addHistories adds the values that are known completely.
func (r *Recorder) addHistories(c *Cluster) {
	lags, ends := histories{}, histories{}
	for _, g := range c.Groups {
		if watched := r.lags[g.Name]; len(watched) > 0 { // otherwise it begins with the history of the cluster
			g.History = watched
		}
		if g.Records != nil && !g.Partial && g.OldSince.IsZero() {
			g.History = extended(g.History, Point{c.Time, *g.Records})
		}
		lags[g.Name] = g.History
	}
	for _, t := range c.Topics {
		t.Written = r.ends[t.Name]
		if end := t.end; end != nil {
			if n := len(t.Written); n > 0 && *end < t.Written[n-1].Value { // it was truncated or created again
				t.Written = nil
			}
			t.Written = extended(t.Written, Point{t.asked, *end})
		}
		ends[t.Name] = t.Written
	}
	r.lags, r.ends = lags, ends
}
