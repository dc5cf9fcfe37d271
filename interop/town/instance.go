package town

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/interop/apps"
)

const (
	deployStep  = 20 * time.Second // between the restarts of two instances
	restartTime = 2 * time.Second
)

// instance is one client of a service, with its successors. Its methods are for one goroutine.
type instance struct {
	*Service
	town   *Town
	number int
	starts int // before this one
	random *rand.Rand
}

// live starts and stops the client by its rhythm, until the town ends.
func (in *instance) live() {
	t := in.town
	t.pause(in.After + in.around(restartTime))
	if in.Period == 0 {
		in.run(t.ctx)
		return
	}
	for at := t.began.Add(in.Phase); t.ctx.Err() == nil; at = at.Add(in.Period) {
		end := at.Add(time.Duration(in.number) * deployStep)
		if in.Length > 0 {
			t.until(at)
			end = time.Now().Add(in.Length)
		}
		shift, cancel := context.WithDeadline(t.ctx, end)
		in.run(shift)
		cancel()
		in.starts++
		t.pause(restartTime)
	}
}

// run runs the program until its shift ends, and again if it returns before. Requests have
// the context of the town instead, so that a shutdown is clean.
func (in *instance) run(shift context.Context) {
	program := map[Kind]func(context.Context) error{
		Producer: in.produce, Consumer: in.consume, Cache: in.cache, Exporter: in.export, Probe: in.probe,
		Checkpointer: in.checkpoint, Sharer: in.share, Scaler: in.autoscale, Test: in.test,
		Interrupted: in.endure,
	}[in.Kind]
	for shift.Err() == nil && !in.staysDown() {
		in.note(program(shift))
		pace.Wait(shift, restartTime)
	}
}

// suffers reports whether the service has a fault now. If so, the caller must act on it.
func (in *instance) suffers(fault string) bool {
	if planted, _ := in.town.planted.Load(in.Name); planted != fault {
		return false
	}
	in.town.journal.strike(fault)
	return true
}

// staysDown reports whether a fault prevents the start of the program.
func (in *instance) staysDown() bool {
	return slices.ContainsFunc([]string{failedDeploy, killedService, missingJob, endedReader}, in.suffers)
}

// noteWait writes down that the group has now handled a record.
func (in *instance) noteWait(sent time.Time) {
	in.town.journal.wait(Wait{Group: in.Group, Topic: in.Topic, Span: Span{sent, time.Now()}}, lateRecord)
}

// note writes down an error of the client, if there is one.
func (in *instance) note(err error) {
	if err != nil {
		in.town.journal.fail(Failure{At: time.Now(), Service: in.Name, Topic: in.Topic, Error: err.Error()})
		apps.LogError(in.town.logs.of(clientLog(in.Name)), err)
	}
}

// around returns a random time with a mean.
func (in *instance) around(mean time.Duration) time.Duration {
	return mean/2 + time.Duration(in.random.Int64N(int64(mean)))
}

// dialer returns a dialer with the address of the client, which changes with each start.
func (in *instance) dialer() notingDialer {
	host := fmt.Sprint(in.Network, 1+(in.starts*in.Instances+in.number)%250)
	return notingDialer{&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}, Timeout: 10 * time.Second}, &in.town.diary}
}

// dialWhile returns a function that opens connections for a process. They break when the process ends.
func (in *instance) dialWhile(process context.Context) func(context.Context, string, string) (net.Conn, error) {
	dialer := in.dialer()
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		if process.Err() != nil {
			return nil, net.ErrClosed
		}
		c, err := dialer.DialContext(ctx, network, addr)
		if err == nil {
			context.AfterFunc(process, func() { c.Close() })
		}
		return c, err
	}
}

func (in *instance) settings(topic string) apps.Settings {
	return apps.Settings{
		Addr: strings.Join(in.town.Addrs(), ","), ID: in.Name, Topic: topic, Dial: in.dialer().DialContext, Acks: "all",
		Log: in.town.logs.of(clientLog(in.Name)),
	}
}

// call calls a method of a client, and reports whether it has succeeded.
func (in *instance) call(c apps.Client, m apps.Method, records ...apps.Record) bool {
	_, err := c(in.town.ctx, m, records)
	in.note(err)
	return err == nil
}

func open(ctx context.Context, library string, s apps.Settings) (apps.Client, error) {
	newClient, err := apps.Start(ctx, library)
	if err != nil {
		return nil, err
	}
	c := newClient(s)
	_, err = c(ctx, apps.Open, nil)
	return c, err
}
