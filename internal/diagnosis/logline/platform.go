package logline

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
)

// platformsOf returns the platforms whose advice fits a problem. A log can be about several clients, so the
// frameworks and group protocols of its other lines do not apply if the problem is of another client.
func (l *Log) platformsOf(t *tally) []cause.Platform {
	isOfBroker := slices.Contains(t.platforms, "coordinator")
	isOfOther := isOfBroker || t.library == cause.Spring
	hasFramework := slices.ContainsFunc(t.platforms, l.causes.IsFramework)
	all := slices.DeleteFunc(slices.Clone(l.platforms), func(p cause.Platform) bool {
		switch {
		case slices.Contains(t.platforms, p):
			return false
		case p == betweenNodes:
			return true
		case p == shareProtocol && !l.mayShare(t.latest.client):
			return true
		case l.causes.IsFramework(p):
			return isOfOther || hasFramework
		}
		return isOfBroker && l.causes.RenamesSettings(p)
	})
	if t.always(func(s *spell) bool { return !s.isNode && s.proofs[works].exists() }) {
		all = append(all, hasWorked)
	}
	return all
}

// shareProtocol belongs to single clients, because a share consumer is another class than the consumers beside it.
const shareProtocol cause.Platform = "share-protocol"

// noteSharer keeps the client of the present entry, if that entry is of a share consumer.
func (l *Log) noteSharer() {
	const most = 100
	if !slices.Contains(l.entry.platforms, shareProtocol) {
		return
	}
	client := ""
	if len(l.sharers) < most {
		client = string(clientOf(l.entry.first))
	}
	l.sharers = lists.AppendNew(l.sharers, client)
}

// mayShare reports whether a client, which is "" if it is unknown, can be a share consumer.
func (l *Log) mayShare(client string) bool {
	return client == "" || slices.Contains(l.sharers, "") || slices.Contains(l.sharers, client)
}
