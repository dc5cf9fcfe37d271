package setup

import (
	"cmp"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

// reference matches $$, $NAME, and ${NAME} with an optional operator and a text without further references.
var reference = lazy.Compile(`\$(?:\$|(\w+)|\{(\w+)(?:(:?[-+?])([^${}]*))?\})`)

// dollar stands for $$ until all references are replaced.
const dollar = "\x01"

// variables replaces references to those of a file .env, and limits the size of the results.
type variables struct {
	mask
	concealed map[string]string // the values that have been used, with stand-ins
	bytes     int               // of all texts so far; they are left out after MaxSize
}

var (
	// assignment matches one with a value in double quotes, in single ones, or in none. Source: dotenv/parser.go of compose-go.
	assignment = lazy.Compile(`(?m)^[ \t]*(?:export[ \t]+)?([\w.\[\]-]+)[ \t]*[=:][ \t]*` +
		`(?:"((?s:\\.|[^"\\])*)"|'((?s:\\.|[^'\\])*)'|(.*))`)
	escapes = strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\$`, "$$", `\n`, "\n", `\r`, "\r", `\t`, "\t")
)

// newVariables returns the variables of a file .env for a Compose file.
func newVariables(env, file []byte) *variables {
	all := &variables{mask: mask{file: file, values: map[string]string{}, indexes: map[string]int{}}, concealed: map[string]string{}}
	for _, m := range assignment().FindAllStringSubmatch(strings.TrimPrefix(string(env), "\ufeff"), -1) {
		unquoted, _, _ := strings.Cut(m[4], " #")
		text := escapes.Replace(m[2]) + strings.TrimSpace(unquoted)
		if replaced, missing := all.interpolate(text, all.plain); missing == "" && all.fits(0) {
			text = replaced // otherwise its $ marks it as unknown
		}
		all.values[m[1]] = text + strings.ReplaceAll(m[3], `\'`, "'")
	}
	all.bytes = 0 // the Compose file need not use them
	return all
}

// fits counts some bytes, and reports whether all so far are within the limit.
func (all *variables) fits(bytes int) bool {
	all.bytes += bytes
	return all.bytes <= MaxSize
}

// replace replaces the references in a text, innermost first.
func (all *variables) replace(text string, by func(name, operator, operand string) string) string {
	const mostDepth = 8
	for depth := 0; depth < mostDepth && strings.Contains(text, "$"); depth++ {
		if !all.fits(entryBytes * strings.Count(text, "$")) {
			return ""
		}
		text = reference().ReplaceAllStringFunc(text, func(match string) string {
			m := reference().FindStringSubmatch(match)
			if match == "$$" {
				return dollar
			}
			if replaced := by(m[1]+m[2], m[3], m[4]); all.fits(len(replaced)) {
				return replaced
			}
			return ""
		})
	}
	return strings.ReplaceAll(text, dollar, "$")
}

// interpolate replaces the variables in a text as Compose does, with the values that lookup returns. The shell of kscope
// need not be the one that starts the services, so a variable has only its value in .env, or its default. Others leave
// a hole, and missing is the first of them.
func (all *variables) interpolate(text string, lookup func(name string) string) (result, missing string) {
	result = all.replace(text, func(name, operator, operand string) string {
		known, isSet := all.values[name]
		if strings.HasPrefix(operator, ":") {
			isSet = known != ""
		}
		switch {
		case strings.HasSuffix(operator, "+") && isSet, strings.HasSuffix(operator, "-") && !isSet:
			return operand
		case isSet && all.fits(len(known)) && !strings.Contains(known, "$"):
			return lookup(name)
		}
		missing = cmp.Or(missing, name)
		return hole
	})
	if !strings.Contains(result, hole) {
		missing = "" // it was in a default that is not used
	}
	return result, missing
}

// plain returns the value of a variable, which must not be printed.
func (all *variables) plain(name string) string { return all.values[name] }

// masked returns the value of a variable with stand-ins.
func (all *variables) masked(name string) string {
	if _, ok := all.concealed[name]; !ok {
		all.concealed[name] = all.conceal(name, all.values[name])
	}
	return all.concealed[name]
}

// written returns a text with stand-ins that show its references, but not their defaults.
func (all *variables) written(text string) string {
	return all.replace(text, func(name, operator, _ string) string {
		if operator != "" {
			name += operator + "…"
		}
		return all.standIn("$"+name, "${"+name+"}")
	})
}

// listEntry matches one of a list, which can have commas within references.
var listEntry = lazy.Compile(`(?:\$\{[^{}]*\}|[^,])+`)

// spellings returns value.spellings for a value as it is written.
func (all *variables) spellings(raw string) map[string]string {
	if len(raw) > longestValue || !strings.Contains(raw, "$") {
		return nil
	}
	found := map[string]string{}
	keep := func(text, written string) {
		if earlier, ok := found[text]; ok && earlier != written {
			written = "" // it is not known which one is meant
		}
		found[text] = written
	}
	for _, entry := range listEntry().FindAllString(raw, mostEntries) {
		entry = strings.TrimSpace(entry)
		text, _ := all.interpolate(entry, all.masked)
		isSafe := true
		for _, m := range reference().FindAllStringSubmatch(entry, -1) {
			isSafe = isSafe && strings.Contains(text, m[4]) // a default that is not used can be a secret
			if own, _ := all.interpolate(m[0], all.masked); own == hole && m[4] == "" {
				keep(hole, m[0])
			}
		}
		if isSafe && text != entry {
			keep(text, entry)
		}
	}
	return found
}
