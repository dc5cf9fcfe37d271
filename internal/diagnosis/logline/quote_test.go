package logline

import (
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

func TestQuoteOf(t *testing.T) {
	long := strings.Repeat("word ", 25) + "end"
	for _, c := range []struct{ line, phrase, want string }{
		{"10:00:03,000 WARN [Producer clientId=p] Connection to node -1 could not be established. Node may not be available.",
			"could not be established", "Connection to node -1 could not be established."},
		{"ERROR It failed. The topic is gone. Create it.", "is gone", "The topic is gone."},
		{"Caused by: javax.net.ssl.SSLException: No name matching kafka found", "No name matching", "No name matching kafka found"},
		{"org.apache.kafka.common.errors.TimeoutException: It took long", "TimeoutException", "TimeoutException: It took long"},
		{`{"level":"ERROR","message":"[Connection] connect ECONNREFUSED 10.0.0.1:9092","broker":"b"}`, "ECONNREFUSED", "connect ECONNREFUSED 10.0.0.1:9092"},
		{`{"message":"It failed","stack":"connect ECONNREFUSED","broker":"b"}`, "ECONNREFUSED", "connect ECONNREFUSED"},
		{long + long + ", the disk is full, " + long + long, "disk is full", "…the disk is full…"},
		{"A serializer (" + long + ") does not fit the type (key: String)", "does not fit", "A serializer (…) does not fit the type (key: String)"},
		{"2026/03/01 10:00:00 INFO [Consumer clientId=a, groupId=b] The group is gone", "is gone", "The group is gone"},
		{"The password ******** is wrong", "is wrong", "The password ** is wrong"},
		{"One. Two.", "", "One."},
	} {
		if got := quoteOf(c.line, c.phrase); got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.line, got, c.want)
		}
	}
}

func TestQuoteIsShortText(t *testing.T) {
	parts := []string{". A", ", ", " (", `","a":"`, "a.BException: ", "ERROR ", "\t", "é", "\xff", " ", strings.Repeat("x", 60)}
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var line string
		for range random.IntN(20) {
			line += parts[random.IntN(len(parts))]
		}
		start := random.IntN(len(line) + 1)
		phrase := line[start : start+random.IntN(len(line)-start+1)]
		got := quoteOf(line, phrase)
		fits := len(finding.Fitting(quoteLines, []string{quoted(got)})) > 0
		if !fits || !utf8.ValidString(got) || utf8.RuneCountInString(got) > longestQuote {
			t.Fatalf("%q in %q: got %q", phrase, line, got)
		}
	}
}
