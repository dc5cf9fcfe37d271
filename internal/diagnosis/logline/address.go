package logline

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// address returns the one that all entries of a problem name, or "". The names of the local host count as one.
func (t *tally) address() string {
	if t.stranger != (stranger{}) {
		return normalAddress(t.stranger.addr)
	}
	addr := ""
	for _, s := range t.spells {
		own := normalAddress(s.addr)
		if differ(addr, own) {
			return ""
		}
		if own != "" {
			addr = own
		}
	}
	return addr
}

func normalAddress(addr string) string {
	host, port := splitAddress(addr)
	if slices.Contains([]string{"127.0.0.1", "[::1]", "::1"}, host) {
		return "localhost" + port
	}
	return strings.ToLower(addr)
}

func (t *tally) sharesAddress(o *tally) bool { return t.address() != "" && t.address() == o.address() }

// isFailedConnection reports whether a problem only shows that an address does not work, and why that may be.
func (l *Log) isFailedConnection(t *tally) bool {
	if t.stranger != (stranger{}) {
		return true
	}
	return !l.isMinor(t) && t.episodes == nil && !t.isGuess && l.leadsTo(t.cause, "no-broker") && l.isOutage(t.cause)
}

func (l *Log) isOutage(id string) bool {
	c, _ := l.causes.ByID(id)
	return c.Outage
}

// byAddress makes one problem of the failed connections to one address, unless they are a cause and its effect. The
// one with the most exact phrase stays, because the others lack what it shows, such as that the address is advertised.
func (l *Log) byAddress(all []*tally) (joined []*tally) {
	for _, t := range all {
		i := slices.IndexFunc(joined, func(o *tally) bool { return l.isSameFailure(o, t) })
		if i < 0 {
			joined = append(joined, t)
			continue
		}
		main, part := joined[i], t
		if part.clue.symptom.Rank > main.clue.symptom.Rank {
			main, part = part, main
		}
		joined[i] = main.with(part)
		joined[i].isCertain = main.isCertain || part.isCertain || part.doubt == ""
	}
	return joined
}

func (l *Log) isSameFailure(a, b *tally) bool {
	areAlike := (a.state == finding.Over) == (b.state == finding.Over) && a.isCalm == b.isCalm && a.routine == b.routine
	if !areAlike || !l.isFailedConnection(a) || !l.isFailedConnection(b) || !a.sharesAddress(b) {
		return false
	}
	return !l.explains(a, b) && !l.explains(b, a)
}
