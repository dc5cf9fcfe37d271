package rules

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/message"
)

// Severity is the importance of a Finding.
type Severity int

// The severities.
const (
	Notice  Severity = iota // a setting that could be better
	Warning                 // it costs time, or data in some cases
	Error                   // requests fail, or will fail
)

// String returns the name of the severity.
func (s Severity) String() string { return [...]string{"notice", "warning", "error"}[s] }

// Finding is a problem in captured traffic.
type Finding struct {
	Rule      string
	Severity  Severity
	Text      string // what happened
	Remedy    string
	Count     int   // exchanges that show it, or connections if Exchanges is empty
	Exchanges []int // numbers of the first ones
}

// Evidence lists the exchanges of a finding: "exchanges 1, 5 and 7 more".
func (f *Finding) Evidence() string {
	if len(f.Exchanges) == 0 {
		return prose.Count(f.Count, "connection")
	}
	var numbers []string
	for _, n := range f.Exchanges {
		numbers = append(numbers, strconv.Itoa(n))
	}
	if more := f.Count - len(numbers); more > 0 && len(numbers) == maxNumbers {
		numbers = append(numbers, prose.Number(more)+" more")
	}
	if len(numbers) == 1 {
		return "exchange " + numbers[0]
	}
	return "exchanges " + prose.List(numbers)
}

// Report collects findings. It is not safe for concurrent use.
type Report struct {
	codec   *message.Codec
	release catalog.Release
	running []running
	clients memory[[2]string, string] // descriptions, by client id and host
	parts   []row.Part                // of the last exchange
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
	*row.Row
	exchange *capture.Exchange
	rows     *row.Reader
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

// Add adds the exchange that rows has read last, and its row.
func (r *Report) Add(rows *row.Reader, line *row.Row, x *capture.Exchange) {
	e := &event{Row: line, exchange: x, rows: rows, client: r.client(line)}
	if line.API == "Produce" || line.API == "Fetch" {
		r.parts = rows.Parts(r.parts[:0])
		e.parts = r.parts
	}
	for _, rule := range r.running {
		if rule.watch.exchange != nil {
			rule.watch.exchange(e)
		}
	}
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
func (r *Report) Refused(client, server netip.AddrPort) {
	for _, rule := range r.running {
		if rule.watch.refused != nil {
			rule.watch.refused(client, server)
		}
	}
}

// Ended adds a connection that has ended, also one without exchanges. See
// capture.Assembler.
func (r *Report) Ended(c *capture.Conn) {
	for _, rule := range r.running {
		if rule.watch.ended != nil {
			rule.watch.ended(c)
		}
	}
}

// Findings returns the findings, the most severe ones first. Those of the same rule follow
// each other.
func (r *Report) Findings() []Finding {
	var all []Finding
	for _, rule := range r.running {
		for _, a := range rule.tally.order {
			if c := rule.tally.cases[a]; rule.applies(c, rule.tally.seen(a)) {
				all = append(all, Finding{
					Rule: rule.name, Severity: rule.severity, Text: rule.fill(rule.text, a, c), Remedy: rule.fill(rule.remedy, a, c),
					Count: c.hits, Exchanges: append([]int{}, c.numbers...),
				})
			}
		}
	}
	order := map[string]int{}
	for i, rule := range r.running {
		order[rule.name] = i
	}
	slices.SortStableFunc(all, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(b.Severity, a.Severity), cmp.Compare(order[a.Rule], order[b.Rule]), cmp.Compare(b.Count, a.Count))
	})
	return all
}
