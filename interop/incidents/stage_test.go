package incidents_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/tool"
)

type (
	settings = apps.Settings
	record   = apps.Record
)

// Short names for the scenes.
const (
	open, send, begin, commit = apps.Open, apps.Send, apps.Begin, apps.Commit
	next, fail, topics, stop  = apps.Next, apps.Fail, apps.Topics, apps.Close

	franzGo, saramaGo, kafkaJS = apps.FranzGo, apps.Sarama, apps.KafkaJS
	kafkaPython, aioKafka      = apps.KafkaPython, apps.AioKafka
)

var libraryNames = []string{franzGo, saramaGo, kafkaJS, kafkaPython, aioKafka}

// startLibraries returns all libraries by their names. Their processes end with the test.
func startLibraries(t *testing.T) map[string]apps.Library {
	all := map[string]apps.Library{}
	for _, name := range libraryNames {
		library, err := apps.Start(t.Context(), name)
		tool.Require(t, err)
		all[name] = library
	}
	return all
}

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
	client apps.Client
	isOpen bool
	errors int
}

// start returns a client for the topic of the play. It stops with the play at the latest.
func (p *play) start(role string, s settings) *app { return p.startWith(p.library, role, s) }

func (p *play) startWith(library, role string, s settings) *app {
	a := &app{play: p, id: p.name + "." + role}
	s.Topic = p.name
	if !*defaultIDs {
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

// call returns the offset of the next record, or 0 for other methods. It returns -1 if there is none, or the method fails.
func (a *app) call(m apps.Method, records ...record) int64 {
	if !a.isOpen && m != open || a.ctx.Err() != nil {
		pace.Wait(a.ctx, time.Second/2)
		return -1
	}
	got, err := a.client(a.ctx, m, records)
	switch {
	case err != nil:
	case m != next:
		return 0
	case len(got) == 0:
		return -1
	default:
		return got[0].Offset
	}
	a.errors++
	if a.errors <= 2 && a.ctx.Err() == nil {
		a.t.Logf("%s: %s: %.200v", a.id, m, err)
	}
	pace.Wait(a.ctx, time.Second/5)
	return -1
}

func (a *app) do(m apps.Method, records ...record) bool { return a.call(m, records...) >= 0 }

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
			pace.Wait(a.ctx, each)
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
			pace.Wait(ctx, every)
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
		all = append(all, record{Key: id, Value: fmt.Appendf(nil, `{"id":%q}`, id)})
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
