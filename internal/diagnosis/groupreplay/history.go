package groupreplay

import (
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
	// Untimed are the topics in which the times of records are unknown for all or a part of the history, so that their lag is too.
	Untimed []string
	// Doubts are the pauses that count as no stop, because their records can have arrived at their ends.
	Doubts []Doubt
	// Differing are the groups whose present offsets contradict the history. They have no replay.
	Differing []string

	from, end, to int64
	logs          map[model.Place]*partitionLog
	present       *model.Cluster
	unpacker      traffic.Unpacker

	isPartlyUntimed map[model.Place]bool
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
	doubted   []int64          // the times of the commits that end a Doubt with deleted records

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
	for _, log := range p.credibleLogs() {
		place := model.Place{Topic: log.Topic, Index: log.Partition}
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
	p.findSharedPauses(lists.Map(h.Bystanders, p.bystander))
	p.findLateArrivals()
	return p
}

// bystander returns a replay that only has the commits and the members of a group. It cannot be played.
func (p *History) bystander(g *traffic.GroupHistory) *Replay {
	r := &Replay{GroupHistory: g, history: p, begin: min(max(p.from, g.Complete), p.to), isBystander: true}
	for _, u := range g.Cursors {
		r.tracks = append(r.tracks, &track{Place: model.Place{Topic: u.Topic, Index: u.Partition}, past: u})
	}
	return r
}

// step returns the time between the even rounds.
func (p *History) step() time.Duration {
	return max(p.Step, duration((p.end-p.from)/mostRounds), time.Millisecond)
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
		} else if t.log.isUntimed || p.isPartlyUntimed[t.Place] {
			p.Untimed = lists.AppendNew(p.Untimed, t.Topic)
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
			t.backlog, t.present = u.Backlog().Whole(), u
		}
	}
}

func duration(milliseconds int64) time.Duration {
	return time.Duration(milliseconds) * time.Millisecond
}
