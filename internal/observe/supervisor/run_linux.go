package supervisor

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// Available reports whether this system has a supervisor, and so a relay.
const Available = true

// Run runs a program and sends it signals. Receive reads the events of the supervisor up to uplink.Done,
// and returns the payload of that.
func Run(p *Plan, signals <-chan os.Signal, receive func(io.Reader) []byte) (exit Exit, err error) {
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return exit, os.NewSyscallError("socketpair", err)
	}
	conn := os.NewFile(uintptr(pair[0]), "supervisor")
	defer conn.Close()
	// ExtraFiles would replace descriptors that the program is to inherit.
	cmd := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"kscope", Command, strconv.Itoa(pair[1])}, Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr}
	if _, err = unix.FcntlInt(uintptr(pair[1]), unix.F_SETFD, 0); err == nil {
		err = cmd.Start()
	}
	if unix.Close(pair[1]); err != nil {
		return exit, fmt.Errorf("start the supervisor: %w", err)
	}
	go cmd.Wait()
	// Unlike JSON, gob keeps arguments that are not UTF-8.
	if err := gob.NewEncoder(conn).Encode(p); err != nil {
		return exit, fmt.Errorf("start the supervisor: %w", err)
	}
	ended := make(chan []byte)
	go func() { ended <- receive(conn) }()
	for {
		select {
		case s := <-signals:
			_, _ = conn.Write([]byte{byte(s.(syscall.Signal))}) // receive reports the end of the supervisor
		case result := <-ended:
			if gob.NewDecoder(bytes.NewReader(result)).Decode(&exit) != nil {
				return exit, errors.New("the supervisor of the program has ended unexpectedly")
			}
			return exit, nil
		}
	}
}
