package logline

import "bytes"

// IsExport reports whether a text begins like a log in CSV.
func IsExport(text []byte) bool {
	_, ok := tableOf(text)
	return ok
}

// IsLogged reports whether a line has a level with a time or at its beginning, or belongs to a stack trace.
func IsLogged(line string) bool {
	text := bytes.TrimSpace(withoutPrefixes([]byte(line)))
	if levelOf(text) != noLevel && (HasTime(line) || hasHeading(text)) {
		return true
	}
	name, _, _ := bytes.Cut(text, []byte(": "))
	isThrown := isException(text) && !bytes.ContainsAny(name, " (")
	return frameLength(text) > 0 || isLink(text) || isThrown
}

// HasTime reports whether a line has a time where those of logs have it.
func HasTime(line string) bool { return momentOf([]byte(line), 1).clock != noClock }

// MentionsTime reports whether a text has a time anywhere.
func MentionsTime(text []byte) bool { return timestamp().Match(text) }

// IsSetting reports whether a trimmed line has the form in which Java logs a setting.
func IsSetting(line string) bool { return isSetting([]byte(line)) }

// Shape returns a number that is the same for lines that differ only in words with digits. It is 0 if there are no others.
func Shape(line string) uint64 { return shapeOf([]byte(line)) }
