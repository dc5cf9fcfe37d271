package row_test

import (
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/traffic/row"
)

// TestWidth checks that lines fit narrow terminals and still have the result.
func TestWidth(t *testing.T) {
	r := row.Row{
		At: time.Unix(0, 0), Client: "a-client-with-a-long-name", ClientAddr: "10.0.0.5:51734", Broker: "10.0.0.9:9092", API: "OffsetForLeaderEpoch",
		Sent: 2000, Received: 30, Time: 5 * time.Millisecond, Error: row.Names{"NOT_LEADER_OR_FOLLOWER"}, Outcome: "answered",
	}
	for _, width := range []int{80, 100, 169} {
		lines := string(r.AppendLine(row.Title(nil, width), []byte(strings.Repeat("ö", 90)), width))
		for line := range strings.Lines(lines) {
			if n := utf8.RuneCountInString(line) - 1; n > width {
				t.Errorf("%d characters in %d: %s", n, width, line)
			}
		}
		if !strings.Contains(lines, "  NOT_LEADER") || !strings.Contains(lines, " 5.0 ms") {
			t.Errorf("the result is missing:\n%s", lines)
		}
	}
}
