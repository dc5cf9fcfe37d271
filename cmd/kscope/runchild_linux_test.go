package main

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

// apiVersions is a request in version 0 from the client "child".
const apiVersions = "\x00\x00\x00\x0f\x00\x12\x00\x00\x00\x00\x00\x01\x00\x05child"

// TestRunChild is the program that the tests of kscope run start. It prints a line for each
// line of its input, which has a verb and an argument.
func TestRunChild(t *testing.T) {
	if os.Getenv("KSCOPE_TEST_CHILD") == "" {
		t.Skip("another test runs it")
	}
	c := &child{signals: make(chan os.Signal, 10)}
	signal.Notify(c.signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGUSR1)
	verbs := map[string]func(string) any{"dial": c.dial, "tls": c.dialTLS, "blocking": c.blocking, "begin": c.begin, "result": c.result,
		"call": c.call, "send": c.send, "read": c.read, "get": c.get, "redial": c.redial, "relayed": c.relayed,
		"parent": func(string) any { return os.Getppid() },
		"signal": func(string) any { return <-c.signals },
		"pid":    func(string) any { return os.Getpid() },
	}
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		verb, argument, _ := strings.Cut(in.Text(), " ")
		result := verbs[verb](argument)
		if err, ok := result.(error); ok {
			if errno, ok := errors.AsType[syscall.Errno](err); ok {
				result = errno
			}
		}
		fmt.Println(result)
	}
}

type child struct {
	signals chan os.Signal
	conn    net.Conn
	pending int
}

func (c *child) dial(addr string) any {
	conn, err := net.Dial("tcp", addr)
	c.conn = conn
	if err != nil {
		return err
	}
	return fmt.Sprint(conn.LocalAddr(), " ", conn.RemoteAddr())
}

func (c *child) redial(addr string) any {
	c.conn.Close()
	return c.dial(addr)
}

// relayed reports whether the system knows another port of the server than the relay reports.
func (c *child) relayed(string) any {
	raw, err := c.conn.(*net.TCPConn).SyscallConn()
	if err != nil {
		return err
	}
	var peer [4]byte // the beginning of struct sockaddr_in
	raw.Control(func(fd uintptr) { peer, err = unix.GetsockoptInet4Addr(int(fd), unix.SOL_SOCKET, unix.SO_PEERNAME) })
	if err != nil {
		return err
	}
	return int(peer[2])<<8|int(peer[3]) != c.conn.RemoteAddr().(*net.TCPAddr).Port
}

// get sends a request of HTTP, and waits for the response.
func (c *child) get(string) any {
	io.WriteString(c.conn, "GET / HTTP/1.1\r\nHost: web.example\r\n\r\n")
	_, err := c.conn.Read(make([]byte, 100))
	return err
}

func (c *child) dialTLS(version string) any {
	n, _ := strconv.Atoi(version)
	config := &tls.Config{InsecureSkipVerify: true, MaxVersion: uint16(n)}
	if file, err := os.OpenFile(filepath.Join(os.TempDir(), "..", "keys"), os.O_WRONLY|os.O_APPEND, 0); err == nil { // see TestRunKeyLog
		defer file.Close()
		config.KeyLogWriter = file
	}
	conn := tls.Client(c.conn, config)
	c.conn = conn
	return conn.Handshake()
}

func (c *child) connect(addr string, flags int) (err error) {
	a := netip.MustParseAddrPort(addr)
	c.pending, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM|flags, 0)
	if err != nil {
		return err
	}
	return unix.Connect(c.pending, &unix.SockaddrInet4{Addr: a.Addr().As4(), Port: int(a.Port())})
}

func (c *child) blocking(addr string) any { return c.connect(addr, 0) }

// begin begins to connect, and reports whether the connection is still pending.
func (c *child) begin(addr string) any {
	if err := c.connect(addr, unix.SOCK_NONBLOCK); err != unix.EINPROGRESS {
		return err
	}
	n, _ := unix.Poll([]unix.PollFd{{Fd: int32(c.pending), Events: unix.POLLOUT}}, 0)
	return n <= 0
}

// result waits for the connection of begin.
func (c *child) result(string) any {
	for n := 0; n <= 0; {
		n, _ = unix.Poll([]unix.PollFd{{Fd: int32(c.pending), Events: unix.POLLOUT}}, -1)
	}
	if errno, _ := unix.GetsockoptInt(c.pending, unix.SOL_SOCKET, unix.SO_ERROR); errno != 0 {
		return syscall.Errno(errno)
	}
	return nil
}

// call sends a number of requests, and reads their responses.
func (c *child) call(count string) any {
	n, _ := strconv.Atoi(count)
	go c.conn.Write(bytes.Repeat([]byte(apiVersions), n))
	_, err := io.CopyN(io.Discard, c.conn, int64(n*len(noVersions)))
	return err
}

// send sends a number of megabytes, and closes that direction.
func (c *child) send(count string) any {
	n, _ := strconv.Atoi(count)
	for b := bytes.Repeat([]byte("x"), 1<<20); n > 0; n-- {
		if _, err := c.conn.Write(b); err != nil {
			return err
		}
	}
	return c.conn.(*net.TCPConn).CloseWrite()
}

func (c *child) read(string) any {
	b, err := io.ReadAll(c.conn)
	if err != nil {
		return err
	}
	return string(b)
}
