package network

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var caseSameAge = &check.Case{
	Cause: "connection-lifetime",
	When:  check.Doc("The connections end at nearly the same age."),
}

// idleTimeouts are the times of silence after which most connections of a client are closed while a request waits by design.
var idleTimeouts = check.NewSign(func(q *check.Pass) map[*model.Client]time.Duration {
	silence := func(u model.Unanswered) time.Duration { return u.Closed.Sub(u.At) }
	found := map[*model.Client]time.Duration{}
	closed := signs.Unanswered(q, func(u model.Unanswered) bool { return u.ClosedBy == capture.Broker && !u.IsCut })
	for _, all := range lists.GroupBy(closed, signs.UnansweredClient) {
		times := slices.Sorted(slices.Values(lists.Map(all, silence)))
		usual := times[len(times)/4] // a proxy can be late, and other closings early
		alike := lists.Where(all, func(u model.Unanswered) bool {
			return u.Waited == 0 && !signs.TraitMargin.Reached(int64((silence(u)-usual).Abs()), int64(usual))
		})
		events := lists.GroupBy(alike, func(u model.Unanswered) int64 { return int64(u.Closed.Sub(q.Start) / max(usual, 1)) })
		if usual < signs.IgnoredAfter || len(events) < signs.LeastClosed || 2*len(alike) < len(all) {
			continue // it can be chance, or one event that closed several connections
		}
		if age, _, ok := sameAge(all); !ok || age < 2*usual { // regular requests are equally old when a lifetime ends
			found[all[0].Client] = usual
		}
	}
	return found
})

// sameAge returns the range of the ages at which connections have ended, and reports whether it is narrow.
func sameAge(all []model.Unanswered) (youngest, oldest time.Duration, ok bool) {
	ages := lists.Map(all, func(u model.Unanswered) time.Duration { return u.Age })
	youngest, oldest = slices.Min(ages), slices.Max(ages)
	return youngest, oldest, youngest >= signs.IgnoredAfter &&
		!signs.TraitMargin.Reached(int64(oldest-youngest), int64(oldest))
}

// sayAge adds the age at which the connections of some requests have ended, if it is the same.
func sayAge(f *check.Draft, all []model.Unanswered) {
	if youngest, oldest, ok := sameAge(all); ok {
		f.Is(caseSameAge)
		f.Lifetime = youngest.Round(signs.AtOnce)
		ages := slices.Compact([]string{words.Duration(youngest), words.Duration(oldest)})
		f.Say("Each connection ended at nearly the same age, after %s", strings.Join(ages, " to "))
	}
}
