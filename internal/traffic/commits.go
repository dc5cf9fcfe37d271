package traffic

import (
	"encoding/binary"
	"encoding/json"
	"slices"
)

// CommitHistory are the commits of a group that have changed its offset in a partition.
type CommitHistory struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	// Commits has NoOffset for a deletion. It is nil after Pack, so readers use Marks or an Unpacker.
	Commits []Mark `json:"commits"`
	Last    int64  `json:"last"` // the time of the last commit, which can have repeated the offset
	// States are the stored states of a share group, and nil for other groups. Commits then has their offsets.
	States []ShareState `json:"states,omitzero"`

	// packed has varints: the number of commits, and then the difference of each from the one before it.
	// The commits form runs with one kind of epoch, and each run begins with its length and that kind.
	packed []byte `json:"-"`
}

// Mark is an offset at a time.
type Mark struct {
	At     int64 `json:"at"`
	Offset int64 `json:"offset"`
	Epoch  Epoch `json:"epoch,omitzero"`
}

// Epoch is whether a commit has a leader epoch, which is evidence of its origin. Saved checks have these numbers.
type Epoch uint8

// The kinds of epochs.
const (
	EpochUnknown Epoch = iota // a deletion, the offset of a share group, or a commit in a check that was saved without epochs
	EpochAbsent               // the leader epoch is -1
	EpochPresent
)

// Pack stores the commits in about a fifth of their bytes. They are most of a history, and are needed for one group at a time.
func (u *CommitHistory) Pack() {
	if len(u.Commits) == 0 {
		return
	}
	var before Mark
	data := binary.AppendVarint(make([]byte, 0, 1<<12), int64(len(u.Commits)))
	for i, c := range u.Commits {
		if i == 0 || c.Epoch != before.Epoch {
			data = binary.AppendVarint(data, runLength(u.Commits[i:]))
			data = binary.AppendVarint(data, int64(c.Epoch))
		}
		data = binary.AppendVarint(data, c.At-before.At)
		data = binary.AppendVarint(data, c.Offset-before.Offset)
		before = c
	}
	u.Commits, u.packed = nil, slices.Clone(data)
}

// runLength returns the number of commits at the start of a list that have the same kind of epoch.
func runLength(commits []Mark) int64 {
	n := 1
	for n < len(commits) && commits[n].Epoch == commits[0].Epoch {
		n++
	}
	return int64(n)
}

// Marks returns the commits, packed or not.
func (u *CommitHistory) Marks() []Mark { return new(Unpacker).Marks(u) }

// MarshalJSON implements [json.Marshaler]. Pack does not change the result.
func (u *CommitHistory) MarshalJSON() ([]byte, error) {
	type plain CommitHistory
	v := plain(*u)
	v.Commits = u.Marks()
	return json.Marshal(v)
}

// Unpacker reads the commits of many cursors with one buffer. The zero value is ready for use.
type Unpacker struct{ buffer []Mark }

// Marks is like [CommitHistory.Marks], but its result is only valid until the next call.
func (x *Unpacker) Marks(u *CommitHistory) []Mark {
	data := u.packed
	if data == nil {
		return u.Commits
	}
	next := func() int64 {
		v, size := binary.Varint(data)
		data = data[size:]
		return v
	}
	var c Mark
	n := int(next())
	x.buffer = slices.Grow(x.buffer[:0], n)
	for len(x.buffer) < n {
		length := next()
		c.Epoch = Epoch(next())
		for range length {
			c.At += next()
			c.Offset += next()
			x.buffer = append(x.buffer, c)
		}
	}
	return x.buffer
}
