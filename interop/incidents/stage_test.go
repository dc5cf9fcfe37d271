package incidents_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"testing"
	"time"
)

// scene is an application with a mistake, or a healthy one.
type scene struct {
	name    string
	library string // unless all are used
	rule    string // of the finding; "" for a healthy one
	subject string // the member of finding.Subject that has the name of the play
	// partitions is the size of the topic, which is missing if that is 0. config are its settings.
	partitions int32
	config     map[string]string
	run        func(*play)
	except     []string // libraries with which the mistake cannot happen
}

// play is a scene with a library.
type play struct {
	scene
	*site
	t       *testing.T
	ctx     context.Context
	name    string // of its topic, group and transactional id, and the beginning of its client ids
	library string
	others  sync.WaitGroup
	mu      sync.Mutex
	apps    []*app
}

// app is a client of a play. Errors are part of the scenes, so that it only logs the first ones.
type app struct {
	*play
	id     string
	client client
	isOpen bool
	errors int
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// start returns a client for the topic of the play. It stops with the play at the latest.
func (p *play) start(role string, s settings) *app { return p.startWith(p.library, role, s) }

func (p *play) startWith(library, role string, s settings) *app {
	a := &app{play: p, id: p.name + "." + role}
	if s.Topic = p.name; !*defaultIDs {
		s.ID = a.id
	}
	if s.Addr == "" {
		s.Addr = p.cluster.Bootstrap()
	}
	a.client = p.libraries[library](s)
	a.isOpen = a.do(open)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.apps = append(p.apps, a)
	return a
}

func (p *play) producer(s settings) *app { return p.start("producer", s) }

func (p *play) consumer(role string, s settings) *app {
	s.Group = p.name
	return p.start(role, s)
}

// call returns the result of a method, or -1 if it fails.
func (a *app) call(m method, records ...record) int64 {
	if !a.isOpen && m != open || a.ctx.Err() != nil {
		pause(a.ctx, time.Second/2)
		return -1
	}
	n, err := a.client(a.ctx, m, records)
	if err == nil {
		return n
	}
	if a.errors++; a.errors <= 2 && a.ctx.Err() == nil {
		a.t.Logf("%s: %s: %.200v", a.id, m, err)
	}
	pause(a.ctx, time.Second/5)
	return -1
}

func (a *app) do(m method, records ...record) bool { return a.call(m, records...) >= 0 }

// stop closes the client. Some libraries wait for ever if they cannot deliver their records.
func (a *app) stop() {
	if !a.isOpen {
		return
	}
	a.isOpen = false
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	go func() {
		defer cancel()
		_, _ = a.client(ctx, stop, nil)
	}()
	<-ctx.Done()
}

// readUntil processes records until one has an offset, or a later one.
func (a *app) readUntil(offset int64) {
	for a.ctx.Err() == nil && a.call(next) < offset {
	}
}

// readFor processes records for a time, each of which takes some of it.
func (a *app) readFor(d, each time.Duration) {
	for end := time.Now().Add(d); a.ctx.Err() == nil && time.Now().Before(end); {
		if a.call(next) >= 0 {
			pause(a.ctx, each)
		}
	}
}

// meanwhile repeats a step with pauses until the result is called.
func (p *play) meanwhile(every time.Duration, step func()) (end func()) {
	ctx, cancel := context.WithCancel(p.ctx)
	done := make(chan struct{})
	p.others.Go(func() {
		defer close(done)
		for ctx.Err() == nil {
			step()
			pause(ctx, every)
		}
	})
	return func() { cancel(); <-done }
}

// feed writes a number of records four times a second, until the result is called.
func (p *play) feed(n int) (end func()) {
	a := p.producer(settings{})
	return p.meanwhile(time.Second/4, func() { a.do(send, events(n)...) })
}

// reads processes records until the result is called, which also closes the client.
func (a *app) reads() (end func()) {
	wait := a.meanwhile(0, func() { a.call(next) })
	return func() { wait(); a.stop() }
}

// fill writes records before the other clients start.
func (p *play) fill(records ...record) {
	a := p.producer(settings{})
	for p.ctx.Err() == nil && !a.do(send, records...) {
	}
	a.stop()
}

// events returns records with JSON and different keys.
func events(n int) (all []record) {
	for range n {
		id := rand.Text()
		all = append(all, record{id, fmt.Appendf(nil, `{"id":%q}`, id)})
	}
	return all
}

// perform runs a play until it ends or is canceled, and then stops its clients.
func (p *play) perform(ctx context.Context) {
	var cancel func()
	p.ctx, cancel = context.WithCancel(ctx)
	p.run(p)
	cancel()
	p.others.Wait()
	var stopping sync.WaitGroup
	for _, a := range p.apps {
		stopping.Go(a.stop)
	}
	stopping.Wait()
}
