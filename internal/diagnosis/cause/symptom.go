package cause

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/facts"
)

// Rank orders the phrases in one entry of a log by how well they explain it.
type Rank uint8

// The ranks, the weakest first.
const (
	Vague   Rank = iota // something failed, and the reason is elsewhere
	Broad               // a failure with several causes
	Generic             // an error of the runtime or the network, which is not specific to Kafka
	Code                // an error of the protocol; the default for errors
	Exact               // names the cause; the default for causes
)

// Symptom is a set of phrases in logs that mean the same. Exactly one of Cause, Error,
// From, About, During and Normal is set.
type Symptom struct {
	Cause    string  // id of a cause
	Error    string  // name of an error
	From     Library // that prints such lines
	About    string  // kafka, broker, retry, or the cause that replaces those of Network symptoms
	During   string  // id of the usual cause of exceptions in the code that the phrases name
	Normal   bool    // the phrases contain others, but report no problem
	Phrases  []Phrase
	Words    []string // that show the subject of an error, for During
	Rank     Rank
	Network  bool   // connections to other services fail in the same way
	Routine  bool   // only a problem at the level WARN or above
	Harmless bool   // such lines need no action, although others with this cause do
	Doubt    string // another reason for which libraries print the same; "" if there is none
	Examine  string // sizes, versions, or ""

	meaning  string
	settings settings
}

// Meaning returns the text that replaces the meaning of the cause, or "". It can refer to
// the wildcards of a phrase as $1 and $2.
func (s Symptom) Meaning(l Library) string { return s.settings.replace(s.meaning, l, false) }

// HasMeaning reports whether Meaning returns a text.
func (s Symptom) HasMeaning() bool { return s.meaning != "" }

// Symptoms returns how causes show in logs, in the order of the data files.
func (c *Catalog) Symptoms() []Symptom {
	c.once.Do(func() { c.symptoms = must(c.data().parseSymptoms(logFiles)) })
	return slices.Clone(c.symptoms)
}

// Phrase is a part of a line with wildcards, as the documentation of the package describes.
type Phrase string

// The limits of phrases, in bytes.
const (
	MinPrefix = 5   // before the first wildcard
	MaxGap    = 200 // of the text that * stands for
)

// Parts returns the literal parts and the wildcards *, %d, %3d and $ of a phrase, in their order.
func (p Phrase) Parts() (parts []string) {
	rest, atEnd := strings.CutSuffix(string(p), "$")
	for rest != "" {
		n := 0
		for n < len(rest) && rest[n] != '*' && !strings.HasPrefix(rest[n:], "%d") && !strings.HasPrefix(rest[n:], "%3d") {
			n++
		}
		switch {
		case n > 0:
		case rest[0] == '*':
			n = 1
		default:
			n = strings.IndexByte(rest, 'd') + 1
		}
		parts, rest = append(parts, rest[:n]), rest[n:]
	}
	if atEnd {
		parts = append(parts, "$")
	}
	return parts
}

// MatchesCase reports whether the case of the first part matters.
func (p Phrase) MatchesCase() bool {
	first := p.Parts()[0]
	return first == strings.ToUpper(first)
}

// Regexp returns an expression that matches the phrase, with a group for each * and %d.
func (p Phrase) Regexp() *regexp.Regexp {
	var b strings.Builder
	for i, part := range p.Parts() {
		switch {
		case part == "*":
			b.WriteString("(.*?)")
		case part == "%d":
			b.WriteString(`(\d+)`)
		case part == "%3d":
			b.WriteString(`\d{1,3}`)
		case part == "$":
			b.WriteString(`\b`)
		case i == 0 && p.MatchesCase():
			b.WriteString(regexp.QuoteMeta(part))
		default:
			b.WriteString("(?i:" + regexp.QuoteMeta(part) + ")")
		}
	}
	return regexp.MustCompile(b.String())
}

// String returns the phrase for readers, with an ellipsis for any text and N for digits.
func (p Phrase) String() string {
	return strings.NewReplacer("*", "…", "%d", "N", "%3d", "N").Replace(strings.TrimSuffix(string(p), "$"))
}

func (t *tables) parseSymptoms(fsys fs.FS) (all []Symptom, err error) {
	err = entries(fsys, "data/logs*.txt", func(e facts.Entry) error {
		s := Symptom{settings: t.settings}
		_, isCause := t.ids[e.Text]
		switch kind, name, _ := strings.Cut(e.Text, " "); {
		case isCause:
			s.Cause, s.Rank = e.Text, Exact
		case kind == "from" && slices.Contains(Libraries(), Library(name)):
			s.From = Library(name)
		case kind == "about":
			s.About = name
		case kind == "during" && slices.ContainsFunc(t.causes, func(c Cause) bool { return c.ID == name }):
			s.During, s.Rank = name, Exact
		case e.Text == "normal":
			s.Normal = true
		case e.Text == strings.ToUpper(e.Text):
			s.Error, s.Rank = e.Text, Code
		default:
			return e.Errorf("expected a cause, an error or a library, found %q", e.Text)
		}
		for _, f := range e.Fields {
			if err := s.set(f); err != nil {
				return err
			}
		}
		all = append(all, s)
		return nil
	})
	return all, err
}

func (s *Symptom) set(f facts.Field) error {
	switch f.Key {
	case "lines":
		for text := range strings.SplitSeq(f.Text, " | ") {
			if parts := Phrase(text).Parts(); len(parts) == 0 || len(parts[0]) < MinPrefix {
				return f.Errorf("%q needs %d bytes before its first wildcard", text, MinPrefix)
			}
			s.Phrases = append(s.Phrases, Phrase(text))
		}
	case "words":
		s.Words = strings.Split(f.Text, " | ")
	case "rank":
		name, network := strings.CutSuffix(f.Text, " network")
		i := slices.Index([]string{"vague", "broad", "generic", "code"}, name)
		if i < 0 {
			return f.Errorf("unknown rank %q", name)
		}
		s.Rank, s.Network = Rank(i), network
	case "meaning":
		s.meaning = f.Text
	case "doubt":
		s.Doubt = f.Text
	case "examine":
		s.Examine = f.Text
	case "routine":
		s.Routine = f.Text == "yes"
	case "harmless":
		s.Harmless = f.Text == "yes"
	default:
		return f.Errorf("unknown key %q", f.Key)
	}
	return nil
}
