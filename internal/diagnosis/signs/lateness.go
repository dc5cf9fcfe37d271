package signs

import (
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

const InvisibleTime = 5 * time.Second // for which the high watermark stands still

// InvisibleRecords has the acknowledged records that stay above the high watermark, together for each topic.
var InvisibleRecords = check.NewSign(func(q *check.Pass) [][]Damaged {
	return DamagedLogs(q, func(l *guarantees.Log) guarantees.Damage { return l.Invisible(InvisibleTime) })
})

// UnseenBy returns the records of a stalled cursor that its consumer may be asking for in vain.
func UnseenBy(q *check.Pass, u *model.Cursor) Damaged {
	l := q.Book.Log(u.Partition)
	if l == nil || !l.IsAcknowledged() || StalledFor(q, u) == 0 {
		return Damaged{}
	}
	if u.Position.Known() || u.Client == nil || l.Writes.Last.Sub(u.Client.Polled) > InvisibleTime {
		return Damaged{} // the traffic shows what it asks for
	}
	return Damaged{l.Unseen(u.Committed.V), l, nil}
}

// ReadsFromFollower reports whether consumers and producers use different brokers for a log with invisible records.
// Two addresses can be listeners of one broker, but not if they have the same port.
func ReadsFromFollower(q *check.Pass, l *guarantees.Log) bool {
	read, written := l.ReadAt(), l.WrittenAt()
	reader, writer := q.NodeAt(EndpointAt(q, read)), q.NodeAt(EndpointAt(q, written))
	if reader != nil && writer != nil {
		return reader != writer
	}
	return read != written && read.Port() == written.Port()
}

// LastingDelay is a delay that is harm if it goes on for as long, and up to the last records.
const LastingDelay = 10 * time.Second

// WroteLate reports whether records of a client on a route were acknowledged late in the time of some evidence.
func WroteLate(q *check.Pass, r check.Route, v *model.Evidence) bool {
	return slices.ContainsFunc(r.Clients(), func(c *model.Client) bool {
		return slices.ContainsFunc(LateWrites.Of(q)[c], func(p model.Period) bool { return timing.Overlap(p, PeriodOf(v)) })
	})
}

// IsLateAgain reports whether repeated delays of a client have made its records late, beyond the longest one. One pause
// that catches up is no harm.
func IsLateAgain(q *check.Pass, c *model.Client, delays *timing.Spell) bool {
	if min(delays.Max, delays.Total-delays.Max) < guarantees.LateAfter {
		return false // they are too short for that
	}
	return slices.ContainsFunc(slices.Concat(LateWrites.Of(q)[c], LateReads.Of(q)[c]), func(p model.Period) bool {
		from := model.Later(p.From, delays.First)
		return min(p.To.Sub(from), delays.Last.Sub(from)) >= delays.Max+guarantees.LateAfter
	})
}

// LateWrites and LateReads are the times in which the records of each client were late.
var LateWrites = check.NewSign(func(q *check.Pass) map[*model.Client][]model.Period {
	return periodsByClient(slices.Concat(DamagedLogs(q, (*guarantees.Log).LateRecords)...))
})

// LateReads has the periods in which each consumer got records late.
var LateReads = check.NewSign(func(q *check.Pass) map[*model.Client][]model.Period {
	return periodsByClient(DamagedReadings(slices.Concat(Readings.Of(q)...), (*guarantees.Reading).LateRecords))
})

func periodsByClient(all []Damaged) map[*model.Client][]model.Period {
	periods := map[*model.Client][]model.Period{}
	for _, d := range all {
		periods[d.Client] = append(periods[d.Client], PeriodOf(&d.Evidence))
	}
	return periods
}

const (
	WaitingNoticeTime  = 10 * time.Second // for which records wait for a consumer
	WaitingWarningTime = 20 * time.Second // the same
)

// SeesAllHosts reports whether the capture was made on the way to brokers, and not on the host of some clients.
var SeesAllHosts = check.NewSign(func(q *check.Pass) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(PathsTo.Of(q))), hasSeveralHosts)
})

func hasSeveralHosts(paths []*timing.Path) bool {
	return len(lists.Where(paths, func(p *timing.Path) bool { return p.Host != p.Broker.Addr() })) > 1
}
