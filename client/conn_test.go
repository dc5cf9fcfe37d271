package client_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/exchange"
)

func dial(t testing.TB, addr string, cfg client.Config) *client.Conn {
	t.Helper()
	conn, err := client.Dial(t.Context(), codec(), addr, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

func TestExchange(t *testing.T) {
	for name, test := range map[string]struct {
		response  string
		frame     string
		err, hint string
	}{
		"whole":           {"\x00\x00\x00\x02ab", "\x00\x00\x00\x02ab", "", ""},
		"empty":           {"\x00\x00\x00\x00", "\x00\x00\x00\x00", "", ""},
		"more data":       {"\x00\x00\x00\x01abc", "\x00\x00\x00\x01a", "", ""},
		"nothing":         {"", "", "the broker closed the connection without a response", "SASL"},
		"cut in the size": {"\x00\x00", "\x00\x00", "offset 0x0002: expected a frame of 4 bytes, found the end", ""},
		"cut":             {"\x00\x00\x00\x09abc", "\x00\x00\x00\x09abc", "offset 0x0007: expected a frame of 13 bytes", ""},
		"negative":        {"\xff\xff\xff\xff", "\xff\xff\xff\xff", "found the size -1 (0xffffffff)", ""},
		"too large":       {"\x00\x01\x00\x01", "\x00\x01\x00\x01", "expected a frame of 0 to 65536 bytes, found the size 65537 (0x00010001)", ""},
		"TLS":             {"\x15\x03\x03\x00\x02\x02\x50", "\x15\x03\x03\x00\x02\x02\x50", "found a TLS alert (0x15030300)", "the port uses TLS: set security.protocol to SSL or SASL_SSL"},
		"HTTP":            {"HTTP/1.1 400 Bad Request\r\n", "HTTP/1.1 400 Bad Request\r\n", "(0x48545450)", "an HTTP "},
		"SSH":             {"SSH-2.0-OpenSSH_9\r\n", "SSH-2.0-OpenSSH_9\r\n", "(0x5353482d)", "SSH"},
	} {
		t.Run(name, func(t *testing.T) {
			conn := dial(t, responds(t, test.response), client.Config{MaxResponse: 1 << 16})
			before := time.Now()
			x, err := conn.Exchange(t.Context(), []byte{0, 0, 0, 0})
			expect(t, err, test.err, test.hint)
			if string(x.Response.Frame) != test.frame {
				t.Errorf("got %q", x.Response.Frame)
			}
			q, r := x.Request, x.Response
			if q.First.Before(before) || q.Last.Before(q.First) || test.response != "" && r.First.Before(q.Last) || r.Last.Before(r.First) {
				t.Errorf("request %v to %v, response %v to %v", q.First, q.Last, r.First, r.Last)
			}
			if (x.Outcome == exchange.Answered) != (test.err == "") {
				t.Errorf("outcome %q", x.Outcome)
			}
			if _, again := conn.Exchange(t.Context(), []byte{0, 0, 0, 0}); test.err != "" && !errors.Is(again, client.ErrBroken) {
				t.Errorf("afterwards: %v", again)
			}
		})
	}
}

// TestTimeoutInFrame checks that the error contains the number of bytes received.
func TestTimeoutInFrame(t *testing.T) {
	for sent, want := range map[string]string{"": "timed out after 50ms", "\x00": "timed out after 50ms with 1 of 4 bytes received", "\x00\x00\x00\x09abc": "timed out after 50ms with 7 of 13 bytes received"} {
		wrote := make(chan struct{})
		addr := listen(t, func(conn net.Conn) {
			io.WriteString(conn, sent)
			close(wrote)
			<-t.Context().Done()
		})
		conn := dial(t, addr, client.Config{Timeout: 50 * time.Millisecond, ConnectTimeout: time.Minute})
		<-wrote // so that the timeout starts after these bytes
		_, err := conn.Exchange(t.Context(), []byte{0})
		expect(t, err, "receive from "+addr+": "+want, "")
		if !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%q: %v", sent, err)
		}
	}
}

// TestLargeFrame reads a frame that is larger than the initial buffer.
func TestLargeFrame(t *testing.T) {
	frame := append([]byte{0, 0x30, 0, 0}, bytes.Repeat([]byte("kafka!!!"), 0x300000/8)...)
	x, err := dial(t, responds(t, string(frame)), client.Config{}).Exchange(t.Context(), []byte{0})
	if err != nil || !bytes.Equal(x.Response.Frame, frame) {
		t.Errorf("got %d bytes of %d: %v", len(x.Response.Frame), len(frame), err)
	}
}

func TestPipelining(t *testing.T) {
	n := &fakeNode{}
	conn := dial(t, n.start(t), client.Config{})
	spec, err := codec().Spec("MetadataRequest", 0)
	if err != nil {
		t.Fatal(err)
	}
	var frame []byte
	for i := range 3 {
		frame, err = spec.Encode(nil, []byte(`{}`), "frame", header(i))
		if err != nil {
			t.Fatal(err)
		}
		if err := conn.Send(t.Context(), frame); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 3 {
		a, err := conn.Receive(t.Context(), frame)
		if err != nil || a.Frame[7] != byte(i) {
			t.Fatalf("response %d: %x %v", i, a.Frame, err)
		}
	}
}

// silent returns the address of a server that accepts connections and sends nothing.
func silent(t testing.TB) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	return l.Addr().String()
}

// blocked returns calls that wait for a silent server, by the step that blocks.
func blocked(t *testing.T) map[client.Step]func(ctx context.Context, timeout time.Duration) error {
	dialOnly := func(cfg client.Config) func(context.Context, time.Duration) error {
		return func(ctx context.Context, timeout time.Duration) error {
			cfg.Timeout = timeout
			conn, err := client.Dial(ctx, codec(), silent(t), cfg)
			if err == nil {
				conn.Close()
			}
			return err
		}
	}
	return map[client.Step]func(context.Context, time.Duration) error{
		client.Encrypt: dialOnly(client.Config{TLS: &tls.Config{}}),
		client.Receive: dialOnly(client.Config{SASL: sasl.Plain(user, password)}),
		client.Send: func(ctx context.Context, timeout time.Duration) error {
			conn := dial(t, silent(t), client.Config{Timeout: timeout})
			return conn.Send(ctx, make([]byte, 64<<20)) // more than the buffers of the kernel
		},
	}
}

func TestTimeoutsOfSteps(t *testing.T) {
	for step, do := range blocked(t) {
		err := do(t.Context(), 200*time.Millisecond)
		e := (*client.Error)(nil)
		if !errors.As(err, &e) || e.Step != step || !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "timed out after 200ms") {
			t.Errorf("%s: %v", step, err)
		}
	}
}

func TestCancelOfSteps(t *testing.T) {
	for step, do := range blocked(t) {
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(200*time.Millisecond, cancel)
		err := do(ctx, time.Minute)
		e := (*client.Error)(nil)
		if !errors.As(err, &e) || e.Step != step || !errors.Is(err, context.Canceled) {
			t.Errorf("%s: %v", step, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := client.Dial(ctx, codec(), silent(t), client.Config{}); !errors.Is(err, context.Canceled) {
		t.Errorf("connect: %v", err)
	}
	conn := dial(t, (&fakeNode{}).start(t), client.Config{})
	if _, err := conn.Exchange(ctx, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("exchange: %v", err)
	}
	if err := metadata(t.Context(), conn); err != nil {
		t.Errorf("a call with a cancelled context broke the connection: %v", err)
	}
}

// lateTimer is a context that is done some time after its deadline, as on a busy machine.
type lateTimer struct {
	context.Context
	deadline time.Time
}

func (c lateTimer) Deadline() (time.Time, bool) { return c.deadline, true }

func TestEarlierDeadlineOfContextIsTheCause(t *testing.T) {
	conn := dial(t, silent(t), client.Config{Timeout: 20 * time.Millisecond, ConnectTimeout: time.Minute})
	cause := errors.New("the limit of the caller")
	late, cancel := context.WithTimeoutCause(t.Context(), 100*time.Millisecond, cause)
	defer cancel()
	ctx := lateTimer{late, time.Now()}
	if _, err := conn.Exchange(ctx, []byte{0}); !errors.Is(err, cause) || ctx.Err() == nil {
		t.Errorf("got %v, and the context has %v", err, ctx.Err())
	}
}

func TestUnreachableAddresses(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
	_, err = client.Dial(t.Context(), codec(), l.Addr().String(), client.Config{})
	expect(t, err, "connect to "+l.Addr().String()+": connection refused", "nothing listens on this port")
	_, err = client.Dial(t.Context(), codec(), "no-such-host.invalid:9092", client.Config{})
	expect(t, err, "resolve no-such-host.invalid:9092: ", "check the host name")
	_, err = client.Dial(t.Context(), codec(), "localhost", client.Config{})
	expect(t, err, `address "localhost": expected host:port`, "")
}

// TestSmallResponses checks that a broker cannot send large responses before
// authentication.
func TestSmallResponses(t *testing.T) {
	large := "\x00\x20\x00\x00" + strings.Repeat("\x00", 2<<20)
	for _, name := range []string{"ApiVersionsRequest", "SaslHandshakeRequest", "SaslAuthenticateRequest"} {
		spec, err := codec().Spec(name, 0)
		if err != nil {
			t.Fatal(err)
		}
		_, err = dial(t, responds(t, large), client.Config{}).Call(t.Context(), spec, "")
		expect(t, err, "expected a frame of 0 to 1048576 bytes, found the size 2097152", "")
	}
	_, err := dial(t, responds(t, large), client.Config{}).Versions(t.Context())
	expect(t, err, "expected a frame of 0 to 1048576 bytes", "")
}
