package exam

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
)

// tick is the time between two events of the producer, each of which makes some records.
const tick = 250 * time.Millisecond

// load is what the producer writes.
type load struct {
	count      int     // of records in each tick; 6
	size       int     // of a value; 100
	partitions []int32 // take turns; all
	age        time.Duration
	keyless    bool
	constant   bool // all values are equal, except for the first ones
	abortEvery int  // transaction
}

func (l load) withDefaults() load {
	l.count, l.size = cmp.Or(l.count, 6), cmp.Or(l.size, 100)
	if l.partitions == nil {
		l.partitions = []int32{0, 1, 2}
	}
	return l
}

func (l load) distinct() []int32 { return slices.Compact(slices.Sorted(slices.Values(l.partitions))) }

// habit is how a consumer works.
type habit struct {
	work        time.Duration // for each record
	commitEvery time.Duration // a second
	shift       int64         // of committed offsets
	automatic   bool          // the library commits
	after       func(apps.Record)
}

// app is a client of a run.
type app struct {
	run    *run
	client apps.Client
	closed sync.Once
}

func (r *run) clientID(role string) string { return fmt.Sprintf("shop-%02d.%s", r.Number, role) }

// listener returns the listener of the applications.
func (f fault) listener() string {
	switch {
	case f.remote:
		return remoteListener
	case f.login:
		return loginListener
	}
	return localListener
}

func (r *run) bootstrap(listener string) string {
	var all []string
	for _, n := range r.site.cluster.Nodes {
		all = append(all, addrOf(n, listener).String())
	}
	return strings.Join(all, ",")
}

// start opens a client. Any transactional id stands for that of the run.
func (r *run) start(role string, s apps.Settings) *app {
	s.Addr, s.ID, s.Topic = r.bootstrap(r.listener()), r.clientID(role), r.Topic
	if s.Group == "" {
		s.Placed, s.Acks = true, cmp.Or(s.Acks, "all")
	}
	if s.Transaction != "" {
		s.Transaction = fmt.Sprintf("checkout-%02d", r.Number)
	}
	if r.login {
		s.Mechanism, s.User, s.Password = "PLAIN", user, password
	}
	if r.remote {
		s.Dial = r.link.space.dial
	}
	a := &app{run: r, client: r.library(s)}
	_, err := a.call(apps.Open)
	r.check(err)
	r.apps = append(r.apps, a)
	return a
}

// call calls a method. Errors are part of most cases, so the journal only keeps the last one.
func (a *app) call(m apps.Method, records ...apps.Record) ([]apps.Record, error) {
	if err := a.run.ctx.Err(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(a.run.ctx, patience)
	defer cancel()
	done, err := a.client(ctx, m, records)
	if err != nil {
		a.run.journal.note(fmt.Errorf("%s: %w", m, err))
		a.run.pause(tick)
	}
	return done, err
}

// within waits for a function, but only for some time. Libraries can wait for ever during a fault.
func within(d time.Duration, f func()) {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	go func() { defer cancel(); f() }()
	<-ctx.Done()
}

func (a *app) close() {
	a.closed.Do(func() { within(15*time.Second, func() { _, _ = a.call(apps.Close) }) })
}

// repeat calls step until the result is called, which waits for the last step.
func (r *run) repeat(step func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(r.ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			step(ctx)
		}
	}()
	return func() { cancel(); <-done }
}

func (r *run) startProducer() { r.writer = r.start(writer, r.producer) }

func (r *run) stopProducer() {
	r.stopWriting()
	r.writer.close()
}

// write replaces the load of the producer. That waits for each call, and sends the records of at most
// two ticks in one, so that records grow old if a call takes more than half a second.
func (r *run) write(l load) {
	r.stopWriting()
	l = l.withDefaults()
	due, calls := time.Now(), 0
	r.stopWriting = r.repeat(func(ctx context.Context) {
		var records []apps.Record
		for range 2 {
			if time.Until(due) <= 0 {
				records, due = append(records, r.newRecords(l, due)...), due.Add(tick)
			}
		}
		calls++
		if r.producer.Transaction == "" {
			r.send(records)
		} else {
			r.transact(records, l.abortEvery > 0 && calls%l.abortEvery == 0)
		}
		pace.Wait(ctx, time.Until(due))
	})
}

func (r *run) newRecords(l load, at time.Time) (all []apps.Record) {
	l = l.withDefaults()
	for range l.count {
		id := r.journal.next()
		noise := make([]byte, l.size*3/4)
		_, _ = rand.Read(noise) // never fails
		m := apps.Record{Partition: l.partitions[id%len(l.partitions)], TimeMs: at.Add(-l.age).UnixMilli()}
		m.Value = fmt.Appendf(nil, `{"id":%d,"data":%q}`, id, base64.StdEncoding.EncodeToString(noise))
		if l.constant && id >= l.count {
			m.Value = []byte(`{"status":"up"}`)
		}
		if !l.keyless {
			m.Key = keyOf(m.Partition, id)
		}
		r.journal.add(m.Partition)
		all = append(all, m)
	}
	return all
}

func keyOf(partition int32, id int) string { return fmt.Sprintf("customer-%d%d", partition, id%7) }

// idOf returns the number of a record, or -1.
func idOf(value []byte) (id int) {
	if _, err := fmt.Sscanf(string(value[:min(len(value), 20)]), `{"id":%d,`, &id); err != nil {
		return -1
	}
	return id
}

func (r *run) send(records []apps.Record) bool {
	r.journal.update(records, func(e *Entry) { e.Sent = append(e.Sent, time.Now()) })
	done, err := r.writer.call(apps.Send, records...)
	if r.producer.Acks != "0" {
		r.journal.update(done, func(e *Entry) { e.Acknowledged = append(e.Acknowledged, time.Now()) })
	}
	r.recent = slices.Concat(r.recent[max(0, len(r.recent)-100):], records)
	return err == nil
}

func (r *run) transact(records []apps.Record, abort bool) {
	if _, err := r.writer.call(apps.Begin); err != nil {
		return
	}
	end := apps.Commit
	if !r.send(records) || abort {
		end = apps.Abort
	}
	if _, err := r.writer.call(end); err != nil || end == apps.Abort {
		r.journal.update(records, func(e *Entry) { e.Aborted, e.Failed = time.Now(), err != nil || !abort })
	}
}

// member is a consumer of the group.
type member struct {
	*app
	halt func() // ends its work, and commits
}

// read adds a member to the group.
func (r *run) read(h habit) *member {
	s, role := r.consumer, reader
	s.Group, s.Manual = r.Group, !h.automatic
	if len(r.readers) > 0 {
		role += fmt.Sprint(len(r.readers) + 1)
	}
	s.Batch = 50
	m := &member{r.start(role, s), func() {}}
	m.resume(h)
	r.readers = append(r.readers, m)
	return m
}

// resume replaces the habit of a member.
func (m *member) resume(h habit) {
	m.halt()
	r, last, positions := m.run, time.Now(), map[int32]apps.Record{}
	every := cmp.Or(h.commitEvery, time.Second)
	commit := func() {
		if last = time.Now(); len(positions) > 0 && !h.automatic {
			m.store(slices.Collect(maps.Values(positions)))
		}
		clear(positions)
	}
	stop := r.repeat(func(ctx context.Context) {
		got, _ := m.call(apps.Next)
		r.journal.receive(got)
		for _, record := range got {
			positions[record.Partition] = apps.Record{Partition: record.Partition, Offset: record.Offset + 1 + h.shift}
			pace.Wait(ctx, h.work)
			if h.after != nil {
				h.after(record)
			}
		}
		if time.Since(last) >= every {
			commit()
		}
	})
	m.halt = sync.OnceFunc(func() {
		stop()
		if every < time.Hour {
			commit()
		}
	})
}

func (m *member) store(positions []apps.Record) {
	if _, err := m.call(apps.Store, positions...); err == nil {
		m.run.journal.commit(positions)
	}
}

func (m *member) stop() {
	m.halt()
	m.close()
	m.run.readers = slices.DeleteFunc(m.run.readers, func(other *member) bool { return other == m })
}

func (r *run) stopReading() {
	for len(r.readers) > 0 {
		r.readers[0].stop()
	}
}

// stopAll ends the applications, also those that the fault blocks.
func (r *run) stopAll() {
	r.others.Wait()
	if r.link != nil {
		r.link.set(shape{})
	}
	var stopping sync.WaitGroup
	stopping.Go(func() { within(5*time.Second, r.stopWriting) })
	for _, m := range r.readers {
		stopping.Go(func() { within(5*time.Second, m.halt) })
	}
	stopping.Wait()
	for _, a := range r.apps {
		stopping.Go(func() { within(5*time.Second, a.close) })
	}
	stopping.Wait()
}
