package env

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"unicode"

	"github.com/kscope/kscope/internal/base/lazy"
)

// ExpandFiles replaces each argument that has * or ? with the files that it matches, because the shells of Windows
// leave that to the program. An argument stays if it is the name of a file, or matches none.
func ExpandFiles(args []string) (all []string) {
	for _, arg := range args {
		all = append(all, expand(arg)...)
	}
	return all
}

// ExpandPaths is like [ExpandFiles] for files that words can follow. After the first argument, a pattern must look like a
// path, so that the files in the current folder do not change the meaning of a word.
func ExpandPaths(args []string) (all []string) {
	for i, arg := range args {
		if i == 0 || isPath(strings.TrimRight(arg, "*?")) {
			all = append(all, expand(arg)...)
		} else {
			all = append(all, arg)
		}
	}
	return all
}

func isPattern(arg string) bool { return strings.ContainsAny(arg, "*?") }

func expand(arg string) []string {
	if !isPattern(arg) {
		return []string{arg}
	}
	if _, err := os.Lstat(arg); err == nil {
		return []string{arg}
	}
	pattern := strings.ReplaceAll(arg, "[", "[[]") // it is an ordinary character in the names of files
	if runtime.GOOS == "windows" {
		pattern = inAnyCase(pattern)
	}
	if files, _ := filepath.Glob(pattern); files != nil { // an invalid pattern matches nothing
		return files
	}
	return []string{arg}
}

// wildElement matches the parts of a path that have wildcards.
var wildElement = lazy.Compile(`[^/\\:]*[*?][^/\\]*`)

// inAnyCase returns a pattern that ignores the case of letters, as Windows does. The other parts of the path are
// opened by their names, and need no change.
func inAnyCase(pattern string) string {
	return wildElement().ReplaceAllStringFunc(pattern, func(element string) string {
		var b strings.Builder
		for _, r := range element {
			if lower, upper := unicode.ToLower(r), unicode.ToUpper(r); lower != upper {
				b.WriteString("[" + string(lower) + string(upper) + "]")
			} else {
				b.WriteRune(r)
			}
		}
		return b.String()
	})
}
