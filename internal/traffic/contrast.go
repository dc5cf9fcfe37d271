package traffic

// Contrast is what sets the unread records of a Sample apart from the read ones, other than the format of their values.
// It has names and types, and no values.
type Contrast struct {
	// Compared are the parts in which the first unread record was compared. Older saved checks have none.
	Compared    []Part       `json:"compared,omitzero"`
	Differences []Difference `json:"differences,omitzero"` // by ascending offset
}

// Part is a respect in which records are compared. Saved checks have its text.
type Part string

// The parts.
const (
	FormatPart Part = "format" // of the value, with its schema id
	SizePart   Part = "size"   // of the value
	KeyPart    Part = "key"
	HeaderPart Part = "headers"
	FieldPart  Part = "fields"
)

// Trait is something that a record has and no read one, or that it lacks and all read ones have.
type Trait struct {
	Part      Part   `json:"part"`
	Name      string `json:"name,omitzero"` // of a header, or the path of a field, such as items[].price
	IsMissing bool   `json:"missing,omitzero"`
	// Type is a phrase for the new type of a field or key, such as "a string". Former is that in the read records, or ""
	// if they have several.
	Type   string `json:"type,omitzero"`
	Former string `json:"former,omitzero"`
}

// IsAddition reports whether the trait is a further field or header.
func (t Trait) IsAddition() bool { return t.Name != "" && t.Type == "" && !t.IsMissing }

// Difference is a trait with the records that have it.
type Difference struct {
	Trait
	Offset int64 `json:"offset"`         // of the first one
	Later  int64 `json:"later,omitzero"` // the records after it that were compared
	Alike  int64 `json:"alike,omitzero"` // those of them with the trait
	// Size is the number of bytes of a large value, and Usual the median.
	Size  int `json:"size,omitzero"`
	Usual int `json:"usual,omitzero"`
	// Streaks has the first records with the trait. It is nil if many later records all have it, and in older saved checks.
	Streaks []Streak `json:"streaks,omitzero"`
}

// Streak is some records of a partition that follow each other. Markers and compaction can leave gaps between their offsets.
type Streak struct {
	First int64 `json:"first"`
	Last  int64 `json:"last"`
	Count int64 `json:"count"`
}

// StreakOf returns the streak of one record.
func StreakOf(offset int64) Streak { return Streak{First: offset, Last: offset, Count: 1} }

// IsLasting reports whether later records were compared, and all have the trait.
func (d Difference) IsLasting() bool { return d.Alike > 0 && d.Alike == d.Later }
