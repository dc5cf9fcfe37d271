package episode

import "time"

// NoOffset is the offset of a Mark that deletes the offset of a group.
const NoOffset = -1

// Mark is a new committed offset.
type Mark struct {
	At     Moment
	Offset int64
	Origin Origin
}

// Commit is a Mark with the facts that only matter for the episodes which it ends.
type Commit struct {
	Mark
	// IsLate reports that the commit has a recent lower offset, and that the same members have undone it with the next one.
	IsLate bool
	// GaveUp is when a share group has last given up a record, or zero.
	GaveUp time.Time
	// Finished counts the records that a share group had finished out of order among the offsets that a move passes.
	Finished Count
	Deletion Deletion
}

// Deletion is the evidence that a log has deleted the records at the offset of a group. The zero value is none.
type Deletion struct {
	To int64 // the offset after these records
	// IsSeen reports that a poll has found the offset before the start of the log, at the time Since. Otherwise the commits only
	// suggest the deletion, because a cluster does not store its time.
	IsSeen bool
	Since  time.Time
	// WasAway reports that the group had no members for most of the time before the commit.
	WasAway bool
	// Absence is the longest time without members, if that has exceeded the Retention of the topic.
	Absence, Retention time.Duration
}

// Count is a number within two bounds.
type Count struct{ Least, Most int64 }

// Stay is the time for which a member was at work in a group.
type Stay struct {
	Name string // as texts have it
	// Joined is zero for a member that is older than the facts, and Left for a member that is still there.
	Joined, Left Moment
	// Held is for how much of the period the member has had the partition, and Owns reports that it has the partition at the end.
	Held time.Duration
	Owns bool
}

// Log has the times at which the records of a partition were written.
type Log interface {
	// Written returns when the first record at or after an offset arrived. It is zero if none has.
	Written(offset int64) Moment
	// End returns an offset that the log had reached at a time.
	End(at time.Time) int64
}

// Members has the members of a group, as one partition sees them.
type Members interface {
	// Stays returns the stays that reach into a period, in any order. It fails if the group can read without members, or if
	// these are unknown.
	Stays(from, to time.Time) (all []Stay, ok bool)
}

// Facts are what is known about a group in a partition.
type Facts struct {
	// Climb is the result of Derive for the marks up to First, if the facts continue earlier ones.
	Climb    *Climb
	First    Mark
	Commits  []Commit // the marks after First, in their order
	Log      Log      // nil if nothing dates the records
	Members  Members  // may be nil
	Deletion Deletion // of the records at the last offset
	// Due is the time from which the reader can be expected to get past First, or zero. No stop begins before it.
	Due Moment
	// Excuses count toward no stop. They change neither its start nor its end.
	Excuses Excuses
	// Delay is the time for which the reader leaves each record by design.
	Delay time.Duration
	// Rhythm is the usual time from the arrival of a record to the next commit.
	Rhythm time.Duration
	// Noticed is when the requests of the reader have shown that it does not get past First, or zero. No stop begins later.
	Noticed time.Time
	// IsOvertaken reports that the records at First are deleted, so that Log only has later ones.
	IsOvertaken bool
	// StoodSince is the beginning of an earlier stop that only the move to First has interrupted, or zero.
	StoodSince time.Time
	// Now is the time up to which the last offset is known to have stayed. If it is zero, no episode is open.
	Now time.Time
}
