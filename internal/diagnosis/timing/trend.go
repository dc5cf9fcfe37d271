package timing

import (
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Sum adds up times.
type Sum struct {
	N          int64
	Total, Max time.Duration
	// Bytes were moved in the time Busy.
	Bytes int64
	Busy  time.Duration
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }

func one(d time.Duration) Sum { return Sum{N: 1, Total: d, Max: d} }

// Add adds another sum.
func (s *Sum) Add(o Sum) {
	s.N += o.N
	s.Total += o.Total
	s.Max = max(s.Max, o.Max)
	s.Bytes += o.Bytes
	s.Busy += o.Busy
}

// sample adds one time.
func (s *Sum) sample(d time.Duration) { s.N, s.Total, s.Max = s.N+1, s.Total+d, max(s.Max, d) }

// Mean returns the mean time, or 0 if there is none.
func (s Sum) Mean() time.Duration { return s.Total / time.Duration(max(s.N, 1)) }

// Throughput returns the bytes in a second.
func (s Sum) Throughput() float64 { return float64(s.Bytes) / max(s.Busy, time.Millisecond).Seconds() }

// Spell is a time in which most samples were slow. The sum has all of them, and the evidence the slow ones.
type Spell struct {
	Sum
	model.Evidence
}

// Trend has the samples of one kind, in constant memory.
type Trend struct {
	All Sum

	*spells // nil before the first slow sample, which most never get
}

type spells struct {
	current, worst Spell
	pending        Sum   // since the last slow sample of the current spell
	credit         int64 // by which its slow samples outnumber the others; it ends at 0
}

const (
	maxCredit = 16
	// spellGap is the time without a slow sample that ends a spell.
	spellGap = time.Minute
	// spellLife is the time after which a spell gives way to a lesser one, so that a service reports what is new.
	spellLife = time.Hour
)

// add adds samples, of which some are slow, and the last one is at a place.
func (t *Trend) add(s Sum, slow int64, at model.Seen) {
	t.All.Add(s)
	if slow == 0 && (t.spells == nil || t.credit == 0) {
		return
	}
	if t.spells == nil {
		t.spells = &spells{}
	}
	if t.credit == 0 || at.At.Sub(t.current.Last) > spellGap {
		t.worst, t.current, t.pending, t.credit = *t.Worst(), Spell{}, Sum{}, 0
	}
	t.credit = min(max(t.credit+2*slow-s.N, 0), maxCredit)
	t.pending.Add(s)
	if slow == 0 || t.credit == 0 {
		return
	}
	t.current.Sum.Add(t.pending)
	t.current.Evidence.Add(model.Seen{At: at.At.Add(-s.Max)}, 0)
	t.current.Evidence.Add(at, slow)
	t.pending = Sum{}
}

// sample adds one time.
func (t *Trend) sample(d time.Duration, isSlow bool, at model.Seen) { t.share(1, d, isSlow, at) }

// share adds one time that counts as a number of samples.
func (t *Trend) share(n int64, d time.Duration, isSlow bool, at model.Seen) {
	switch {
	case isSlow:
		t.add(Sum{N: n, Total: d, Max: d}, n, at)
	case t.spells != nil:
		t.add(Sum{N: n, Total: d, Max: d}, 0, at)
	default:
		t.All.N, t.All.Total, t.All.Max = t.All.N+n, t.All.Total+d, max(t.All.Max, d)
	}
}

// Worst returns the spell that has taken the most time. It is empty if there is none.
func (t *Trend) Worst() *Spell {
	if t.spells == nil {
		return &Spell{}
	}
	weight := func(s *Spell) time.Duration { return s.Total - s.Max/2 } // one long time is a pause
	if weight(&t.current) > weight(&t.worst) || t.current.Last.Sub(t.worst.Last) > spellLife {
		return &t.current
	}
	return &t.worst
}

// Otherwise returns the number and the total of the samples outside of the worst spell.
func (t *Trend) Otherwise() Sum {
	worst := t.Worst()
	return Sum{N: t.All.N - worst.N, Total: t.All.Total - worst.Total}
}

// cover is the end of the times that were counted so far. Connections wait side by side, but that time passes only once.
type cover struct{ until time.Time }

// add returns the part of a time up to an end that comes after the earlier ones.
func (c *cover) add(d time.Duration, end time.Time) time.Duration {
	d = min(d, max(end.Sub(c.until), 0))
	c.until = model.Later(c.until, end)
	return d
}

// Overlap reports whether two periods with ends have a time in common.
func Overlap(a, b model.Period) bool { return !a.From.After(b.To) && !b.From.After(a.To) }
