package report

import (
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
)

// Sentences returns the notes of a verdict with capital letters and full stops.
func Sentences(all []string) []string {
	return lists.Map(all, func(text string) string { return strings.ToUpper(text[:1]) + text[1:] + "." })
}
