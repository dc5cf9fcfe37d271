package survey

import (
	"context"
	"maps"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/traffic"
)

// renewal is the number of rounds after which a watch repeats the requests that a short check sends once.
const renewal = 20

// Every returns a Pause for rounds that begin at an interval. They end after a time, unless that is 0.
func Every(interval, d time.Duration) func(context.Context) bool {
	began := time.Now()
	last := began
	return func(ctx context.Context) bool {
		wait := max(time.Until(last.Add(interval)), interval/10) // a cluster that is too slow for the interval still gets a rest
		if d > 0 && time.Since(began)+wait > d {
			return false
		}
		select {
		case last = <-time.After(wait):
			return true
		case <-ctx.Done():
			return false
		}
	}
}

// config returns the current settings of connections.
func (s *survey) config() *client.Config {
	cfg := s.session.Current()
	return new(cfg.Upgraded())
}

// renew asks at intervals for everything that rarely changes.
func (s *survey) renew(ctx context.Context) {
	s.rounds++
	if s.rounds >= renewal {
		s.rounds = 0
		s.exams.isDue = true
		maps.DeleteFunc(s.gaps.all, func(_ gap, x span) bool { return x.once })
		// Compaction removes records without any sign.
		maps.DeleteFunc(s.backlogs, func(at position, _ *backlog) bool { return s.retention[at.topic].compacts })
		for name, r := range s.retention {
			r.isCurrent = false
			s.retention[name] = r
		}
		clear(s.unreadable)
		s.queues.denied = nil
		s.queues.configs = nil
		maps.DeleteFunc(s.grains, func(name string, _ grain) bool { return s.lacksTopic(name) })
		s.tails.isDue = true
		clear(s.configured)
		s.renewInventory(ctx)
		s.waves.Together(
			func() { s.describeCluster(ctx) },
			func() { _ = s.selectTopics(once(ctx)) }, // a topic that was deleted can return
		)
	}
	maps.DeleteFunc(s.gaps.all, func(x gap, _ span) bool { return x.check == minInSync && x.kind != traffic.Denied })
}
