package rules

import (
	"cmp"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/finding"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/message"
)

// Report collects findings. It is a traffic.Sink, and safe for concurrent use.
type Report struct {
	// Window is how long a finding stays after its last evidence; 0 is for ever.
	Window time.Duration

	mu      sync.Mutex
	codec   *message.Codec
	release catalog.Release
	running []running
	clients memory[[2]string, string] // descriptions, by client id and host
}

// running is a rule with what it has seen.
type running struct {
	rule
	report *Report
	tally  *tally
	watch  watcher
}

// watcher are the functions of a rule. Each may be nil.
type watcher struct {
	exchange func(*event)
	refused  func(client, server netip.AddrPort)
	ended    func(*capture.Conn)
}

// event is an exchange as rules see it.
type event struct {
	*traffic.Event
	exchange *capture.Exchange
	parts    []row.Part // of Produce and Fetch
	client   string     // describes the client
}

// New returns an empty Report. Clients are compared with a release of Kafka.
func New(c *message.Codec, release catalog.Release) *Report {
	r := &Report{codec: c, release: release, clients: memory[[2]string, string]{}}
	for _, rule := range rules {
		t := &tally{}
		r.running = append(r.running, running{rule, r, t, rule.start(r, t)})
	}
	return r
}

// Needs implements traffic.Sink.
func (r *Report) Needs() traffic.Need { return traffic.Bodies }

// Close implements traffic.Sink.
func (r *Report) Close(*traffic.Summary) error { return nil }

// Add implements traffic.Sink.
func (r *Report) Add(line *traffic.Event) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := &event{Event: line, exchange: cmp.Or(line.Exchange, &capture.Exchange{Conn: &capture.Conn{}}), client: r.client(&line.Row)}
	if line.API == "Produce" || line.API == "Fetch" {
		e.parts = line.AllParts()
	}
	for _, rule := range r.running {
		if rule.watch.exchange != nil {
			rule.watch.exchange(e)
		}
	}
	return nil
}

// client describes the client of an exchange. Not all connections of a client contain its
// software.
func (r *Report) client(line *row.Row) string {
	key := [2]string{line.Client, line.Host}
	if line.Client == line.ClientAddr {
		key[0] = ""
	}
	text, ok := r.clients[key]
	if !ok {
		text = "client " + key[0]
		if key[0] == "" {
			text = "a client without an id"
		}
		if line.Software != "" {
			text += " (" + line.Software + ")"
		}
		text += " at " + line.Host
		r.clients.set(key, text)
	}
	return text
}

// Refused adds an attempt to open a connection that failed. See capture.Assembler.
func (r *Report) Refused(a capture.Attempt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rule := range r.running {
		if rule.watch.refused != nil {
			rule.watch.refused(a.Client, a.Server)
		}
	}
}

// Ended adds a connection that has ended, also one without exchanges. See
// capture.Assembler.
func (r *Report) Ended(c *capture.Conn) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rule := range r.running {
		if rule.watch.ended != nil {
			rule.watch.ended(c)
		}
	}
}

// Findings returns the findings, the most severe ones first. Those of the same rule follow
// each other.
func (r *Report) Findings() []finding.Finding {
	r.mu.Lock()
	defer r.mu.Unlock()
	var all []finding.Finding
	for _, rule := range r.running {
		for _, a := range rule.tally.order {
			if c := rule.tally.cases[a]; rule.applies(c, rule.tally.seen(a)) {
				all = append(all, finding.Finding{
					Rule: rule.name, Severity: rule.severity, Text: rule.fill(rule.text, a, c), Remedy: rule.fill(rule.remedy, a, c),
					First: c.first, Last: c.last, Count: int64(c.hits), Exchanges: append([]int{}, c.numbers...),
				})
			}
		}
	}
	order := map[string]int{}
	for i, rule := range r.running {
		order[rule.name] = i
	}
	slices.SortStableFunc(all, func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(b.Severity, a.Severity), cmp.Compare(order[a.Rule], order[b.Rule]), cmp.Compare(b.Count, a.Count))
	})
	return all
}
