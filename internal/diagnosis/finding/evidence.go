package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
)

// Rank is how much a Fact matters to a reader who has to act.
type Rank int

// The ranks.
const (
	// Supporting facts are in the short form of a finding only if it has no decisive fact.
	Supporting Rank = iota
	// Decisive facts show the cause, or the extent.
	Decisive
	// Method is how kscope has decided: thresholds, usual values and sources. Only the long form has it.
	Method
)

// Fact is a sentence of the evidence, with its full stop.
type Fact struct {
	Phrase
	Rank  Rank
	Short Phrase // replaces the sentence in the short form, unless Short is zero
	// IsLead reports that the fact only points to a record that may be at fault; see [Finding.DropLeads].
	IsLead bool
	// IsOfHistory reports that the fact describes events from the history of its group. The short form has either the fact
	// or the history.
	IsOfHistory bool
}

// Excerpt is a sentence that quotes records, which outputs for other readers leave out. The zero value is none.
type Excerpt struct {
	Text string
	// IsOfLog reports that Text is a line of a log, which only confirms the evidence.
	IsOfLog bool
}

// Evidence is the facts that show a problem, in the order of the long form.
type Evidence []Fact

// Sentences returns evidence of supporting facts that have no tenses.
func Sentences(all ...string) Evidence {
	return lists.Map(all, func(text string) Fact { return Fact{Phrase: Plain(text)} })
}

// With returns a copy of the evidence with a further sentence, so that findings can share their evidence.
func (e Evidence) With(rank Rank, sentence string) Evidence {
	return append(slices.Clip(e), Fact{Phrase: Plain(sentence), Rank: rank})
}

// WithFirst returns a copy that begins with a decisive sentence. The short form keeps the sentences that it had.
func (e Evidence) WithFirst(sentence string) Evidence {
	all := slices.Concat(Evidence{{Phrase: Plain(sentence), Rank: Decisive}}, e)
	if e.short(Decisive) != nil {
		return all
	}
	for i := range all {
		if all[i].Rank == Supporting {
			all[i].Rank = Decisive
		}
	}
	return all
}

// Texts returns all sentences.
func (e Evidence) Texts() []string { return lists.Map(e, Fact.String) }

// String returns all sentences as a paragraph.
func (e Evidence) String() string { return strings.Join(e.Texts(), " ") }

// short returns the sentences of a rank as the short form has them.
func (e Evidence) short(rank Rank) []string {
	ranked := lists.Where(e, func(f Fact) bool { return f.Rank == rank })
	return lists.Map(ranked, func(f Fact) string { return cmp.Or(f.Short.Now, f.Now) })
}
