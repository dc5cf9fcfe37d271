package groupreplay

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// History is a history, prepared for replays.
type History struct {
	*traffic.History
	Replays []*Replay
	// Untimed are the topics in which the times of records are unknown, so that their lag is too.
	Untimed []string
	// Differing are the groups whose present offsets contradict the history. They have no replay.
	Differing []string

	from, end, to int64
	logs          map[model.Place]*partitionLog
	present       *model.Cluster
	unpacker      traffic.Unpacker
}

// track is the offset of a group in a partition.
type track struct {
	model.Place
	past      *traffic.CommitHistory
	commits   marks // of past; nil unless the track is loaded
	log       *partitionLog
	readable  *partitionLog    // log without fillers; nil until the replay starts
	backlog   *traffic.Backlog // in the present; nil if it is unknown
	pause     time.Duration    // the usual one of its flow
	present   *model.Cursor    // nil if the group has none
	isUndated bool             // the history lacks its offset, which is only known from the present
	behind    marks            // the commits with a backlog; nil until they are needed
	chased    []int            // see chasedCommits; nil until they are needed

	origins Origins

	cursor            *model.Cursor
	played, playedLog int // commits and steps
}

// load unpacks the commits of a track, and builds the curve of its log.
func (t *track) load() {
	if t.commits == nil && t.past != nil {
		t.commits = t.past.Marks()
	}
	t.log.load()
}

// New prepares a history. The present state of its cluster has the members and offsets that have not changed in it.
func New(h *traffic.History, present *model.Cluster) *History {
	p := &History{History: h, logs: map[model.Place]*partitionLog{}, present: present}
	p.from, p.end, p.to = h.From.UnixMilli(), h.End().UnixMilli(), h.To.UnixMilli()
	p.findEventTimes()
	for _, log := range h.Logs {
		place := model.Place{Topic: log.Topic, Index: log.Partition}
		if now := present.Partition(place); now != nil && now.HasEventTimes() {
			log = new(*log)
			log.Probes = nil
		}
		p.logs[place] = newLog(log, p.to)
		p.logs[place].release()
		p.logs[place].isTransactional = p.hasTransactions(log.Topic, present)
		if t := present.Topic(log.Topic); t != nil {
			p.logs[place].settings = t.Settings
		}
	}
	cursors := lists.IndexBy(present.Cursors(), func(u *model.Cursor) *model.Group { return u.Group })
	p.Differing = p.differing(cursors)
	for _, g := range h.Groups {
		if _, differs := slices.BinarySearch(p.Differing, g.Name); differs {
			continue
		}
		r := &Replay{GroupHistory: g, history: p, begin: min(max(p.from, g.Complete), p.to), present: present.Group(g.Name)}
		r.addTracks(cursors[r.present])
		p.Replays = append(p.Replays, r)
	}
	p.findSharedPauses()
	return p
}

// step returns the time between the even rounds.
func (p *History) step() time.Duration {
	return max(p.Step, duration((p.end-p.from)/mostRounds), time.Millisecond)
}

// findEventTimes tells the present which timestamps the history contradicts, before any of them dates a record.
func (p *History) findEventTimes() {
	logs := map[model.Place]*traffic.LogHistory{}
	for _, log := range p.Logs {
		place := model.Place{Topic: log.Topic, Index: log.Partition}
		logs[place] = log
		if now := p.present.Partition(place); now != nil && getsOldRecords(log, now) {
			p.present.SetEventTimes(log.Topic)
		}
	}
	for _, g := range p.Groups {
		for _, u := range g.Cursors {
			log, commits := logs[model.Place{Topic: u.Topic, Index: u.Partition}], p.unpacker.Marks(u)
			if log != nil && isOfOneLog(commits) && p.hasOtherTimes(log, commits) {
				p.present.SetEventTimes(u.Topic)
			}
		}
	}
}

// isOfOneLog reports whether commits never go back, as they do if a topic is created again.
func isOfOneLog(commits marks) bool {
	return slices.IsSortedFunc(commits, func(a, b traffic.Mark) int { return cmp.Compare(a.Offset, b.Offset) })
}

// getsOldRecords reports whether the rounds have seen a record arrive long after the newest timestamp of a log.
func getsOldRecords(log *traffic.LogHistory, p *model.Partition) bool {
	const leastAge = 30 * time.Second
	age, hasArrived := p.Age(p.End.V-1, p.End.At)
	isOlder := func(x traffic.Probe) bool {
		return x.Offset == log.End && p.End.At.Sub(time.UnixMilli(x.Asked)) >= age+leastAge
	}
	return hasArrived && log.Start < log.End && slices.ContainsFunc(log.Probes, isOlder)
}

func (r *Replay) addTracks(present []*model.Cursor) {
	p, seen := r.history, map[model.Place]*track{}
	for _, u := range r.Cursors {
		t := &track{Place: model.Place{Topic: u.Topic, Index: u.Partition}, past: u}
		commits := p.unpacker.Marks(u)
		if len(commits) == 0 {
			continue // its transactions were aborted
		}
		t.log = p.logs[t.Place]
		if t.log == nil {
			t.log = &partitionLog{LogHistory: &traffic.LogHistory{}}
		} else if t.log.isUntimed || p.hasOtherTimes(t.log.LogHistory, commits) {
			t.log.isUntimed, p.Untimed = true, lists.AppendNew(p.Untimed, t.Topic)
		}
		r.tracks, seen[t.Place] = append(r.tracks, t), t
	}
	for _, u := range present {
		place := u.Partition.Place
		// The offset of a share group can have moved without any record in that history.
		isUnchanged := seen[place] == nil && u.Group.Protocol != model.ShareProtocol
		if offset, ok := u.Offset(); ok && isUnchanged && p.logs[place] != nil {
			past := &traffic.CommitHistory{Commits: marks{{At: r.begin, Offset: offset}}}
			seen[place] = &track{Place: place, past: past, log: p.logs[place], isUndated: true}
			r.tracks = append(r.tracks, seen[place])
		}
		if t := seen[place]; t != nil {
			t.backlog, t.present = u.Backlog(), u
		}
	}
}

// hasOtherTimes reports whether commits show that timestamps can be far from the times of writing: a group has read a
// record long before its timestamp, or keeps reading although all records are older than the history.
func (p *History) hasOtherTimes(log *traffic.LogHistory, commits marks) bool {
	tolerance := model.ClockError.Milliseconds()
	isEarly := func(x traffic.Probe) bool {
		offset := commits.at(x.Written - tolerance)
		return x.Offset < offset && offset <= log.End && offset <= commits.at(p.to)
	}
	hasNone := slices.ContainsFunc(log.Probes, func(x traffic.Probe) bool { return x.Offset == log.End && x.Asked <= p.from })
	moves := len(commits) - max(commits.upTo(p.from+tolerance), 1)
	return hasNone && moves > mostMoves || slices.ContainsFunc(log.Probes, isEarly)
}

func duration(milliseconds int64) time.Duration {
	return time.Duration(milliseconds) * time.Millisecond
}
