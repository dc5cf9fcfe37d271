package refused

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// specialValue matches a value that a description names, and the words about it.
var specialValue = regexp.MustCompile(`(?:^|[;:,] |\bor |\band )(null|empty|all zeros|-?[0-9]\b)([^;,]*)`)

// restriction matches the words with which a description says that a value is not always valid.
var restriction = regexp.MustCompile(`\b(only|unless|not valid|never|must|except)\b`)

// jsonOf returns the values that a word of a description can mean.
func jsonOf(word string) []string {
	switch word {
	case "empty":
		return []string{`""`, "[]"}
	case "all zeros":
		return []string{`"AAAAAAAAAAAAAAAAAAAAAA"`}
	}
	return []string{word}
}

// TestDescriptions gives each special value that a description names to each request with that description: to its
// typical sample, and to each example. If Kafka then refuses this field, the description has to restrict the value.
func TestDescriptions(t *testing.T) {
	tried := 0
	for _, r := range checkedRequests(t) {
		if !r.isNewest() {
			continue
		}
		for _, path := range r.paths {
			field, _ := schemaPath(r.spec.Body, path)
			description := r.codec.Catalog.Describe(r.spec.Name, field)
			for _, m := range specialValue.FindAllStringSubmatch(description, -1) {
				tried++
				x, isRefused := r.refusalOfValue(field, path, m[1])
				if isRefused && !restriction.MatchString(m[2]) {
					t.Errorf("%s.%s: %q, but it %s", r.spec.Name, field, description, x.Condition)
				}
			}
		}
	}
	if tried < 100 {
		t.Errorf("only %d values were tried", tried)
	}
}

// refusalOfValue returns a refusal of a field that has a value.
func (t *typical) refusalOfValue(field, path, word string) (x Example, ok bool) {
	for _, value := range jsonOf(word) {
		if x, ok := t.refusalOf(t.changed([]change{{path, value}})); ok && x.Field == field {
			return x, true
		}
		for line := range strings.Lines(examples) {
			changes := parseChanges(line)
			hasValue := slices.ContainsFunc(changes, func(c change) bool { return c.value == value && c.resolve(t.paths) == path })
			if !hasValue {
				continue
			}
			if x, ok := t.refusalOf(t.changed(changes)); ok && x.Field == field {
				return x, true
			}
		}
	}
	return x, false
}
