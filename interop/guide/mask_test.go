package guide_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/shop"
)

// steadyRecords is the number of orders before the poison pill. Higher counts and offsets depend on the time at which a
// command runs.
const steadyRecords = shop.SteadyOrders

// varying matches the parts of an output that depend on the time or the machine.
var varying = regexp.MustCompile(strings.Join([]string{
	`\d{4}-\d\d-\d\d`,
	`127\.0\.0\.1:\d+`,
	`\d\d:\d\d(:\d\d(\.\d+)?)?`,
	`\b[\d.]+ ((µs|ms|s|min|B|kB|MB)\b|%)`,
	`^Cluster \S+`,
	`\bv\d+\b|librdkafka, \S+`,                 // the release of kcat's library
	`--explain has [^.]+(\. --all has [^.]+)?`, // a nearly full disk is a notice
}, "|"))

var (
	number    = regexp.MustCompile(`^(.+@)?(\d[\d,]*?)([,.;]?)$`)
	lagHeader = regexp.MustCompile(`^[A-Z ]+ LAG `)
)

// mask returns the words of an output, with # for those that vary. It drops the spaces and line breaks, because they
// depend on the widths of these words.
func mask(output string) string {
	var words []string
	hasLags := false // even a group that keeps up has a lag of 0 or 1
	for line := range strings.Lines(output) {
		hasLags = lagHeader.MatchString(line) || hasLags && line != "\n"
		for _, word := range strings.Fields(line) {
			words = append(words, maskNumber(word, hasLags))
		}
	}
	masked := varying.ReplaceAllString(strings.Join(words, " "), "#")
	return strings.ReplaceAll(masked, "partition by #", "partition") // two commits can be in the same second, or not
}

// maskNumber replaces a count or offset with 0, so that [varying] still matches it if a unit follows.
func maskNumber(word string, always bool) string {
	m := number.FindStringSubmatch(word)
	if m == nil {
		return word
	}
	if n, err := strconv.Atoi(m[2]); err == nil && n <= steadyRecords && !always {
		return word
	}
	return m[1] + "0" + m[3]
}

func TestMask(t *testing.T) {
	for _, c := range []struct {
		a, b   string
		isSame bool
	}{
		{"stuck for 76 s at 21:28:48.639, 2026-12-31", "stuck for 5\n  min at 09:00:00.001, 2027-01-01", true},
		{"127.0.0.1:27695  up  9.0 kB  82 %", "127.0.0.1:20001 up 900 B 7 %", true},
		{"2 of 374 records; payments/0@114", "2 of 1,002 records; payments/0@99", true},
		{"GROUP  LAG  STATUS\nmailer 0 keeps up\n", "GROUP  LAG  STATUS\nmailer 1 keeps up\n", true},
		{"GROUP  LAG  STATUS\nmailer 0 keeps up\n", "GROUP  LAG  STATUS\nmailer 0 stopped\n", false},
		{"GROUP  LAG  STATUS\n\n3 groups", "GROUP  LAG  STATUS\n\n2 groups", false},
		{"in 1 more partition by 03:16:46.", "in 1 more partition.", true},
		{"payments/0@25", "payments/0@26", false},
		{`order-1042 {"cents":4400}`, `order-1042 {"cents":4500}`, false},
		{"prod payments", "127.0.0.1:27695 payments", false},
	} {
		if a, b := mask(c.a), mask(c.b); (a == b) != c.isSame {
			t.Errorf("%q and %q are masked as %q and %q", c.a, c.b, a, b)
		}
	}
}
