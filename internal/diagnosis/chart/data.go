package chart

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Data is the course of partitions and clients from Start to End.
type Data struct {
	Start, End time.Time
	Step       time.Duration
	Partitions []*Partition
	Clients    []*Client
	Asked      bool // kscope has asked a cluster, and so sees no deliveries
	IsCut      bool // the samples before Start were dropped
	IsFull     bool // there can be more partitions or clients than it has room for
}

// The stages of a record, as indexes of Partition.Lines.
const (
	Written = iota
	Delivered
	Committed
	stages
)

// Partition is a partition as one group, one client without a known group, or nobody reads it.
type Partition struct {
	model.Place
	Cluster        string // its id if there are several
	Group          string
	Reader, Writer string // the last clients; "" if there is none
	Lines          [stages]Line
	Detail         *Detail // nil if nothing is known between the steps
}

// Detail has the offsets of the stages at any time up to its end.
type Detail struct {
	Offset func(stage int, at time.Time) int64
	Until  time.Time
}

// Unknown is an offset that the traffic has not shown.
const Unknown = -1

// Line has the offset after the last record of a stage: at the start, after each step, and at the end.
type Line struct {
	Offsets []int64
	Until   time.Time // after which nothing confirms the last one
}

// Last returns the last offset.
func (l *Line) Last() int64 { return l.Offsets[len(l.Offsets)-1] }

// Lag returns the offsets that are written and not committed, or 0 if that is unknown.
func (p *Partition) Lag() int64 {
	if committed := p.Lines[Committed].Last(); committed != Unknown {
		return max(p.Lines[Written].Last()-committed, 0)
	}
	return 0
}

// Client is where the time of a client went.
type Client struct {
	Name, Host string
	Steps      []Spent // of the exchanges that ended in each step
	Divided    bool    // the network has its own part; otherwise it is in that of the broker
}

// The parts of the time, as indexes of Spent.Parts; see timing.Totals.
const (
	InClient = iota
	InNetwork
	InBroker
	Waited
	parts
)

// Spent is the time of some exchanges.
type Spent struct {
	Exchanges int64
	Parts     [parts]time.Duration
	Longest   time.Duration // of one exchange, without its wait by design
}

// Add adds other exchanges.
func (s *Spent) Add(o Spent) {
	s.Exchanges += o.Exchanges
	s.Longest = max(s.Longest, o.Longest)
	for i, d := range o.Parts {
		s.Parts[i] += d
	}
}

// Mean returns the mean time of some parts together.
func (s Spent) Mean(of ...int) (d time.Duration) {
	for _, part := range of {
		d += s.Parts[part]
	}
	return d / time.Duration(max(s.Exchanges, 1))
}

// Delay returns the mean time without the waits by design.
func (s Spent) Delay() time.Duration { return s.Mean(InClient, InNetwork, InBroker) }

// Join returns the sums of each n steps.
func Join(steps []Spent, n int) (joined []Spent) {
	for some := range slices.Chunk(steps, n) {
		joined = append(joined, Sum(some))
	}
	return joined
}

// Sum returns the sum of steps.
func Sum(steps []Spent) (sum Spent) {
	for _, s := range steps {
		sum.Add(s)
	}
	return sum
}
