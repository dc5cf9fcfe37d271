package traffic

import "time"

// SharePartition is what the log of the share coordinator shows about a share group in a partition. Times that are numbers are
// milliseconds since 1970.
type SharePartition struct {
	Group     string `json:"group"`
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	ShareState
	// Following is the number of finished records that directly follow the oldest one.
	Following int64 `json:"following,omitzero"`
	// Complete is the time from which the log has all its records, or 0 if it has all records from its beginning.
	Complete int64 `json:"complete,omitzero"`
	// Losses and Delays are the newest ones that the log still had, in the order of their times.
	Losses []Loss  `json:"losses,omitzero"`
	Delays []Delay `json:"delays,omitzero"`
	// Limit and Lock are the delivery limit and the lock duration of the group. They are 0 if they are unknown.
	Limit int           `json:"limit,omitzero"`
	Lock  time.Duration `json:"lock,omitzero"`
}

// ShareState is how far a share group has got in a partition. A record is finished once it is accepted or lost.
type ShareState struct {
	At int64 `json:"at"`
	// Oldest is the offset of the oldest record that is not finished, and Ahead the number of later ones that are.
	Oldest int64 `json:"oldest"`
	Ahead  int64 `json:"ahead,omitzero"`
	// Reached is the offset after the newest record that is known to be finished, and at least Oldest.
	Reached int64 `json:"reached"`
	// IsBound reports that it is unknown which of the records are finished, so that the oldest one can be a later one.
	IsBound bool `json:"bound,omitzero"`
	// IsMoved reports that a tool has set the start offset.
	IsMoved bool `json:"set,omitzero"`
	// Finished is when the group has last finished a record, or 0 if that is unknown.
	Finished int64 `json:"finished,omitzero"`
	// GaveUp is when the group has last lost an oldest record at which it had stood for a while, or 0.
	GaveUp int64 `json:"gaveUp,omitzero"`
	// Deliveries is how often the oldest record was delivered in vain: it was released, or its lock expired. The first of
	// these ends that is known was at the time Failed. AsOften is the number of open records with as many deliveries.
	Deliveries int   `json:"deliveries,omitzero"`
	Failed     int64 `json:"failed,omitzero"`
	AsOften    int64 `json:"asOften,omitzero"`
}

// Offset returns the offset that stands in for a commit: that of the oldest record, or the highest one that this can have.
func (s ShareState) Offset() int64 {
	if s.IsBound {
		return s.Oldest + s.Ahead
	}
	return s.Oldest
}

// ShareEvent is a change that the log of the share coordinator has for some records.
type ShareEvent struct {
	Kind ShareEventKind
	At   int64
	// IsEarlier reports that it is from the first snapshot that the log still has, so that it can be older than At.
	IsEarlier bool
	// From and To are the offset of its first record and the one after its last, or the start offsets before and after it.
	From, To   int64
	Deliveries int
}

// ShareEventKind is what a ShareEvent has done.
type ShareEventKind int

// The kinds.
const (
	ShareBegan    ShareEventKind = iota // the group has got its first start offset
	ShareMoved                          // a tool has set the start offset
	ShareAccepted                       // a member has acknowledged the records
	ShareDropped                        // see Loss
	ShareReleased                       // a delivery of the records has failed
)

// Loss are records that a share group has given up within a few seconds, each after the same number of deliveries.
//
// The log has the same state for a record that has reached the delivery limit, for one that a consumer has rejected, and for
// an offset that a consumer has found to be no record.
type Loss struct {
	First      int64 `json:"first"`
	Last       int64 `json:"last"`
	Offset     int64 `json:"offset"` // of the first record
	Records    int64 `json:"records"`
	Deliveries int   `json:"deliveries"`
	// InARow is the highest number of lost records since the last accepted one.
	InARow int64 `json:"inARow"`
	// IsForwarded reports that the broker has set out to write them to the dead letter topic of the group.
	IsForwarded bool `json:"forwarded,omitzero"`
}

// Delay is a long time between the ends of two failed deliveries of the oldest record.
type Delay struct {
	At     int64         `json:"at"`
	Offset int64         `json:"offset"`
	Length time.Duration `json:"length"`
}
