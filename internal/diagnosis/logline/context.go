package logline

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

// libraryGuess is the doubt about a phrase that its line states as a question or a possibility.
const libraryGuess = "The line only suggests this as a possible reason, and other faults print the same. " +
	"If the problem began with an upgrade of the client or the broker, try the former version first."

// hedges are the words with which a message offers a possible reason.
var hedges = [...]string{
	"might ", "maybe ", "perhaps ", "probably ", "possibly ", "likely ", "may be ", "could be ", "can be caused", "may happen ",
	"may indicate ", "could indicate ", "potential reason", "possible reason", "possible cause",
}

// isHedged reports whether the clause around a place of a line in lower case is a question, or has a hedge before its end.
func isHedged(lower []byte, start, end int) bool {
	const reach = 80
	end = min(end, len(lower))
	before, after := lower[max(0, start-reach):start], lower[end:min(len(lower), end+reach)]
	for _, stop := range [...]string{". ", "; ", "(", ")", `"`, "]"} {
		if i := bytes.LastIndex(before, []byte(stop)); i >= 0 {
			before = before[i+len(stop):]
		}
	}
	if isQuestion(after) {
		return true
	}
	// The text of a wildcard is not a part of the statement.
	return containsAny(lower[start-len(before):min(end, start+reach)], hedges[:]...)
}

// isQuestion reports whether the first clause of a text ends with a question mark. One within a word belongs to a URL.
func isQuestion(text []byte) bool {
	i := bytes.IndexAny(text, `.,:;()"?`)
	if i < 0 || text[i] != '?' {
		return false
	}
	return i+1 == len(text) || !isWord(text[i+1])
}

// refine replaces the symptom of a clue if another phrase, the values in its entry or its writer select a more exact one.
func (l *Log) refine(c *clue, p party) {
	id := cmp.Or(c.detail.cause, l.causeOf(c.symptom))
	for _, s := range l.index.refinements {
		values, isFound := l.entry.refinements[s]
		if !slices.Contains(s.With, id) || !isFound && s.Phrases != nil {
			continue
		}
		if s.Side != 0 && (!l.entry.isBy(s.Side) || c.symptom.HasMeaning() || c.detail.text != "") {
			continue
		}
		if isClient := !p.isNode && p.service == ""; isClient && (l.entry.kafka || p.addr != "") {
			values.Node = p.node
		}
		if s.Holds(values) {
			exact := *s
			exact.Cause, exact.Refined, exact.With = s.Refined, "", nil
			if was := c.symptom; s.Side != 0 { // the writer shows what the error means, but not that it matters
				exact.Rank, exact.Routine, exact.Transient, exact.Harmless = was.Rank, was.Routine, was.Transient, was.Harmless
			}
			c.symptom, c.values, c.isHedged = &exact, values, false
			return
		}
	}
}

// isName reports whether a phrase is a single word, such as the class of an exception.
func (c *clue) isName() bool { return !strings.Contains(c.found, " ") }

// parameter matches a message that begins with a name in snake case, as those of Python about their arguments do.
var parameter = lazy.Compile(`^[a-z]+(?:_[a-z]+)+\b`)

// withSetting returns a problem with a setting as its cause, if its phrase is only the name of an error
// with several reasons, and the message after that is about the setting.
func (l *Log) withSetting(t *tally) *tally {
	if t.isGuess || t.clue.symptom.Doubt == "" || !t.clue.isName() {
		return t
	}
	message := l.wordsAfterPhrases(t)
	name := cmp.Or(l.settingIn(message), parameter().FindString(message))
	if name == "" {
		return t
	}
	other := t.as(namedSetting, "")
	other.clue.found = summary(message)
	other.detail = "The message is about the config " + name + ": its value is invalid, or this release of the library does not accept it."
	return other
}
