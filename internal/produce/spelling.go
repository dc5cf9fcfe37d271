package produce

import (
	"bytes"
	"errors"
	"slices"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value/walk"
)

// checkSpelling reports a key of JSON that is written with other spaces or escapes than those of the topic have.
func (in *Input) checkSpelling(r *Record, key *field) error {
	const hint = `keep keyRaw, or give its exact text as a string, such as "{\"id\": 1}"`
	isKnown := func(x content.Record) bool { return bytes.Equal(x.Key, r.Key) }
	if key.isCopy || !isJSON(key.shown) || !isJSON(r.Key) || in.Verbatim || slices.ContainsFunc(in.keys.newest, isKnown) {
		return nil
	}
	problem := in.otherSpelling(r.Key)
	if problem == "" {
		return nil
	}
	problem += ", so this one would be another key; " + hint
	if in.Target.mayCompact {
		return errors.New(problem + "; --verbatim writes it")
	}
	in.noteOnce("%s", problem)
	return nil
}

// otherSpelling describes how the newest keys differ from one without spaces, or returns "".
func (in *Input) otherSpelling(key []byte) string {
	some := func(has func([]byte) bool) bool {
		return slices.ContainsFunc(in.keys.newest, func(x content.Record) bool { return isJSON(x.Key) && has(x.Key) })
	}
	hasSpaces := func(text []byte) bool { return !bytes.Equal(text, literal(bytes.TrimSpace(text))) }
	hasEscapes := func(text []byte) bool { return !bytes.Equal(text, walk.Unescaped(text)) }
	switch {
	case some(hasSpaces):
		return "the keys of the topic are JSON with spaces"
	case hasEscapes(key) && some(isJSON) && !some(hasEscapes):
		return `the keys of the topic are JSON without escapes such as \u00fc`
	case !hasEscapes(key) && utf8.RuneCount(key) < len(key) && some(hasEscapes):
		return `the keys of the topic are JSON with escapes such as \u00fc`
	}
	return ""
}
