package portrait

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/groupevents"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Kind is what a fact is about.
type Kind string

// The kinds. The first two are for the lines of a history; see [AsFacts].
const (
	Change Kind = "change"
	Member Kind = "member"
	Config Kind = "config"
	Access Kind = "access"
	Record Kind = "record"
	Read   Kind = "read" // it is a command that reads the records of the fact before it
	Log    Kind = "log"  // it quotes a line, which can have the contents of records
)

// Weight is how unusual a fact is.
type Weight int

// The weights.
const (
	Shared   Weight = iota // it holds for the whole cluster, so only the long form has it
	Ordinary               // any healthy application has such a fact
	Chosen                 // someone has made it differ from the default
	Odd                    // it is rare, or coincides with the problem
)

// Fact is a sentence without a full stop.
type Fact struct {
	Kind   Kind   `json:"kind"`
	Text   string `json:"text"`
	Weight Weight `json:"-"`
}

// Subject is what the user has named, with the evidence that the cluster lacks.
type Subject struct {
	Groups []*model.Group
	Topics []string
	Events map[string][]groupevents.Event // of each group
	// Onset is the beginning of its problem, or zero without one.
	Onset    time.Time
	Settings []Setting // of the application
	Log      []string  // its last lines
}

// Of returns the facts about a subject, beginning with the most unusual ones.
func Of(q *check.Pass, s *Subject) []Fact {
	t := &sheet{q: q, Subject: s}
	t.addQuotas(t.addAccess())
	t.addSettings()
	t.addGroups()
	t.addRecreations()
	t.addTopicConfigs()
	t.addRecords()
	t.addLog()
	slices.SortStableFunc(t.all, func(a, b Fact) int { return cmp.Compare(b.Weight, a.Weight) })
	return t.all
}

// Short returns the facts of the short form. A subject without a problem only has the facts that are not ordinary.
func Short(all []Fact, hasProblem bool) []Fact {
	const most = 10
	all = lists.Where(all, func(f Fact) bool { return f.Weight > Ordinary || hasProblem && f.Weight > Shared })
	return all[:min(len(all), most)]
}

// sheet collects the facts about a subject.
type sheet struct {
	*Subject
	q   *check.Pass
	all []Fact
}

func (t *sheet) add(kind Kind, w Weight, format string, args ...any) {
	t.all = append(t.all, Fact{kind, fmt.Sprintf(format, args...), w})
}

func (t *sheet) clock(at time.Time) string { return words.ClockBefore(at.Local(), t.q.Now.Local()) }

// weightIf returns a weight if a condition holds, and otherwise Ordinary.
func weightIf(holds bool, w Weight) Weight {
	if holds {
		return w
	}
	return Ordinary
}
