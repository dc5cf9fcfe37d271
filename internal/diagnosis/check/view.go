package check

import "github.com/kscope/kscope/internal/diagnosis/episode"

// View selects the episodes that have ended. The open ones belong to every view. The zero value includes all episodes.
type View struct {
	// Selects reports whether an episode is in the time that the user has asked about.
	Selects func(*episode.Episode) bool
	// Warned reports whether the last round of a watch had an episode as an open warning, which must get its end.
	Warned func(*episode.Episode) bool
}

// Includes calls Selects.
func (v View) Includes(e *episode.Episode) bool { return v.Selects == nil || v.Selects(e) }

// HasWarnedOf calls Warned.
func (v View) HasWarnedOf(e *episode.Episode) bool { return v.Warned != nil && v.Warned(e) }
