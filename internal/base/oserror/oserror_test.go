package oserror

import (
	"io"
	"net"
	"os"
	"syscall"
	"testing"
)

func TestErrorsOfThisSystem(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	addr := l.Addr().String()
	if _, err := net.Listen("tcp", addr); KindOf(err) != AddressBusy {
		t.Errorf("second listener: %v", err)
	}

	client, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	server.(*net.TCPConn).SetLinger(0)
	server.Close()
	if _, err := client.Read(make([]byte, 1)); KindOf(err) != Reset || !IsClosed(err) {
		t.Errorf("read after a reset: %v", err)
	}

	l.Close()
	if _, err := net.Dial("tcp", addr); KindOf(err) != Refused || IsClosed(err) {
		t.Errorf("closed port: %v", err)
	}

	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	r.Close()
	if _, err := w.Write([]byte{0}); KindOf(err) != BrokenPipe {
		t.Errorf("pipe without a reader: %v", err)
	}
	if KindOf(nil) != Other || KindOf(io.EOF) != Other || !IsClosed(io.EOF) {
		t.Error("nil and io.EOF have no kind, and only io.EOF is a closed connection")
	}
}

func TestNumbersOfWindows(t *testing.T) {
	for number, want := range map[syscall.Errno]Kind{10061: Refused, 10054: Reset, 232: BrokenPipe, 10048: AddressBusy, 10024: OutOfFiles, 112: DiskFull, 2: Other} {
		err := &net.OpError{Op: "dial", Err: os.NewSyscallError("connectex", number)}
		if got := kindOn("windows", err); got != want {
			t.Errorf("%d: got %v, want %v", number, got, want)
		}
	}
	const interrupted = syscall.Errno(4) // on Windows, that is too many files
	if got := kindOn("linux", interrupted); got != Other {
		t.Errorf("EINTR: got %v", got)
	}
}
