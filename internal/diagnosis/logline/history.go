package logline

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/cause"
)

// history has the events of a file that change the meaning of later lines.
type history struct {
	working       map[peer]event    // the first sign of a working connection
	bootstrapped  map[string]moment // the first metadata of a client
	started       map[peer]event    // the last start of a producer
	stop          moment            // of the last orderly stop
	authenticated bool

	dumped, timeout time.Duration // transaction.timeout.ms of the last producer, and of the last transactional one
}

// peer is a client and a broker, as far as a line names them.
type peer struct{ client, node string }

type event struct {
	moment
	line int
}

// maxPeers bounds the memory of a history.
const maxPeers = 10000

func newHistory() *history {
	return &history{working: map[peer]event{}, bootstrapped: map[string]moment{}, started: map[peer]event{}}
}

// clientOf returns the name of the client in a line of Java or librdkafka, or nil.
func clientOf(line []byte) []byte {
	_, name, _ := bytes.Cut(line, []byte("clientId="))
	if parts := bytes.SplitN(line, []byte("|"), 5); len(parts) == 5 && fits(line, "%0|") {
		return parts[3]
	}
	return name[:max(0, bytes.IndexAny(name, ",] "))]
}

// peerOf returns the client and the broker of a line. Bootstrap servers have no id, and work at other
// addresses than the brokers in the metadata.
func peerOf(line []byte) peer {
	p := peer{client: string(clientOf(line))}
	for _, label := range [...]string{"node ", "Node ", "node_id=", "with id ", "broker/", "broker: "} {
		if _, rest, _ := bytes.Cut(line, []byte(label)); digits(rest) > 0 {
			return peer{p.client, string(rest[:digits(rest)])}
		}
	}
	_, thread, _ := bytes.Cut(line, []byte("[thrd:"))
	thread, _, _ = bytes.Cut(thread, []byte("]: "))
	if id := thread[bytes.LastIndexByte(thread, '/')+1:]; digits(id) > 0 {
		p.node = string(id)
	} else if containsAny(line, "bootstrap", "Bootstrap", "node -", "Node -") {
		p.node = "bootstrap"
	}
	return p
}

// note adds the events that the marks of an entry show.
func (h *history) note(e *entry, now moment) {
	here := event{now, e.at.Line}
	if e.shows&isWorking != 0 && len(h.working) < maxPeers {
		if p := peerOf(e.first); h.working[p].line == 0 {
			h.working[p] = here
		}
	}
	if e.shows&isBootstrapped != 0 && len(h.bootstrapped) < maxPeers {
		if client := string(clientOf(e.first)); h.bootstrapped[client].order == 0 {
			h.bootstrapped[client] = now
		}
	}
	if e.shows&isProducerStart != 0 && len(h.started) < maxPeers {
		h.started[peer{client: string(clientOf(e.first))}] = here
	}
	if e.shows&isStop != 0 {
		h.stop = now
	}
	h.authenticated = h.authenticated || e.shows&isAuthenticated != 0
}

// noteSetting reads a line of a dump of settings, which is in alphabetical order.
func (h *history) noteSetting(text []byte) {
	const longest = 9 // digits
	if value, ok := bytes.CutPrefix(text, []byte("transaction.timeout.ms = ")); ok && digits(value) <= longest {
		h.dumped = time.Duration(valueOf(value[:digits(value)])) * time.Millisecond
	} else if id, ok := bytes.CutPrefix(text, []byte("transactional.id = ")); ok && string(id) != "null" {
		h.timeout = h.dumped
	}
}

// isStopping reports whether a process began an orderly stop shortly before a moment.
func (h *history) isStopping(now moment) bool {
	const long, manyEntries = 35 * time.Second, 200 // clients wait 30 s when they close
	return h.stop.order > 0 && now.isWithin(h.stop, long, manyEntries)
}

// revise replaces the cause of a clue if the earlier lines show another one.
func (l *Log) revise(c *clue, now moment) {
	known, _ := l.causes.ByID(l.causeOf(c.symptom))
	if len(known.Instead) == 0 || l.entry.about != nil && !l.entry.broker {
		return
	}
	h, p := l.history, peerOf(l.entry.first)
	replace := func(when cause.Condition, doubt, format string, args ...any) {
		if id := known.Instead[when]; id != "" {
			c.symptom, c.before = &cause.Symptom{Cause: id, Rank: cause.Exact, Doubt: doubt}, fmt.Sprintf(format, args...)
		}
	}
	// A wrong address fails as soon as it is used, which is directly after the start.
	const settled = 10 * time.Second
	isOpen := c.symptom.Doubt != "" || c.symptom.Rank < cause.Code
	if same := h.working[p]; isOpen && same.line > 0 && p.node != "" {
		replace(cause.Worked, "", "the connection to this broker worked in line %d", same.line)
	} else if group := h.working[peer{client: p.client}]; isOpen && group.line > 0 && !now.isWithin(group.moment, settled, maxExcerpt) {
		replace(cause.Worked, otherBroker, "the client worked in line %d", group.line)
	}
	start := h.started[peer{client: p.client}]
	age, ok := now.since(start.moment)
	const started = "the producer started %v earlier, in line %d, and the timeout of its transactions is %v"
	switch age = age.Round(time.Second); {
	case !ok || h.timeout == 0:
	case age < h.timeout:
		replace(cause.BeforeTimeout, "", started, age, start.line, h.timeout)
	case slices.Contains(l.platforms, "flink"), slices.Contains(l.platforms, "streams"):
		// Flink starts a producer for each transaction, and the ids of Streams are unique.
		replace(cause.AfterTimeout, "", started, age, start.line, h.timeout)
	}
}

// withRhythm returns a problem with the cause that a fixed interval suggests.
func (l *Log) withRhythm(t *tally) *tally {
	const shortest = 5 * time.Second // retries are quicker
	known, _ := l.causes.ByID(t.cause)
	id := known.Instead[cause.SessionsEnd]
	if id == "" || t.interval() < shortest || !t.history.authenticated {
		return t
	}
	other := *t
	other.cause, other.doubt, other.clue.symptom = id, otherTimer, &cause.Symptom{Cause: id, Rank: cause.Exact}
	return &other
}

// The doubts that follow from the history of a log.
const (
	otherBroker = "The log does not show that this broker has ever worked. If it has not, its address in advertised.listeners is wrong."
	otherTimer  = "A limit for idle or old connections, in the broker or a load balancer, also closes them at a fixed interval."
	onlyBriefly = "This occurred only briefly and the program went on, as it does while it starts or while a topic or group is created."
	onlyDetails = "Only lines at the levels INFO and below show this, and healthy programs print such lines too."
	onlyAtStart = "This occurred only at the start, and the client was connected afterwards."
	onlyAtStop  = "This occurred only while the program was being stopped."
	onlyRarely  = "This occurred only a few times, and healthy programs print such lines too."
)

// The limits of a problem that passes by itself.
const few, brief = 8, 8 * time.Second

func (t *tally) isRare() bool { return t.count <= few || t.began.clock != noClock && t.busy <= brief }

// isConnectedLater reports whether the client of a problem first worked after its last entry.
// Metadata only shows that for bootstrap servers, because it can have wrong addresses.
func (t *tally) isConnectedLater() bool {
	h := t.history
	switch {
	case h.working[peer{client: t.client}].order > t.ended.order:
		return true
	case t.isPastBootstrap || t.client == "":
		return false
	case h.bootstrapped[t.client].order > t.ended.order:
		return true
	}
	// Connect begins by asking for the id of the cluster, and logs it without the name of that admin client.
	lookup := h.bootstrapped[""]
	return strings.HasPrefix(t.client, "adminclient-") && lookup.order > t.ended.order && lookup.isWithin(t.ended, brief, fewEntries)
}

// isStartWarning reports whether a problem has only a few warnings, which name no client and precede all work.
func (t *tally) isStartWarning() bool {
	if t.level != warning || t.count > few || t.client != "" {
		return false
	}
	first := math.MaxInt
	for _, e := range t.history.working {
		first = min(first, e.order)
	}
	return len(t.history.working) > 0 && first > t.ended.order
}

// passing returns why a problem is probably part of normal operation, or "".
func (l *Log) passing(t *tally, all []*tally, r *Report) string {
	c, _ := l.causes.ByID(t.cause)
	isWhole := r.Entries > maxExcerpt
	isOfStop := func(o *tally) bool { return !o.isRunning && o.isRare() && !r.IsShort() && o.fitsStop() }
	hasEffect := func(o *tally) bool {
		// A client that still had the problem at a stop would have repeated it until then.
		isUnrelated := isOfStop(o) && !o.began.isWithin(t.ended, brief, maxExcerpt)
		return !o.routine && o != t && !isUnrelated && l.explains(t, o)
	}
	switch {
	case t.routine && isWhole:
		return onlyDetails
	case t.isGuess:
		return ""
	case !t.isUnusual && t.count <= few && isWhole:
		return onlyRarely
	case isOfStop(t):
		return onlyAtStop
	case t.isConnectedLater() && t.level < failure && l.leadsTo(t.cause, "no-broker") && !t.isElsewhere():
		return onlyAtStart
	case isWhole && t.isStartWarning() && !slices.ContainsFunc(all, hasEffect):
		return onlyAtStart
	case !c.Transient, t.isFinal, !t.isRare(), r.Entries-t.ended.order < fewEntries, r.Unexplained > 0, slices.ContainsFunc(all, hasEffect):
		return ""
	}
	return onlyBriefly
}

// fitsStop reports whether an orderly stop can cause the entries of a problem. A message with an exact
// cause has to be a detail, after which the remaining processes of the log stopped at once.
func (t *tally) fitsStop() bool {
	const soon = 10 * time.Second
	if t.cause == "client-closed" { // a stop closes clients that other threads still use
		return true
	}
	switch t.clue.symptom.Rank {
	case cause.Exact:
		return t.level == info && t.history.stop.order > t.ended.order && t.history.stop.isWithin(t.ended, soon, maxExcerpt)
	case cause.Code:
		return t.level < failure
	}
	return true
}

// explains reports whether one problem can be the cause of another, and occurs shortly before the
// first entry of that one.
func (l *Log) explains(a, b *tally) bool {
	// A program can report a failure before its reason, but only at the same time.
	const sameTime, adjacent = time.Second, 3
	const lasting, manyEntries = 30 * time.Minute, 1000
	if a.first.File != b.first.File {
		return l.canExplain(a, b) // their clocks can differ
	}
	// An entry that only reports a failure is the effect of a certain problem directly before it, whatever the causes are.
	lacksReason := b.clue.symptom.Rank == cause.Vague && !b.isGuess && b.exception == ""
	isCertain := a.doubt == "" && a.level == failure && !l.isMinor(a)
	isNext := a.began.order < b.began.order && b.began.isWithin(a.began, sameTime, adjacent)
	if lacksReason && isCertain && isNext {
		return true
	}
	return a.began.isWithin(b.began, sameTime, adjacent) && b.began.isWithin(a.ended, lasting, manyEntries) && l.canExplain(a, b)
}

// canExplain is like explains, but ignores the order of the entries.
func (l *Log) canExplain(a, b *tally) bool {
	// A guess must not replace a remedy, and a failure with an exception of its own has its reason there.
	if a.isGuess || b.exception != "" && b.clue.symptom.Rank == cause.Vague {
		return false
	}
	return l.follows(b.cause, a.cause, map[string]bool{})
}

// leadsTo reports whether a cause is an effect or can have it.
func (l *Log) leadsTo(id, effect string) bool {
	return id == effect || l.follows(effect, id, map[string]bool{})
}

// follows reports whether a cause can be an effect of another one, also through others.
func (l *Log) follows(effect, of string, seen map[string]bool) bool {
	if seen[effect] {
		return false
	}
	seen[effect] = true
	c, _ := l.causes.ByID(effect)
	return slices.ContainsFunc(c.Follows, func(id string) bool { return id == of || l.follows(id, of, seen) })
}
