package program_test

import (
	"crypto/tls"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"testing"
)

// TestNoHarm starts programs that the methods of run could break. It needs no broker.
func TestNoHarm(t *testing.T) {
	w := newFolder(t)
	certificate, err := tls.LoadX509KeyPair(w.path("server.pem"), w.path("server.pem"))
	must(t, err)
	plain, secure := serve(t, nil), serve(t, &tls.Config{Certificates: []tls.Certificate{certificate}})
	t.Run("python", func(t *testing.T) { w.testPython(t, plain, secure) })
	t.Run("java", func(t *testing.T) { w.testJava(t, plain) })
	t.Run("node with permissions", func(t *testing.T) {
		flag := w.need(t, "node", "-p", `["--permission", "--experimental-permission"].find((f) => process.allowedNodeEnvironmentFlags.has(f)).toString()`)
		w.started(t, "the hook for Node is not used", "node", flag, "-p", `"started"`)
	})
	t.Run("saved environment", w.testSavedEnvironment)
	t.Run("leak sanitizer", func(t *testing.T) {
		w.need(t, "gcc", "-fsanitize=address", "leaks.c", "-o", "leaks", "-Wl,--no-as-needed", "-l:libssl.so.3")
		w.need(t, "./leaks", plain)
		w.run(t, `^note: 1 exchange`, "./leaks", plain)
	})
}

// serve returns the port of a server that responds to ApiVersions.
func serve(t *testing.T, config *tls.Config) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { l.Close() })
	if config != nil {
		l = tls.NewListener(l, config)
	}
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			if _, err := io.ReadFull(c, make([]byte, 15)); err == nil {
				io.WriteString(c, "\x00\x00\x00\x0a\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00")
			}
			c.Close()
		}
	}()
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
}

// run checks that kscope run succeeds and prints a pattern, and returns the output of the program.
func (w *world) run(t *testing.T, pattern string, args ...string) string {
	t.Helper()
	stdout, stderr := w.output(t, w.command(t, append([]string{w.kscope, "run"}, args...)...))
	expect(t, stderr, "(?m)"+pattern)
	return stdout
}

// started is like run, for a program that prints "started" and nothing else.
func (w *world) started(t *testing.T, pattern string, args ...string) {
	t.Helper()
	if got := w.run(t, pattern, args...); got != "started\n" {
		t.Errorf("%s has printed %q", args, got)
	}
}

func (w *world) testPython(t *testing.T, plain, secure string) {
	version := w.need(t, "python3", "-c", "import sys; print('%d.%d' % sys.version_info[:2])")
	w.run(t, `^note: 300 exchanges`, "--filter", "false", "python3", "harm.py", "signals", plain)
	w.run(t, `^note: 2 exchanges`, "--disable", "breakpoints", "python3", "harm.py", "daemon", secure)
	t.Run("many libraries", func(t *testing.T) {
		if runtime.GOARCH != "amd64" {
			t.Skipf("LEFT OUT: %s: breakpoints need x86-64", t.Name())
		}
		w.need(t, "python3", "harm.py", "libraries", secure) // OpenSSL can be linked statically
		w.run(t, `only 3 get a breakpoint(.*\n)+note: 1 exchange`, "python3", "-I", "harm.py", "libraries", secure)
	})
	t.Run("gevent", func(t *testing.T) {
		const gevent = "gevent==26.9.0"
		w.install(t, "python", filepath.Join("python", gevent+"+"+version), func(dir string) *exec.Cmd {
			return exec.Command("python3", "-m", "pip", "install", "--quiet", "--only-binary=:all:", "--python-version", version, "--target", dir, gevent)
		})
		w.run(t, `^note: 1 exchange`, "--disable", "breakpoints", "python3", "harm.py", "gevent", secure)
	})
}

func (w *world) testJava(t *testing.T, port string) {
	const quick = "-J-XX:TieredStopAtLevel=1"
	w.need(t, "javac", quick, "Own.java")
	w.started(t, `^note: no Kafka requests.*--disable agent`, "sh", "-c", "java -cp . Own "+port)
	t.Run("archive", func(t *testing.T) {
		w.need(t, "jar", quick, "cf", "own.jar", "Own.class")
		w.need(t, "java", "-XX:ArchiveClassesAtExit=own.jsa", "-cp", "own.jar", "Own")
		w.started(t, `agent is not used.*SharedArchiveFile(.*\n)+note: 1 exchange`, "java", "-Xshare:on", "-XX:SharedArchiveFile=own.jsa", "-cp", "own.jar", "Own", port)
	})
	t.Run("reduced runtime", func(t *testing.T) {
		w.need(t, "jlink", quick, "--add-modules", "java.base", "--output", "app/runtime")
		must(t, os.WriteFile(w.path("app/start"), []byte("#!/bin/sh\nexec \"$(dirname \"$0\")\"/runtime/bin/java -cp . Own\n"), 0o755))
		w.started(t, `agent is not used.*lacks the module java.instrument`, "app/start")
		expect(t, w.failure(t, "sh", "-c", `set -- ap?/run*/bin/java; $1 -cp . Own`), "if a JVM did not start, use --disable agent")
	})
}

// testSavedEnvironment starts programs with the environment of a run that has ended, as process managers do.
func (w *world) testSavedEnvironment(t *testing.T) {
	env := strings.Split(strings.TrimSuffix(w.run(t, "no Kafka requests", "env", "-0"), "\x00"), "\x00")
	for _, args := range [][]string{{"node", "-e", "0"}, {"java", "-version"}, {"python3", "-c", "import ssl"}} {
		w.need(t, args...)
		cmd := w.command(t, args...)
		cmd.Env = env
		w.output(t, cmd)
	}
}
