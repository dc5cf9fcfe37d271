package timetext_test

import (
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/kscope/kscope/internal/text/timetext"
)

func TestParse(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	today := time.Date(2026, 7, 1, 23, 30, 0, 0, time.UTC) // it is the next day in Berlin
	for text, want := range map[string]string{
		"2026-03-29":                           "2026-03-28T23:00:00Z 23h0m0s",
		"2026-03-01 12:30":                     "2026-03-01T11:30:00Z 1m0s",
		"2026-03-01T12:30:05Z":                 "2026-03-01T12:30:05Z 1s",
		"2026-03-01 12:30:05,25 UTC":           "2026-03-01T12:30:05.25Z 10ms",
		"2026-03-01T12:30:05.1234567891+05:45": "2026-03-01T06:45:05.123456789Z 1ns",
		"2026-03-01 12:30 -0700":               "2026-03-01T19:30:00Z 1m0s",
		"2026-03-01 12:30:05+02":               "2026-03-01T10:30:05Z 1s",
		"2026-03-01T12:30+01:00[Europe/Paris]": "2026-03-01T11:30:00Z 1m0s",
		"2026-03-01 12:30:05 +0100 CET":        "2026-03-01T11:30:05Z 1s",
		"2026-10-25 02:30:00 CEST":             "2026-10-25T00:30:00Z 1s",
		"2026-10-25 02:30:00 CET":              "2026-10-25T01:30:00Z 1s",
		"9:30":                                 "2026-07-02T07:30:00Z 1m0s",
		"09:30:01.5Z":                          "2026-07-01T09:30:01.5Z 100ms",
	} {
		parsed, ok := timetext.Parse(text, berlin)
		parsed = parsed.On(today)
		got := parsed.At.UTC().Format(time.RFC3339Nano) + " " + parsed.End().Sub(parsed.At).String()
		if !ok || got != want {
			t.Errorf("%s is %s, %t, want %s", text, got, ok, want)
		}
	}
	for _, text := range []string{
		"", "2026", "2026-03", "2026-02-30", "2026-00-01", "2026-03-01T", "2026-03-01T12", "2026-03-01-07", "2026-03-01 24:00", "12:3", "12:30:05.",
		"2026-03-01 12:30 CST", "2026-03-01T12:30+1", "2026-03-01T12:30Zulu", "10:20:30:40", "order-1010",
	} {
		if parsed, ok := timetext.Parse(text, berlin); ok {
			t.Errorf("%q is %v", text, parsed)
		}
	}
}

func TestAgo(t *testing.T) {
	for text, want := range map[string]time.Duration{"now": 0, "-2h": 2 * time.Hour, "1h30m": 90 * time.Minute, "-3d": 3 * timetext.Day} {
		if got, ok := timetext.Ago(text); !ok || got != want {
			t.Errorf("%s is %v, %t", text, got, ok)
		}
	}
	for _, text := range []string{"", "-", "5", "d", "items", "1.5d"} {
		if _, ok := timetext.Ago(text); ok {
			t.Errorf("%q is a time", text)
		}
	}
}
