package main

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
)

// server is a kscope mock or proxy that a script started.
type server struct {
	name string
	cmd  *exec.Cmd
	done chan error
	end  sync.Once
}

// startMock implements the script command mock.
func startMock(ts *testscript.TestScript, neg bool, args []string) {
	start(ts, "mock", neg, args, func(cmd *exec.Cmd) (io.Reader, func(line string) (string, bool)) {
		log, err := os.Create(ts.MkAbs("node.log"))
		ts.Check(err)
		cmd.Args, cmd.Stderr = append([]string{cmd.Path, "mock", "127.0.0.1:0"}, args...), log
		out, err := cmd.StdoutPipe()
		ts.Check(err)
		return out, func(line string) (string, bool) { return line, true }
	}, "NODE")
}

// startDemo implements the script command demo.
func startDemo(ts *testscript.TestScript, neg bool, args []string) {
	start(ts, "demo", neg, args, func(cmd *exec.Cmd) (io.Reader, func(line string) (string, bool)) {
		log, err := os.Create(ts.MkAbs("demo.log"))
		ts.Check(err)
		cmd.Args, cmd.Stderr = append([]string{cmd.Path, "demo"}, args...), log
		out, err := cmd.StdoutPipe()
		ts.Check(err)
		return out, func(line string) (string, bool) { return line, strings.HasPrefix(line, "http://127.0.0.1:") }
	}, "PAGE")
}

// startProxy implements the script command proxy.
func startProxy(ts *testscript.TestScript, neg bool, args []string) {
	start(ts, "proxy", neg, args, func(cmd *exec.Cmd) (io.Reader, func(line string) (string, bool)) {
		list, err := os.Create(ts.MkAbs("list.log"))
		ts.Check(err)
		cmd.Args, cmd.Stdout = append([]string{cmd.Path, "proxy", ts.Getenv("NODE"), "--listen", "127.0.0.1:0"}, args...), list
		out, err := cmd.StderrPipe()
		ts.Check(err)
		return out, func(line string) (string, bool) {
			addr, ok := strings.CutSuffix(strings.TrimPrefix(line, "note: "), " forwards to "+strings.ReplaceAll(ts.Getenv("NODE"), ",", " or "))
			return addr, ok
		}
	}, "PROXY")
}

// start starts a server that prints its address on a line of its own, and sets a variable to
// that. The function prepare returns its output, and the function that finds the address.
// The argument -stop ends the server, and -stop-failing also expects an exit code other than 0.
func start(ts *testscript.TestScript, name string, neg bool, args []string,
	prepare func(*exec.Cmd) (io.Reader, func(line string) (string, bool)), variable string) {
	if neg {
		ts.Fatalf("usage: %s [args...]", name)
	}
	all := ts.Value(serversKey{}).(*[]*server)
	if len(args) == 1 && (args[0] == "-stop" || args[0] == "-stop-failing") {
		var err error
		for _, s := range *all {
			if s.name == name {
				err = errors.Join(err, s.stop())
			}
		}
		if (err != nil) != (args[0] == "-stop-failing") {
			ts.Fatalf("%s %s: the result is %v", name, args[0], err)
		}
		return
	}
	var path string
	for _, dir := range filepath.SplitList(ts.Getenv("PATH")) {
		if file := filepath.Join(dir, "kscope"); path == "" && executable(file) {
			path = file
		}
	}
	s := &server{name: name, cmd: exec.Command(path), done: make(chan error, 1)}
	s.cmd.Dir = ts.MkAbs(".")
	out, find := prepare(s.cmd)
	ts.Check(s.cmd.Start())
	*all = append(*all, s)
	ts.Defer(func() { s.stop() })
	lines := bufio.NewScanner(out)
	addr, ok := "", false
	for !ok && lines.Scan() {
		addr, ok = find(lines.Text())
	}
	go func() { // stop waits for it, even if the server did not start
		for lines.Scan() {
		}
		s.done <- s.cmd.Wait()
	}()
	if !ok {
		ts.Fatalf("kscope %s did not start", name)
	}
	ts.Setenv(variable, addr)
}

// serversKey is the key of a script's servers.
type serversKey struct{}

func executable(file string) bool {
	info, err := os.Stat(file)
	return err == nil && info.Mode()&0o111 != 0
}

// stop interrupts a server and returns how it exits. It does nothing the second time.
func (s *server) stop() (err error) {
	s.end.Do(func() {
		s.cmd.Process.Signal(os.Interrupt)
		select {
		case err = <-s.done:
		case <-time.After(10 * time.Second):
			s.cmd.Process.Kill()
			err = <-s.done
		}
	})
	return err
}
