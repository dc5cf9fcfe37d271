package prose

import "strings"

// Command returns words as a command of a POSIX shell. Words are quoted where that is necessary.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		if word == "" || strings.ContainsFunc(word, isSpecial) {
			word = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		quoted[i] = word
	}
	return strings.Join(quoted, " ")
}

// isSpecial reports whether a shell could give a character a meaning.
func isSpecial(r rune) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.:@/,+-="
	return !strings.ContainsRune(plain, r)
}
