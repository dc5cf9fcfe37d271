package groupreplay

import (
	"strconv"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/traffic"
)

// originsIn returns a letter for the origin of each commit in a script, which has a word for each second. At "(" the last
// member leaves, and at ")" one joins. An offset with "e" has a leader epoch, one with "-" has none, and others are from an
// older saved check.
func originsIn(script string) string {
	join := traffic.GroupChange{Type: "consumer", Whole: true, Members: []traffic.RecordedMember{{ID: "a", Host: "h"}}}
	g, u := &traffic.GroupHistory{}, &traffic.CommitHistory{}
	for i, word := range strings.Fields(script) {
		at := 1000 * int64(i+1)
		offset, _ := strconv.ParseInt(strings.TrimRight(word, "e-"), 10, 64)
		switch word {
		case "(":
			g.Changes = append(g.Changes, traffic.GroupChange{At: at, Type: "consumer", Whole: true})
		case ")":
			join.At = at
			g.Changes = append(g.Changes, join)
		default:
			epoch := map[byte]traffic.Epoch{'e': traffic.EpochPresent, '-': traffic.EpochAbsent}[word[len(word)-1]]
			u.Commits = append(u.Commits, traffic.Mark{At: at, Offset: offset, Epoch: epoch})
		}
	}
	g.Cursors = append(g.Cursors, u)
	var letters []byte
	origins := OriginsOf(g, u, nil, 1<<40)
	for _, c := range u.Commits {
		letters = append(letters, "cT?"[origins.Of(c)])
	}
	return string(letters)
}

func TestOrigins(t *testing.T) {
	const series = "11- 12- 13- 14- 15- 16- 17- 18- 19- 20- 21-"
	for _, c := range []struct{ name, script, want string }{
		{"three moves", ") 5e 10e ( 20- 30- 40- ) 50e", "ccTTTc"},
		{"many moves", ") 5e 10e ( " + series, "ccTTTTTTTTTTT"},
		{"a job", ") 5e 10e ( 50e", "ccc"},
		{"a move between jobs", ") 5e ( 10e 20- 30e", "ccTc"},
		{"a rewind with an epoch", ") 5e 10e ( 3e", "ccT"},
		{"the first commit precedes the first record", ") 0- 10e ( 20-", "ccT"},
		{"a member has made a seek", ") 5e 7e 8- 10e ( 20-", "ccccT"},
		{"only the later members have committed", ") ( 20- ) 30e", "Tc"},
		{"members without epochs", ") 5- 10- ( 20- 30- 40-", "cc???"},
		{"they return after a brief absence", ") 5- 10- ( 20- 30- 40- ) 50-", "ccTTTc"},
		{"only the commit has an epoch", ") 5- 10- ( 20e", "cc?"},
		{"no commit of a member", ") ( 20-", "?"},
		{"a rewind without evidence", ") 5- 10- ( 20- 10-", "cc?T"},
		{"a long series", ") 5- 10- ( " + series, "ccccccccccccc"},
		{"a group that never has members", "0- 5e 10e 20- 25e", "cccTc"},
		{"the same without epochs", "5- 10- 20-", "ccc"},
		{"an older check with two commits", ") 5 ( 20 30", "cTT"},
		{"an older check with three", ") 5 ( 20 30 40", "cccc"},
		{"an older check with a revision", ") 5 ( 20 30 10", "cTTT"},
	} {
		if got := originsIn(c.script); got != c.want {
			t.Errorf("%s: got %s for %q, want %s", c.name, got, c.script, c.want)
		}
	}
}
