package finding

import (
	"fmt"
	"slices"
	"strings"
)

// Phrase is a text about a problem in two tenses: while the problem lasts, and after its end.
type Phrase struct{ Now, Past string }

// Plain returns a phrase that is the same in both tenses.
func Plain(text string) Phrase { return Phrase{text, text} }

// String returns the present tense.
func (p Phrase) String() string { return p.Now }

// Map returns the phrase with a function applied to both tenses.
func (p Phrase) Map(change func(string) string) Phrase {
	if p.Now == p.Past {
		return Plain(change(p.Now))
	}
	return Phrase{change(p.Now), change(p.Past)}
}

// Phrasef formats a phrase like fmt.Sprintf. In the format, {is|was} stands for words that differ between the tenses.
// An argument can be a Phrase itself.
func Phrasef(format string, args ...any) Phrase {
	isPhrase := func(arg any) bool { _, ok := arg.(Phrase); return ok }
	formats := Tenses(format)
	if formats.Now == formats.Past && !slices.ContainsFunc(args, isPhrase) {
		return Plain(fmt.Sprintf(format, args...))
	}
	past := slices.Clone(args)
	for i, arg := range past {
		if p, ok := arg.(Phrase); ok {
			past[i] = p.Past
		}
	}
	return Phrase{fmt.Sprintf(formats.Now, args...), fmt.Sprintf(formats.Past, past...)}
}

// Tenses resolves the marks {NOW|PAST} in a text of the program, which must not contain names from users.
func Tenses(text string) (p Phrase) {
	for {
		before, after, _ := strings.Cut(text, "|")
		start, end := strings.LastIndexByte(before, '{'), strings.IndexByte(after, '}')
		if start < 0 || end < 0 {
			return Phrase{p.Now + text, p.Past + text}
		}
		p.Now += before[:start] + before[start+1:]
		p.Past += before[:start] + after[:end]
		text = after[end+1:]
	}
}
