package conform

import (
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/testkit/golden"
)

func TestOverview(t *testing.T) {
	all := append(results(t),
		Result{Check: Check{ID: "a.differs", Title: "a name is returned"}, Verdict: OK, Differs: true, Words: `Topics[0].Name: found "<b>|_x_"`},
		Result{Check: Check{ID: "a.slow", Title: "a response comes"}, Verdict: Skipped, IsUnknown: true, Words: "no response within 5s" + unknownSuffix})
	for name, isMarkdown := range map[string]bool{"overview.txt": false, "markdown.txt": true} {
		var b strings.Builder
		o := &Overview{W: &b, Markdown: isMarkdown, Command: func(id string) string { return "kscope conform node:9092 --only " + id }}
		s := Summary{APIs: []APIVerdict{{API: "Heartbeat", Right: []string{"0-2"}, Differs: []string{"3"}, Broken: []string{"4"}}, {API: "Vote"}}}
		for _, r := range all {
			s.count(r)
			_ = o.Result(r) // it writes nothing
		}
		err := o.Summary(s)
		if err != nil {
			t.Fatal(err)
		}
		golden.Equal(t, name, []byte(b.String()))
	}
}
