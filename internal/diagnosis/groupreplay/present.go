package groupreplay

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// brokerClock is the time by which the clock of a coordinator may be behind that of kscope.
const brokerClock = 15 * time.Second

// differing returns the sorted groups whose coordinators return offsets that the history does not lead to.
func (p *History) differing(present map[*model.Group][]*model.Cursor) (names []string) {
	recorded := lists.ByKey(p.Groups, func(g *traffic.GroupHistory) string { return g.Name })
	for g, cursors := range present {
		if g == nil || g.Protocol == model.ShareProtocol {
			continue // the rounds have its offsets from the same records
		}
		past := recorded[g.Name]
		if past == nil && p.Background {
			continue // it was not necessarily read
		}
		commits, begin := map[model.Place]*traffic.CommitHistory{}, p.from
		if past != nil {
			begin = max(begin, past.Complete)
			for _, u := range past.Cursors {
				commits[model.Place{Topic: u.Topic, Index: u.Partition}] = u
			}
		}
		if slices.ContainsFunc(cursors, func(u *model.Cursor) bool { return p.differs(u, commits[u.Partition.Place], begin) }) {
			names = append(names, g.Name)
		}
	}
	slices.Sort(names)
	return names
}

// differs reports whether a present offset contradicts its commits, which may be nil and are complete from a time on.
func (p *History) differs(u *model.Cursor, past *traffic.CommitHistory, begin int64) bool {
	offset, ok := u.Offset()
	log := p.logs[u.Partition.Place]
	if !ok || log == nil {
		return false // its topic is not a part of the history
	}
	hasMoved := u.Commits.Count > 0 && u.Commits.Last.UnixMilli() > begin+brokerClock.Milliseconds()
	var commits marks
	if past != nil {
		commits = p.unpacker.Marks(past)
	}
	if u.Commits.Count > 0 && isBeside(u, commits, begin) {
		return false
	}
	if len(commits) == 0 {
		// The commit can be older than the history, unless the group has read records that are not.
		return hasMoved || offset <= log.End && offset > log.atMost(begin+model.ClockError.Milliseconds())+consumerlag.Markers
	}
	i := commits.lastIndex(offset)
	if i < 0 {
		return true
	}
	// The log was read after the last round, so it can have later commits.
	return i+1 < len(commits) && !hasMoved && u.Committed.At.Sub(time.UnixMilli(commits[i+1].At)) > brokerClock
}

// isBeside reports whether the present offset of a group that keeps committing is just outside the commits that were read.
// The polls and the log are read at different moments, and a budget can leave only the newest seconds of a busy log.
func isBeside(u *model.Cursor, commits marks, begin int64) bool {
	if len(commits) == 0 {
		return false
	}
	first, last := commits[0], commits[len(commits)-1]
	polled, slack := u.Committed.At.UnixMilli(), brokerClock.Milliseconds()
	if u.Committed.V > last.Offset {
		return polled <= last.At+slack
	}
	return u.Committed.V < first.Offset && polled <= begin+slack
}
