package town

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/kscope/kscope/interop/apps"
)

// member is a consumer between its start and its end.
type member struct {
	*instance
	client, letters apps.Client
	positions       map[int32]apps.Record // since the last commit
	committed       time.Time
	poison          *apps.Record
	hasPaused       bool
	busyUntil       time.Time // with FaultyWork
	crashAt         time.Time // in a crash loop, once it has a record
}

// paceCredit is the time by which a member can make up for a slow poll, so that it keeps its planned rate.
const paceCredit = time.Second

// errKilled ends a member without a commit, and without leaving its group.
var errKilled = errors.New("killed")

func (in *instance) consumerSettings() apps.Settings {
	s := in.settings(in.Topic)
	s.Group, s.Committed, s.PollMs = in.Group, in.Transactional, int(in.PollLimit.Milliseconds())
	s.Manual = in.Commits > 0 || in.NoCommits
	if in.NoCommits {
		s.Group, s.Latest = fmt.Sprint(in.Group, "-", in.random.IntN(100_000)), true
	}
	if in.OwnGroups {
		s.Group, s.Latest = in.Group+"-"+newUUID(in.random), true
	}
	// Empty fetches would take most of the processor time. Sarama waits for them in a rebalance.
	s.WaitMs = 5000
	if in.Library == apps.Sarama {
		s.WaitMs = 1500
	}
	if in.Seeks {
		s.WaitMs = 500 // franz-go closes a connection whose Fetch is waiting at a seek
	}
	return s
}

func newUUID(r *rand.Rand) string {
	return fmt.Sprintf("%08x-%04x-4%03x-a%03x-%012x", r.Uint32(), r.IntN(1<<16), r.IntN(1<<12), r.IntN(1<<12), r.Int64N(1<<48))
}

func (in *instance) consume(shift context.Context) (err error) {
	process, kill := context.WithCancel(in.town.ctx)
	defer kill()
	s := in.consumerSettings()
	s.Dial = in.dialWhile(process)
	m := &member{instance: in, positions: map[int32]apps.Record{}}
	m.client, err = open(in.town.ctx, in.Library, s)
	if err != nil {
		return err
	}
	if err := m.read(shift); err != errKilled {
		in.call(m.client, apps.Close)
		return err
	}
	kill()
	go m.client(in.town.ctx, apps.Close, nil) // it takes long without connections
	in.town.pause(in.Downtime - restartTime)
	return nil
}

// read polls until the shift or a fault ends the member.
func (m *member) read(shift context.Context) (err error) {
	ctx := m.town.ctx
	if m.DeadLetters != "" {
		m.letters, err = open(ctx, m.Library, m.settings(m.DeadLetters))
		if err != nil {
			return err
		}
		defer m.call(m.letters, apps.Close)
	}
	for ctx.Err() == nil {
		if m.suffers(killedService) || !m.crashAt.IsZero() && time.Now().After(m.crashAt) {
			return errKilled
		}
		records, err := m.client(ctx, apps.Next, nil)
		if err != nil {
			m.note(err)
			m.town.pause(time.Second)
		}
		// Only after an empty poll does Close commit all records.
		if len(records) == 0 && (shift.Err() != nil || m.suffers(failedDeploy)) {
			break
		}
		for _, r := range records {
			if err := m.receive(r); err != nil {
				return err
			}
		}
		m.commit()
	}
	return nil
}

// receive handles a record, unless a fault prevents that. After an error, the member leaves its group.
func (m *member) receive(r apps.Record) error {
	if m.poison == nil && m.suffers(poisonRecord) {
		m.poison = &r
	}
	switch {
	case m.poison != nil && m.poison.Partition == r.Partition:
		m.town.pause(time.Second)
		m.call(m.client, apps.Fail)
		return nil
	case m.number == 0 && m.suffers(slowPoll):
		// Java and librdkafka leave at this point. The libraries for Go have no such timer.
		m.town.pause(m.PollLimit)
		return errors.New("the time between two polls exceeds the limit")
	case m.suffers(deadlock), m.suffers(sharedDatabase):
		return m.town.Wait()
	case m.suffers(slowConsumer):
		m.town.pause(slowWork)
	case m.suffers(slightlySlow):
		m.workSlowly()
	case m.suffers(crashLoop):
		m.crashAt = cmp.Or(m.crashAt, time.Now().Add(m.Uptime))
		m.workSlowly()
	case !m.hasPaused && m.suffers(pausedPartition):
		m.hasPaused = m.call(m.client, apps.Pause)
	}
	m.handle(r)
	return nil
}

// workSlowly takes FaultyWork. It follows a schedule, because the errors of single pauses would add up.
func (m *member) workSlowly() {
	if earliest := time.Now().Add(-paceCredit); m.busyUntil.Before(earliest) {
		m.busyUntil = earliest
	}
	m.busyUntil = m.busyUntil.Add(m.FaultyWork)
	m.town.until(m.busyUntil)
}

func (m *member) handle(r apps.Record) {
	if sent, ok := sentAt(r.Value); ok {
		due := sent.Add(m.Delay)
		if m.Seeks && time.Now().Before(due) {
			m.call(m.client, apps.Fail)
			m.town.until(due)
			return
		}
		m.town.until(due)
		m.noteWait(sent)
	}
	m.town.pause(m.Work)
	if m.letters != nil && m.random.IntN(30) == 0 {
		m.call(m.letters, apps.Send, apps.Record{Value: r.Value})
	}
	m.positions[r.Partition] = apps.Record{Partition: r.Partition, Offset: r.Offset + 1}
}

// commit commits if that is due. A group that commits in this way has one member, so it loses no partitions.
func (m *member) commit() {
	if m.Commits == 0 || len(m.positions) == 0 || time.Since(m.committed) < m.Commits {
		return
	}
	m.committed = time.Now()
	if m.call(m.client, apps.Store, slices.Collect(maps.Values(m.positions))...) {
		clear(m.positions)
	}
}
