package codecs

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// expectation is the section of a library in testdata/known.txt.
type expectation struct {
	passed int
	causes []cause
}

// cause explains the differences that match a pattern.
type cause struct {
	vectors  int
	smallest string // vector of a defect; "" for a limit
	pattern  *regexp.Regexp
}

func readKnown(t *testing.T) map[string]*expectation {
	text, err := os.ReadFile("testdata/known.txt")
	check(t, err)
	format := regexp.MustCompile(`^(?:\[(\S+)\] (\d+)|(?:limit|defect "(.+?)") (\d+) +(.+))$`)
	all := map[string]*expectation{}
	var section *expectation
	for n, line := range strings.Split(string(text), "\n") {
		m := format.FindStringSubmatch(line)
		switch {
		case line == "" || line[0] == '#':
		case m == nil || m[1] == "" && section == nil:
			t.Fatalf("known.txt:%d: expected a library, or a limit or defect of one, found %q", n+1, line)
		case m[1] != "":
			section = &expectation{}
			section.passed, _ = strconv.Atoi(m[2])
			all[m[1]] = section
		default:
			c := cause{smallest: m[3]}
			c.vectors, _ = strconv.Atoi(m[4])
			c.pattern, err = regexp.Compile(m[5])
			check(t, err)
			section.causes = append(section.causes, c)
		}
	}
	return all
}

// explain returns the number of failures that show a defect, and all that is not as expected.
func (e *expectation) explain(passed int, failures []failure) (defective int, problems []string) {
	vectors := make([][]string, len(e.causes))
	var unknown []string
	for _, f := range failures {
		seen, isDefect := map[int]bool{}, false
		for _, d := range f.differences {
			text := f.name() + ": " + d
			i := slices.IndexFunc(e.causes, func(c cause) bool { return c.pattern.MatchString(text) })
			switch {
			case i < 0:
				unknown = append(unknown, "new difference: "+text)
			case !seen[i]:
				seen[i], vectors[i] = true, append(vectors[i], f.name())
				isDefect = isDefect || e.causes[i].smallest != ""
			}
		}
		if isDefect {
			defective++
		}
	}
	if passed != e.passed {
		problems = append(problems, fmt.Sprintf("expected %d vectors that pass, found %d", e.passed, passed))
	}
	for i, c := range e.causes {
		if len(vectors[i]) != c.vectors {
			problems = append(problems, fmt.Sprintf("%s: expected %d vectors, found %d", c.pattern, c.vectors, len(vectors[i])))
		}
		if c.smallest != "" && len(vectors[i]) > 0 && vectors[i][0] != c.smallest {
			problems = append(problems, fmt.Sprintf("%s: expected %q as the smallest vector, found %q", c.pattern, c.smallest, vectors[i][0]))
		}
	}
	return defective, append(problems, unknown...)
}

// TestListOfDefects checks that the table in the archive has a row for each known defect, and no other.
func TestListOfDefects(t *testing.T) {
	text, err := os.ReadFile("../../internal/inspect/vector/DEFECTS.md")
	check(t, err)
	var want, got []string
	for _, m := range regexp.MustCompile("(?m)^\\| (\\S+) \\| (\\S+) \\| .+ \\| `(.+)` \\|$").FindAllStringSubmatch(string(text), -1) {
		got = append(got, strings.Join(m[1:], " "))
	}
	known := readKnown(t)
	for _, l := range libraries() {
		for _, c := range known[l.name].causes {
			if c.smallest != "" {
				want = append(want, l.name+" "+strings.TrimPrefix(l.version, "v")+" "+c.smallest)
			}
		}
	}
	slices.Sort(want)
	slices.Sort(got)
	if !slices.Equal(want, got) {
		t.Errorf("expected the rows\n%s\nfound\n%s", strings.Join(want, "\n"), strings.Join(got, "\n"))
	}
}
