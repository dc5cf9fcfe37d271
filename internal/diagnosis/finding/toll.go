package finding

import "time"

// The fates of records that several rules share.
const (
	Lost       = "lost"
	Duplicated = "duplicated"
	Reordered  = "reordered"
	// InDoubt is the fate of records of which the traffic does not show whether they are stored.
	InDoubt = "in doubt"
)

// Toll describes the records of a finding of the kind Damage, so that a test can assign them to the faults that it has injected.
type Toll struct {
	Fate   string  // follows the records in a sentence, as in "3 records lost"
	Spells []Spell // nil if the rule cannot divide the records by time
	// IsPartial reports that records which the traffic lacks can have the same fate.
	IsPartial bool
	// IsCertain reports that the records count even if the finding is a notice, because only their small number makes it one.
	IsCertain bool
	// Occasion is the event that causes the damage even in a correct program, or 0.
	Occasion Occasion
}

// Spell is the records of a Toll whose trouble began at about the same time.
type Spell struct {
	Began    time.Time
	Records  int64  // or exchanges, in a finding that is no damage
	Exchange int    // the first one that shows them, or 0
	Place    string // their partition, or ""
}

// Occasion is an event that a program cannot prevent.
type Occasion int

// The occasions.
const (
	Restart       Occasion = iota + 1 // the program begins its work again
	Kill                              // it is ended from outside
	RefusedCommit                     // the coordinator does not accept its offsets
)
