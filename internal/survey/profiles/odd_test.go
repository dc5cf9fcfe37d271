package profiles

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// TestOddRecords draws small topics whose records switch between unusual keys, values, headers and timestamps.
func TestOddRecords(t *testing.T) {
	t.Parallel()
	values := []string{"", "{}", "[]", "[[]]", "\ufeff {\"a\":1}", `{"a":1e999,"b":-0.0}`, `{"a":0,"b":{"c":[{"d":null}]}}`, `{"a":"","":""}`,
		`{"a":%d,"id":"k%[1]d"}`, `{"a":"2027-01-06T14:00:00Z","b":"0000-00-00"}`, `{"a":1799244000,"id":%d}`, `{"schema":{},"payload":{"a":%d}}`,
		"\x00\x00\x00\x00\x01", "\x00\x00\x00\x00\x01{\"a\":%d}", "{", `"{}"`, "\xff%d", `{"a":"` + strings.Repeat("x", 3000) + `"}`}
	keys := []string{"", "k", "k%d", "%d", "\x00%d", "\x1b[31m"}
	times := []func(int64) int64{
		func(i int64) int64 { return now - 1000*(2000-i) }, func(int64) int64 { return now }, func(int64) int64 { return -1 },
		func(i int64) int64 { return i }, func(int64) int64 { return math.MaxInt64 }, func(i int64) int64 { return now - 1000*i },
	}
	draw := func(r *rand.Rand) *madeTopic {
		seed, phase := r.Uint64(), 1+r.Int64N(200)
		return &madeTopic{partitions: 1 + r.Int32N(3), length: 1 + r.Int64N(400), batch: 1, at: func(partition int32, i int64) message {
			r := rand.New(rand.NewPCG(seed, uint64(i/phase)))
			text := func(forms []string) []byte {
				form := forms[r.IntN(len(forms))]
				if r.IntN(len(forms)) == 0 {
					return nil
				} else if strings.Contains(form, "%") {
					return fmt.Appendf(nil, form, i*int64(partition+1))
				}
				return []byte(form)
			}
			return message{millis: times[r.IntN(len(times))](i), key: text(keys), value: text(values), headers: [][2]string{{"h", string(text(keys))}}}
		}}
	}
	for seed := range testsize.Of[uint64](60, 300) {
		r := rand.New(rand.NewPCG(seed, 1))
		c := clusterWith(draw(r))
		c.topics["others"] = draw(r)
		p := c.profileOf()
		if _, err := json.Marshal(p); err != nil || p.Coverage.Failure != "" || !p.Coverage.IsWhole() {
			t.Fatalf("seed %d: %v, with %+v", seed, err, p.Coverage)
		}
		if text := told(&p); strings.ContainsAny(text, "\x00\x1b") || strings.Contains(text, "NaN") || strings.Contains(text, "%!") {
			t.Fatalf("seed %d: %q", seed, text)
		}
	}
}
