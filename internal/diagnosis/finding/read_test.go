package finding_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

func TestReadJSON(t *testing.T) {
	const one = `{"rule":"stuck","severity":"error","subject":{"partition":0},"later":1}`
	for _, test := range [][2]string{
		{"", "0 <nil>"},
		{"[]", "0 <nil>"},
		{one + "\n\n" + `{"group":"g","state":"Empty","partitions":[]}` + "\n" + one, "2 <nil>"},
		{one + "\n" + `{"facts":[],"type":"facts"}`, "1 <nil>"},
		{one + "\n" + `{"history":{"from":"2026-01-01T12:00:00Z","groups":[]}}`, "1 <nil>"},
		{"[\n" + one + ",\n" + one + "\n]\n", "2 <nil>"},
		{one + "\n" + one[:20], "line 2: the JSON is truncated"},
		{one + "\nwarning: text", "line 2: expected a finding"},
		{"[" + one + "]" + one, "line 1: expected a finding"},
		{`{"api":"Fetch"}`, `without "rule"`},
		{`{"rule":7}`, "has the type number"},
		{`{"rule":"stuck","severity":"bad"}`, `found "bad"`},
	} {
		all, _, err := finding.ReadJSON([]byte(test[0]))
		if got := fmt.Sprint(len(all), err); !strings.Contains(got, test[1]) {
			t.Errorf("%s: got %s, want %s", test[0], got, test[1])
		}
	}
}
