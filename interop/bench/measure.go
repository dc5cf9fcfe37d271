package main

import (
	"cmp"
	"context"
	"runtime"
	"slices"
	"time"

	"github.com/kscope/kscope/interop/oracle"
)

// meter measures tasks.
type meter struct {
	oracle *oracle.Oracle // nil without Java
	rounds int
	slice  time.Duration // duration of a turn
}

// turn returns the average time of a task in nanoseconds.
func (m *meter) turn(w work) (float64, error) {
	runtime.GC() // of the previous task's garbage
	batch := 1
	for begin := time.Now(); ; batch *= 2 {
		at := time.Now()
		if err := repeat(w, batch); err != nil {
			return 0, err
		}
		if time.Since(at) > 100*time.Microsecond || time.Since(begin) > m.slice {
			break
		}
	}
	n, begin := 0, time.Now()
	for time.Since(begin) < m.slice {
		if err := repeat(w, batch); err != nil {
			return 0, err
		}
		n += batch
	}
	return float64(time.Since(begin).Nanoseconds()) / float64(n), nil
}

// inTurns measures two tasks in turns. It returns the medians of their times and of their ratios.
func inTurns(rounds int, measure func(work) (float64, error), ours, theirs work) (us, them, ratio float64, err error) {
	var as, bs, ratios []float64
	for range rounds {
		a, errA := measure(ours)
		b, errB := measure(theirs)
		if err := cmp.Or(errA, errB); err != nil {
			return 0, 0, 0, err
		}
		as, bs, ratios = append(as, a), append(bs, b), append(ratios, a/b)
	}
	return median(as), median(bs), median(ratios), nil
}

func repeat(w work, n int) error {
	for range n {
		if err := w(); err != nil {
			return err
		}
	}
	return nil
}

func (m *meter) peerTurn(ctx context.Context, s *subject, p peer, length time.Duration) (float64, error) {
	if p.work != nil {
		return m.turn(p.work)
	}
	return m.oracle.Bench(ctx, p.java, s.spec.Name, int(s.spec.Version), s.data, s.json, length)
}

// score is the result of a peer.
type score struct {
	peer  peer
	ns    float64 // median
	ratio float64 // median of kscope's time divided by the peer's
}

// contest lets kscope and its peers take turns. It leaves out peers that cannot run
// on this machine.
func (m *meter) contest(ctx context.Context, r row) (ours float64, scores []score, err error) {
	var peers []peer
	for _, p := range r.peers {
		if p.work == nil && m.oracle == nil {
			continue
		}
		peers = append(peers, p)
		if p.work == nil { // Java compiles the code in the first seconds
			if _, err := m.peerTurn(ctx, r.subject, p, 20*m.slice); err != nil {
				return 0, nil, err
			}
		}
	}
	us, theirs, ratios := []float64{}, make([][]float64, len(peers)), make([][]float64, len(peers))
	for range m.rounds {
		now, err := m.turn(r.ours)
		if err != nil {
			return 0, nil, err
		}
		us = append(us, now)
		for i, p := range peers {
			ns, err := m.peerTurn(ctx, r.subject, p, m.slice)
			if err != nil {
				return 0, nil, err
			}
			theirs[i], ratios[i] = append(theirs[i], ns), append(ratios[i], now/ns)
		}
	}
	for i, p := range peers {
		scores = append(scores, score{p, median(theirs[i]), median(ratios[i])})
	}
	return median(us), scores, nil
}

func median(x []float64) float64 {
	if len(x) == 0 {
		return 0
	}
	x = slices.Sorted(slices.Values(x))
	return x[len(x)/2]
}

// allocations returns the number of allocations of a task.
func allocations(w work) (uint64, error) {
	const n = 100
	if err := repeat(w, 3); err != nil { // the first run allocates buffers
		return 0, err
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	err := repeat(w, n)
	runtime.ReadMemStats(&after)
	return (after.Mallocs - before.Mallocs) / n, err
}
