package logline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/cause"
)

// Episode is a time in which a broker was away. Its times are numbers of lines if the log has none.
type Episode struct {
	Broker string `json:"broker"` // its id, or else its address, or ""
	From   string `json:"from"`
	Last   string `json:"last"`         // sign that it was away
	To     string `json:"to,omitempty"` // the first sign that it was back

	hasExactEnd bool
}

// String returns a sentence.
func (e Episode) String() string {
	who := "Broker " + e.Broker
	if e.Broker == "" {
		who = "A broker"
	}
	switch {
	case e.To != "" && !e.hasExactEnd:
		return fmt.Sprintf("%s was away from %s to at least %s, and back by %s.",
			who, e.From, withoutDateOf(e.From, e.Last), withoutDateOf(e.From, e.To))
	case e.To != "":
		return fmt.Sprintf("%s was away from %s to %s.", who, e.From, withoutDateOf(e.From, e.To))
	case e.Last != e.From:
		return fmt.Sprintf("%s was away from %s to at least %s.", who, e.From, withoutDateOf(e.From, e.Last))
	}
	return fmt.Sprintf("%s went away at %s.", who, e.From)
}

// withOutages returns the problems without the spells that episodes account for, and one for each kind of episode.
func (l *Log) withOutages(st *story, all []*tally) (rest []*tally) {
	outages := map[string]*tally{}
	for _, e := range st.episodes {
		o := outages[e.cause()]
		if o == nil {
			o = newOutage(e)
			outages[o.cause], rest = o, append(rest, o)
		}
		o.episodes = append(o.episodes, e)
		if e.isCertain || e.back.exists() {
			o.doubt = ""
		}
	}
	for _, t := range all {
		for _, part := range l.withoutBlame(t) {
			var own []*spell
			for _, s := range part.spells {
				if e := l.episodeFor(st, part, s); e != nil {
					outages[e.cause()].absorb(part, s)
				} else {
					own = append(own, s)
				}
			}
			if own != nil {
				rest = append(rest, part.only(own))
			}
		}
	}
	return rest
}

// newOutage returns a problem that begins with an episode, and has no entries yet.
func newOutage(e *episode) *tally {
	o := e.source.only([]*spell{e.opening}).as(e.cause(), otherBroker)
	o.spells, o.count, o.echoes, o.routine, o.intervals, o.codes = nil, 0, 0, false, 0, nil
	switch {
	case e.proof == e.from:
	case e.proof == e.opening.reached():
		o.clue.before = fmt.Sprintf("the connection to this broker worked in line %d", e.proof.line)
	case e.proof == e.opening.history.active[e.opening.writer].first:
		o.clue.before = fmt.Sprintf("the client was running in line %d", e.proof.line)
	case e.opening.isNode:
		o.clue.before = fmt.Sprintf("the node worked in line %d", e.proof.line)
	default:
		o.clue.before = fmt.Sprintf("the client worked in line %d", e.proof.line)
	}
	return o
}

// absorb adds a spell of another problem to an outage.
func (t *tally) absorb(of *tally, s *spell) {
	t.spells, t.count, t.level = append(t.spells, s), t.count+s.count+s.dropped, max(t.level, s.level)
	t.echoes += s.echoes
	if s.history == t.history && s.ended.order > t.ended.order {
		t.ended = s.ended.moment
	}
	if found := withoutLengths(of.clue.found); !of.routine && found != t.clue.found && !slices.Contains(t.also, found) {
		t.also = append(t.also, found)
	}
}

// withoutBlame divides a problem into the spells that can be due to a setting, and those after a success with it.
func (l *Log) withoutBlame(t *tally) (parts []*tally) {
	c, _ := l.causes.ByID(t.cause)
	id := c.Instead[cause.Worked]
	if id == "" || id == brokerDown { // that is a matter of episodes
		return []*tally{t}
	}
	var blamed, cleared []*spell
	var first event
	for _, s := range t.spells {
		proof := s.reached()
		if !s.hasID() || s.isBrief() { // otherwise one broker can differ from the others
			proof = cmp.Or(proof, s.proofs[works])
		}
		if s.node == bootstrap {
			proof = cmp.Or(proof, s.proofs[responds])
		}
		// A node also reports the mistakes of clients, for which its own success means nothing.
		isMild := s.isOpen || s.isBrief() && s.level < failure
		if proof.exists() && !s.isNode && isMild {
			cleared, first = append(cleared, s), cmp.Or(first, proof)
		} else {
			blamed = append(blamed, s)
		}
	}
	if blamed != nil {
		parts = append(parts, t.only(blamed))
	}
	if cleared != nil {
		other := t.only(cleared).as(id, "")
		other.clue.before = fmt.Sprintf("the client worked in line %d", first.line)
		parts = append(parts, other)
	}
	return parts
}
