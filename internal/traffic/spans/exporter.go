package spans

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/record"
)

const (
	maxQueue   = 4096 // spans that wait
	maxBatch   = 512  // spans in a request to the collector
	maxParents = 64   // spans of an exchange
	delay      = time.Second
	timeout    = 10 * time.Second
)

// Exporter sends spans. Add is not safe for concurrent use.
type Exporter struct {
	url     string
	walker  *record.Walker
	seen    map[parent]bool
	queue   chan span
	done    chan struct{}
	dropped atomic.Int64
	failed  atomic.Pointer[error]
}

// New returns an Exporter for a collector, such as http://localhost:4318.
func New(collector string, codecs *record.Codecs) (*Exporter, error) {
	u, err := url.Parse(collector)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("%q is not the URL of a collector, such as http://localhost:4318", collector)
	}
	e := &Exporter{
		url: u.JoinPath("v1/traces").String(), walker: record.NewWalker(codecs), seen: map[parent]bool{},
		queue: make(chan span, maxQueue), done: make(chan struct{}),
	}
	go e.run()
	return e, nil
}

// Needs is what an Exporter needs.
const Needs = traffic.Bodies | traffic.Messages | traffic.Records

// Needs implements traffic.Sink.
func (e *Exporter) Needs() traffic.Need { return Needs }

// Add sends the spans of an exchange.
func (e *Exporter) Add(x *traffic.Event) error {
	r, end := &x.Row, x.End()
	if r.Batches == 0 {
		return nil
	}
	clear(e.seen)
	for _, response := range []bool{false, true} {
		m := x.Message(response)
		for i := range m.Partitions {
			p := &m.Partitions[i]
			topic := x.TopicName(&m.Topics[p.Topic])
			e.partition(p.Records, func(c parent) {
				select {
				case e.queue <- newSpan(c, r, topic, response, end):
				default:
					e.dropped.Add(1)
				}
			})
		}
	}
	return nil
}

// partition calls add for each new context in the records of a partition. Producers write many
// records of a trace in the same batch.
func (e *Exporter) partition(records []byte, add func(parent)) {
	for {
		b, ok := record.ReadBatch(records)
		if !ok {
			return
		}
		records = records[b.Size:]
		for e.walker.Start(&b); e.walker.Next(); {
			headers := e.walker.Record.Headers
			for key, value, ok := headers.Next(); ok; key, value, ok = headers.Next() {
				if string(key) != "traceparent" {
					continue
				}
				if c, ok := parse(value); ok && !e.seen[c] && len(e.seen) < maxParents {
					e.seen[c] = true
					add(c)
				}
			}
		}
	}
}

// Dropped returns the number of spans that were discarded.
func (e *Exporter) Dropped() int64 { return e.dropped.Load() }

// Close sends the remaining spans.
func (e *Exporter) Close(*traffic.Summary) error {
	close(e.queue)
	<-e.done
	return nil
}

// Err returns the last error of the collector.
func (e *Exporter) Err() error {
	if err := e.failed.Load(); err != nil {
		return *err
	}
	return nil
}

// run sends spans in batches until Close.
func (e *Exporter) run() {
	defer close(e.done)
	client := &http.Client{Timeout: timeout}
	ticker := time.NewTicker(delay)
	defer ticker.Stop()
	var batch []span
	send := func() {
		if len(batch) == 0 {
			return
		}
		if err := e.send(client, batch); err != nil {
			e.failed.Store(&err)
			e.dropped.Add(int64(len(batch)))
		}
		batch = batch[:0]
	}
	for {
		select {
		case s, ok := <-e.queue:
			if !ok {
				send()
				return
			}
			if batch = append(batch, s); len(batch) == maxBatch {
				send()
			}
		case <-ticker.C:
			send()
		}
	}
}

func (e *Exporter) send(client *http.Client, batch []span) error {
	body, err := json.Marshal(requestOf(batch))
	if err != nil {
		return err
	}
	response, err := client.Post(e.url, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1<<10)) // only for the error
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("%s: %s: %s", e.url, response.Status, bytes.TrimSpace(text))
	}
	return nil
}
