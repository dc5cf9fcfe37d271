package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/kscope/kscope/frame"
	"github.com/kscope/kscope/message"
)

// Limits for kscope proxy, compared with a program that only copies bytes.
const (
	maxHop      = 1.15 // times the time of a small request
	maxBulk     = 1.11 // times the time of a large response: 90 % of the throughput
	maxStalled  = 1.01 // times the time with an observer that keeps up
	maxIdle     = 1 << 30
	idleConns   = 10_000
	idleSample  = 2_000 // connections that are opened, because the number of open files is limited
	hopArgument = "hop"
)

// hop copies bytes between clients and a broker until the process is killed. It prints its address.
func hop(broker string) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(l.Addr())
	for {
		client, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer client.Close()
			to, err := net.Dial("tcp", broker)
			if err != nil {
				return
			}
			defer to.Close()
			go io.Copy(to, client)
			io.Copy(client, to)
		}()
	}
}

// proxies measures requests through kscope proxy and through a hop.
func proxies(ctx context.Context, out io.Writer, c *message.Codec, m *meter, binary string) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	defer l.Close()
	tasks, err := proxyTasks(c)
	if err != nil {
		return err
	}
	go respond(l, tasks)
	ours, plain, err := startForwarders(ctx, binary, l.Addr().String())
	if err != nil {
		return err
	}
	defer ours.stop()
	defer plain.stop()
	cmd := exec.CommandContext(ctx, binary, ours.cmd.Args[1:]...)
	if _, err := cmd.StdoutPipe(); err != nil { // is never read
		return err
	}
	stalled, err := startServer(cmd)
	if err != nil {
		return err
	}
	defer stalled.stop()
	plain.name, ours.name, stalled.name = "a program that copies bytes", "kscope proxy", "kscope proxy with a blocked output"
	for _, t := range tasks {
		if err := errors.Join(m.forward(out, t, ours, plain, t.most), m.forward(out, t, stalled, ours, maxStalled)); err != nil {
			return err
		}
	}
	return idle(out, ours, tasks[0])
}

// startForwarders starts kscope proxy and a hop for a broker.
func startForwarders(ctx context.Context, binary, broker string) (ours, plain *server, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	if plain, err = startServer(exec.CommandContext(ctx, self, hopArgument, broker)); err != nil {
		return nil, nil, err
	}
	if ours, err = startServer(exec.CommandContext(ctx, binary, "proxy", broker, "--listen", "127.0.0.1:0")); err != nil {
		plain.stop()
		return nil, nil, err
	}
	return ours, plain, nil
}

// proxyTask is a request that the fake broker always responds to in the same way.
type proxyTask struct {
	name              string
	request, response []byte
	most              float64 // times the time of the hop
}

func proxyTasks(c *message.Codec) ([]*proxyTask, error) {
	all := []*proxyTask{{name: "Produce, 200 B", most: maxHop}, {name: "Fetch, 1 MiB", most: maxBulk}}
	value := strings.Repeat("YWJj", 1<<20/3) // "abc" in base64
	for i, m := range []captured{
		{"Produce", 12, `{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"index":0,"records":[{"records":[{"value":"` + value[:160] + `"}]}]}]}]}`,
			`{"responses":[{"name":"orders","partitionResponses":[{"index":0}]}]}`},
		{"Fetch", 12, `{"topics":[{"topic":"orders","partitions":[{"partition":0}]}]}`,
			`{"responses":[{"topic":"orders","partitions":[{"partitionIndex":0,"records":[{"records":[{"value":"` + value + `"}]}]}]}]}`},
	} {
		frames, err := m.frames(c)
		if err != nil {
			return nil, err
		}
		all[i].request, all[i].response = frames[0], frames[1]
	}
	return all, nil
}

// respond is a broker that knows only the tasks.
func respond(l net.Listener, tasks []*proxyTask) {
	for {
		c, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer c.Close()
			in := frame.NewReader(c, message.MaxFrame)
			for {
				b, err := in.Next()
				if err != nil {
					return
				}
				for _, t := range tasks {
					if b[5] == t.request[5] { // the API key
						c.Write(t.response)
					}
				}
			}
		}()
	}
}

// server is a process that accepts connections.
type server struct {
	name string
	cmd  *exec.Cmd
	addr string
}

// startServer starts a process and finds its address in the first line with one.
func startServer(cmd *exec.Cmd) (*server, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer w.Close()
	cmd.Stderr = w
	if cmd.Args[1] != "proxy" { // whose output lists the exchanges
		cmd.Stdout = w
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	in := bufio.NewReader(r)
	f := &server{cmd: cmd}
	line, err := in.ReadString('\n')
	if err != nil {
		f.stop()
		return nil, fmt.Errorf("%s: %w", cmd, err)
	}
	go io.Copy(io.Discard, in)
	f.addr, _, _ = strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "note: "), " ")
	return f, nil
}

func (f *server) stop() {
	_ = f.cmd.Process.Kill()
	_ = f.cmd.Wait()
}

// call returns a task that sends a request and reads the response.
func (t *proxyTask) call(addr string) (work, func() error, error) {
	c, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, nil, err
	}
	buffer := make([]byte, len(t.response))
	return func() error {
		if _, err := c.Write(t.request); err != nil {
			return err
		}
		_, err := io.ReadFull(c, buffer)
		return err
	}, c.Close, nil
}

// forwardInTurns lets two forwarders take turns with a task. It returns the medians of their times and of their ratios.
func (m *meter) forwardInTurns(t *proxyTask, ours, other *server) (us, them, ratio float64, err error) {
	works := make([]work, 2)
	for i, addr := range []string{ours.addr, other.addr} {
		w, closeConn, err := t.call(addr)
		if err != nil {
			return 0, 0, 0, err
		}
		defer closeConn()
		works[i] = w
	}
	return inTurns(3*m.rounds, m.middle, works[0], works[1])
}

// forward prints the times of two forwarders. The target is their ratio.
func (m *meter) forward(out io.Writer, t *proxyTask, ours, other *server, target float64) error {
	us, them, ratio, err := m.forwardInTurns(t, ours, other)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "%s through %s: %s, through %s: %s, ratio %.2f, <= %.2f  %s\n",
		t.name, ours.name, nanos(us), other.name, nanos(them), ratio, target, reached(ratio <= target))
	return err
}

// middle returns the median time of a task in one turn.
func (m *meter) middle(w work) (float64, error) {
	var all []float64
	for begin := time.Now(); time.Since(begin) < m.slice; {
		at := time.Now()
		if err := w(); err != nil {
			return 0, err
		}
		all = append(all, float64(time.Since(at).Nanoseconds()))
	}
	return median(all), nil
}

// idle measures the memory of the proxy for connections that have been used and wait.
func idle(out io.Writer, f *server, t *proxyTask) error {
	before, err := memory(f.cmd.Process.Pid)
	if err != nil {
		return err
	}
	for range idleSample {
		call, closeConn, err := t.call(f.addr)
		if err != nil {
			return err
		}
		defer closeConn()
		if err := call(); err != nil {
			return err
		}
	}
	after, err := memory(f.cmd.Process.Pid)
	if err != nil {
		return err
	}
	all := before + (after-before)*idleConns/idleSample
	_, err = fmt.Fprintf(out, "kscope proxy with %d idle connections: %d MB, < %d MB  %s\n", idleConns, all>>20, maxIdle>>20, reached(all < maxIdle))
	return err
}

// memory returns the resident memory of a process in bytes.
func memory(pid int) (int, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid))
	if err != nil {
		return 0, err
	}
	var size, resident int
	if _, err := fmt.Sscan(string(text), &size, &resident); err != nil {
		return 0, err
	}
	return resident * os.Getpagesize(), nil
}
