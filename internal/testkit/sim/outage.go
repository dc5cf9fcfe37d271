package sim

import (
	"math"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/group"
	"github.com/kscope/kscope/internal/testkit/truth"
)

// Outage is a time in which a group reads nothing.
type Outage struct {
	Span
	// Left is when its members leave. New ones join at its end. If that is not before the end, the old ones resume.
	Left      time.Duration
	Crashes   Cycle // holds while members that never commit are in the group, from Left on
	IsPartial bool  // only the last partition is not read
	Skips     int32 // the records that a tool skips in each partition, shortly before the end
}

// beforeRestart is the time from the move of a tool to the end of its outage.
const beforeRestart = 3 * tick

func (f *Flow) isMove(t int) bool {
	return slices.ContainsFunc(f.Outages, func(o Outage) bool { return o.Skips > 0 && t == f.tickAt(o.To-beforeRestart) })
}

// DrawInterrupted returns the plan of a service with two outages and a deployment. Its number selects the kind of its group.
func DrawInterrupted(seed, number uint64) Plan {
	d, p := newDice(seed, number, planStream), Plan{Seed: seed, Number: number}
	p.Producer = Producer{Rate: d.scale(0.2, 5), Partitions: 1 + d.IntN(3), Skew: d.scale(1, 4), IsRandom: d.chance(0.7)}
	p.Consumer = Consumer{
		Life: Service, Protocol: group.Kinds()[number%uint64(len(group.Kinds()))], Members: 1 + d.IntN(p.Partitions), Chunk: 500,
		Startup: d.duration(2*time.Second, 10*time.Second), Capacity: p.Rate * d.scale(5, 500), Commit: ByRecord,
	}
	if p.Protocol != group.Share && d.chance(0.7) {
		p.Commit, p.Interval, p.OmitsUnread = ByTime, d.duration(2*time.Second, 30*time.Second).Round(tick), d.chance(0.4)
	}
	calm := func() time.Duration { return d.duration(3*time.Minute, 15*time.Minute) }
	first := d.outage(&p, calm())
	second := d.outage(&p, first.To+calm())
	p.Outages, p.Length = []Outage{first, second}, second.To+calm()
	at := d.instant(first.To+time.Minute, second.From-time.Minute)
	p.Deployments = []Span{{at, at + d.duration(4*time.Second, 35*time.Second)}}
	return p
}

// Postpone adds a healthy time before the outages and deployments of a plan.
func (p *Plan) Postpone(by time.Duration) {
	for i, o := range p.Outages {
		p.Outages[i].Span, p.Outages[i].Left = Span{o.From + by, o.To + by}, o.Left+by
	}
	for i, d := range p.Deployments {
		p.Deployments[i] = Span{d.From + by, d.To + by}
	}
	p.Length += by
}

func (d dice) outage(p *Plan, from time.Duration) Outage {
	o := Outage{Span: Span{from, from + d.duration(3*time.Minute, 12*time.Minute)}}
	switch kind := d.Float64(); {
	case kind < 0.15:
		period := d.duration(20*time.Second, time.Minute)
		o.Left, o.Crashes = o.From, d.cycle(period, d.instant(tick, period-tick))
		return o
	case kind < 0.45: // its members leave, or are killed
		o.Left = o.From + d.instant(0, 45*time.Second)
	case kind < 0.7: // they hang until a restart
		o.Left = o.To - 2*beforeRestart
	default:
		o.Left, o.IsPartial = o.To, p.Partitions > 1 && d.chance(0.5)
	}
	if o.Left < o.To && d.chance(0.3) {
		o.Skips = []int32{1, math.MaxInt32 / 2}[d.IntN(2)] // a poison pill, or the whole backlog
	}
	return o
}

// Journal returns what the clients of the flow have done.
func (f *Flow) Journal() *truth.Journal {
	j := &truth.Journal{Intervals: map[string]time.Duration{f.group: max(f.Interval, f.step)}}
	for i := range f.Partitions {
		place := truth.Place{Topic: f.topic, Partition: int32(i)}
		for record := range f.written.at(f.ticks-1, i) {
			j.Writes = append(j.Writes, truth.Write{Place: place, At: Clock(f.writtenAt(i, record)), Offset: f.offsetOf(record), Records: 1})
		}
		for t := f.born; t < f.ticks; t++ {
			offset := f.commitAt(t, i)
			if offset != null && f.isChange(t, i) {
				j.Commits = append(j.Commits, truth.Commit{Place: place, Group: f.group, At: Clock(f.timeOf(t)), Offset: offset, IsMove: f.isMove(t)})
			}
		}
	}
	for generation, r := range f.rosters {
		for m := range r.members {
			s := truth.Stay{Group: f.group, Member: f.memberID(generation, m), Joined: truth.At(Clock(f.timeOf(r.tick)))}
			if generation+1 < len(f.rosters) {
				s.Left = truth.At(Clock(f.timeOf(f.rosters[generation+1].tick)))
			}
			j.Stays = append(j.Stays, s)
		}
	}
	return j
}
