package tool

import (
	"regexp"
	"strings"
)

// Findings returns the output of kscope without the overview, and with the title of each finding on one line,
// so that patterns depend neither on further notices nor on the lengths of names.
func Findings(output string) string {
	overview := regexp.MustCompile(`(?m)^(\d.* (needs? attention|(is|are) over).*\.|Notices:)\n(  .*\n)*\n`)
	title := regexp.MustCompile(`(?m)^(error|warning|notice): (.*\n  )*?.*?\[[a-z0-9-]+\]$`)
	join := strings.NewReplacer("\n  [", "  [", "\n  ", " ")
	return title.ReplaceAllStringFunc(overview.ReplaceAllString(output, ""), join.Replace)
}
