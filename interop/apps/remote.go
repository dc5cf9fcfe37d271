package incidents_test

import (
	"context"
	_ "embed" // for the scripts
	"encoding/json"
	"errors"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/kscope/kscope/internal/node/process"
	"github.com/kscope/kscope/interop/mockclients"
	"github.com/kscope/kscope/interop/tool"
)

// settings describe a client. Zero values stand for the defaults of the library.
type settings struct {
	Addr, ID, Topic           string
	User, Password, Mechanism string
	TLS                       bool
	TimeoutMs                 int // of requests

	Group, Instance   string // a client with a group is a consumer
	Latest, Committed bool
	OtherAssignor     bool
	SessionMs, PollMs int

	Plain         bool // without idempotence
	Transaction   string
	TransactionMs int
}

type record struct {
	Key   string
	Value []byte
}

// method is something that an application does with its client.
type method string

const (
	open   method = "open"
	send   method = "send"
	begin  method = "begin"
	commit method = "commit"
	next   method = "next"   // ends the last record; the result is the offset of another one, or -1 after a while
	fail   method = "fail"   // the last record must come again
	topics method = "topics" // a consumer lists all topics
	stop   method = "close"
)

// client runs one call at a time.
type client func(ctx context.Context, m method, records []record) (int64, error)

// library returns a client that is not open yet.
type library func(settings) client

// Names of the libraries.
const (
	franzGo     = "franz-go"
	saramaGo    = "sarama"
	kafkaJS     = "kafkajs"
	kafkaPython = "kafka-python"
	aioKafka    = "aiokafka"
)

var libraryNames = []string{franzGo, saramaGo, kafkaJS, kafkaPython, aioKafka}

var (
	//go:embed client.py
	python string
	//go:embed client.js
	javaScript string
)

// startLibraries returns all libraries by their names. Their processes end with the test.
func startLibraries(t *testing.T) map[string]library {
	remote := func(cmd *exec.Cmd, err error) library {
		tool.Require(t, err)
		return startRemote(t, cmd)
	}
	node, err := mockclients.KafkaJSCommand(t.Context())
	tool.Require(t, err)
	aio := []string{"aiokafka==0.14.0", "async-timeout==5.0.1", "packaging==26.4", "typing-extensions==4.16.0"}
	return map[string]library{
		franzGo: newFranz, saramaGo: newSarama,
		kafkaJS:     startRemote(t, node(javaScript)),
		kafkaPython: remote(tool.Python(t.Context(), []string{mockclients.KafkaPython}, python, kafkaPython)),
		aioKafka:    remote(tool.Python(t.Context(), aio, python, aioKafka)),
	}
}

// call and reply are the lines of JSON to and from a script.
type (
	call struct {
		Client   int64
		Method   method
		Settings settings
		Records  []record
	}
	reply struct {
		Client, Result int64
		Error          string
	}
)

// startRemote starts a script with any number of clients.
func startRemote(t *testing.T, cmd *exec.Cmd) library {
	in, err := cmd.StdinPipe()
	tool.Require(t, err)
	out, err := cmd.StdoutPipe()
	tool.Require(t, err)
	stderr := process.NewTail(2 << 10)
	cmd.Stderr = stderr
	p, err := process.Start(cmd)
	tool.Require(t, err)
	t.Cleanup(p.Kill)
	var replies sync.Map // a channel for each client
	go func() {
		for d := json.NewDecoder(out); ; {
			var r reply
			if d.Decode(&r) != nil {
				return
			}
			to, _ := replies.Load(r.Client)
			to.(chan reply) <- r
		}
	}()
	var last atomic.Int64
	var writing sync.Mutex
	return func(s settings) client {
		id, mine := last.Add(1), make(chan reply, 16) // also for calls that were given up
		replies.Store(id, mine)
		return func(ctx context.Context, m method, records []record) (int64, error) {
			writing.Lock()
			err := json.NewEncoder(in).Encode(call{id, m, s, records})
			if writing.Unlock(); err != nil {
				return -1, err
			}
			select {
			case r := <-mine:
				if r.Error != "" {
					return -1, errors.New(r.Error)
				}
				return r.Result, nil
			case <-p.Done():
				return -1, errors.New("the script has ended: " + stderr.String())
			case <-ctx.Done():
				return -1, ctx.Err()
			}
		}
	}
}
