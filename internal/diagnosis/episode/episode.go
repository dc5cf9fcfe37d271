package episode

import "time"

// Kind is what happens in an Episode.
type Kind string

// The kinds.
const (
	Stop    Kind = "stop"    // the offset stands still while a record waits
	Backlog Kind = "backlog" // the offset advances more slowly than the log
	Skip    Kind = "skip"    // the offset is moved forward without reading
	Rewind  Kind = "rewind"  // the offset goes back
	Loss    Kind = "loss"    // the log deletes records before the group has read them
)

// Ending is a way in which a stop or a backlog ends.
type Ending string

// The endings. A stop has none while it is open, and if its offset was deleted.
const (
	ConsumerJoined Ending = "consumer-joined"
	OffsetMoved    Ending = "offset-moved"
	CommitsResumed Ending = "commits-resumed"
	BacklogDrained Ending = "backlog-drained"
	// RecordGivenUp is the loss of the record at which a share group has stood.
	RecordGivenUp Ending = "record-given-up"
)

// ID is what an episode is about. A group that returns to an offset has a second episode with the same ID, at another time.
type ID struct {
	Group, Topic string
	Partition    int32
	Kind         Kind
	Offset       int64
}

// Episode is something that has happened to a group at one offset of a partition.
type Episode struct {
	ID // Derive only sets Kind and Offset
	// End is zero while the episode is open. A skip and a rewind begin and end at the same moment.
	Start, End Moment
	// Next is the commit that has ended the episode. For a backlog, it is the commit with the highest lag so far.
	Next    Commit
	Ending  Ending
	EndedAt Moment // the time of Ending, which can be before End
	// FollowsMove reports that a stop is at an offset which was moved there.
	FollowsMove bool
	// Pause is the part of a stop that counts: it is certain, and has no excuse. LikelyPause also has the likely time before the first sight of the offset.
	Pause, LikelyPause time.Duration
	// FullPause is Pause with the times whose excuses are doubtful.
	FullPause time.Duration
	excused   time.Duration // the part of a stop that has an excuse
	arrival   Moment        // of the record at the offset of a stop
	// Lag and Wait are the lag and the age of the record at Offset, at the end of a stop or at present. For a backlog, they are those of Next.
	Lag  int64
	Wait time.Duration
	// Rise is the growth of the lag in a backlog, and CertainWait the highest wait that the bounds of its times prove.
	Rise        int64
	CertainWait time.Duration
	// Growth has the waits in a result of Climb.Open. It is nil if nothing dates the records at its start.
	Growth *Growth
	Attendance
}

// Growth has the waits that the commits of a backlog have left.
type Growth struct {
	From, Last time.Duration // the lowest one, and that of the last commit
	Lasting    time.Duration // one that two commits have left up to the highest lag, and the last commit too
}

// IsOpen reports whether the episode has no end yet.
func (e *Episode) IsOpen() bool { return e.End.IsZero() }

// IsMove reports whether the episode is a skip or a rewind.
func (e *Episode) IsMove() bool { return e.Kind == Skip || e.Kind == Rewind }

// IsState reports whether the episode is a stop or a backlog. The others harm records.
func (e *Episode) IsState() bool { return e.Kind == Stop || e.Kind == Backlog }

// IsSame reports whether two episodes are one event, as polls and stored commits show it with different precision.
func (e *Episode) IsSame(other *Episode) bool {
	id := other.ID
	isSameLoss := e.Kind == Loss && e.Offset < other.Next.Deletion.To && other.Offset < e.Next.Deletion.To // a move can stay before the start
	if e.Kind != Stop && e.Kind != Loss || isSameLoss {
		id.Offset = e.Offset // polls miss the commits between them, so only an offset that stands still is certain
	}
	return e.ID == id && !e.endsBefore(other) && !other.endsBefore(e)
}

func (e *Episode) endsBefore(other *Episode) bool {
	if e.Kind == Backlog { // the bounds of its start can reach into the backlog before it
		return !e.IsOpen() && e.End.Compare(other.Start) <= 0
	}
	return !e.IsOpen() && e.End.latest < other.Start.earliest
}

// EndsInOutage reports whether the move that has ended an episode was made longer after the last member had left than a restart takes.
func (e *Episode) EndsInOutage() bool { return e.Changed.IsZero() || e.End.Sub(e.Changed) >= Restart }

// SharesAbsence reports whether two episodes have ended without a change of the members between them.
func (e *Episode) SharesAbsence(other *Episode) bool {
	return e.Changed.Compare(other.End) <= 0 && other.Changed.Compare(e.End) <= 0
}

// IsEndingOf reports whether a move was made together with the move that has ended another episode, in any partition.
func (e *Episode) IsEndingOf(other *Episode) bool {
	return other.Ending == OffsetMoved && gap(e.End, other.EndedAt) <= precision
}

// Continue completes a stop whose beginning is missing from its facts, given the same stop from older facts.
func (e *Episode) Continue(older *Episode) {
	if older.Start.latest < e.Start.latest {
		e.Start = older.Start
		e.Pause, e.FullPause = max(e.Pause, older.Pause), max(e.FullPause, older.FullPause)
	}
}
