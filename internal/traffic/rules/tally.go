package rules

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/stats"
)

const (
	maxCases   = 1000
	maxNumbers = 5
)

// tally collects the evidence of a rule against each client, group or other party.
type tally struct {
	cases map[accusation]*evidence
	order []accusation
}

// accusation is a party with one of several problems of the same rule, or "" if there is
// only one.
type accusation struct{ who, problem string }

// evidence are the exchanges for an accusation.
type evidence struct {
	seen        int // exchanges of the party, also without the problem
	hits        int // exchanges that show it
	numbers     []int
	what        stats.Counts // details, such as the topics
	first, last time.Time    // of the hits
}

// clear records an exchange that does not show a problem.
func (t *tally) clear(who string) {
	if c := t.of(accusation{who, ""}); c != nil {
		c.seen++
	}
}

// hit records an exchange that shows a problem, or a connection with the number 0.
func (t *tally) hit(a accusation, what string, number int, at time.Time) {
	t.weighted(a, what, number, at, 1)
}

func (t *tally) weighted(a accusation, what string, number int, at time.Time, weight int) {
	t.clear(a.who)
	c := t.of(a)
	if c == nil {
		return
	}
	c.hits += weight
	if n := len(c.numbers); number > 0 && n < maxNumbers && (n == 0 || c.numbers[n-1] != number) {
		c.numbers = append(c.numbers, number)
	}
	if what != "" {
		c.what.Add(what, 1)
	}
	if c.first.IsZero() {
		c.first = at
	}
	c.last = at
}

// of returns the evidence for an accusation, or nil if there are too many.
func (t *tally) of(a accusation) *evidence {
	c := t.cases[a]
	if c == nil && len(t.cases) < maxCases {
		if c = (&evidence{}); t.cases == nil {
			t.cases = map[accusation]*evidence{}
		}
		t.cases[a] = c
		t.order = append(t.order, a)
	}
	return c
}

// seen returns how many exchanges the party of an accusation has.
func (t *tally) seen(a accusation) int { return t.cases[accusation{a.who, ""}].seen }

// rate returns the number of hits in a second.
func (c *evidence) rate() float64 {
	return float64(c.hits) / max(c.last.Sub(c.first).Seconds(), 1)
}

// fill replaces the placeholders in a text of a rule.
func (r *running) fill(text string, a accusation, c *evidence) string {
	var what []string
	top := c.what.Sorted()
	for i, x := range top {
		if i == 3 {
			what = append(what, fmt.Sprintf("%d more", len(top)-i))
			break
		}
		what = append(what, x.Name)
	}
	known, _ := r.report.codec.Catalog.ErrorByName(a.problem)
	text = strings.NewReplacer(
		"{who}", a.who, "{problem}", a.problem, "{meaning}", known.Meaning, "{what}", prose.List(what),
		"{n}", prose.Number(c.hits), "{all}", prose.Number(r.tally.seen(a)), "{times}", prose.Count(c.hits, "time"), "{requests}", prose.Count(c.hits, "request"),
		"{rate}", fmt.Sprintf("%.0f", c.rate()), "{release}", string(r.report.release),
	).Replace(text)
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + text[size:]
}

// memory is a map that forgets everything when it becomes large.
type memory[K comparable, V any] map[K]V

const maxMemory = 100_000

func (m memory[K, V]) set(key K, value V) {
	if len(m) >= maxMemory {
		clear(m)
	}
	m[key] = value
}
