package forwarded

import (
	_ "embed"
	"strings"
)

//go:embed apis.txt
var list string

// APIs returns the names of the APIs.
func APIs() (names []string) {
	for line := range strings.Lines(list) {
		if !strings.HasPrefix(line, "#") {
			names = append(names, strings.Fields(line)...)
		}
	}
	return names
}
