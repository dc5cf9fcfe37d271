package browser_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kscope/kscope/mock/mocktest"
)

// TestLabelsOfLanesAreWhole shows a recent change, whose spans are narrow and have long labels.
func TestLabelsOfLanesAreWhole(t *testing.T) {
	const records, upgraded = 600, 560
	b, now := mocktest.Start(t), time.Now()
	for i := range records {
		id, version := fmt.Sprint("RS-", 3000+i), "5.1.4"
		r := mocktest.Record{Time: now.Add(time.Duration(i-records) * 3 * time.Second)}
		if i >= upgraded {
			r.Key, version = []byte(id), "5.2.0-rc.1+build.2027.01.05.hotfix"
		}
		r.Value = fmt.Appendf(nil, `{"originalReservationNumber":%q,"room":%d}`, id, 100+i*37%400)
		r.Headers = []mocktest.Header{{Key: "x-application-release-version", Value: []byte(version)}}
		b.Add("reservations", r)
	}
	p := openProgram(t, "ui", b.Addr)
	p.Follow("tab=topics&topic=reservations")
	p.WaitText(".l-lanes", "the field originalReservationNumber")
	for _, width := range []int{1280, 900, 700} {
		p.Size(width, 720)
		var clipped, displaced []string
		p.Eval(`[...document.querySelectorAll('.l-label,.l-title')]
			.filter(e => e.scrollWidth > e.clientWidth || e.scrollHeight > e.clientHeight).map(e => e.textContent)`, &clipped)
		p.Eval(`[...document.querySelectorAll('.l-lane td .l-label')].filter(e => {
			const box = e.getBoundingClientRect()
			const isInSpan = x => document.elementFromPoint(x, box.bottom - 1).closest('a')?.ariaLabel.endsWith(e.textContent)
			return e.textContent && !(isInSpan(box.left) && isInSpan(box.right))
		}).map(e => e.textContent)`, &displaced)
		if len(clipped)+len(displaced) > 0 {
			t.Errorf("at %d pixels, %q are clipped, and %q are not on their spans", width, clipped, displaced)
		}
	}
}
