package requests

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	// leastBackoff is what clients should wait at least before they try again. The default of
	// retry.backoff.ms is 100 ms, of which KIP-580 takes up to 20 % off.
	leastBackoff = 50 * time.Millisecond
	// The numbers of such retries for a notice and for a warning.
	someRetries = 10
	manyRetries = 100
)

var RetriesWithoutPause = &check.Rule{
	Name:     "retries-without-pause",
	Title:    "A client retries without a pause",
	Severity: check.Warning,
	Cause:    "retry-storm",
	Needs:    check.Requests,
	Doc:      check.Doc("A client repeats a request within %v of a retriable error, %v times.", leastBackoff, someRetries),
	Cases:    []*check.Case{caseStormOver, caseFewRetries},
	Count: &check.Counter{
		Text:  "{who} retried failed requests {times} without a pause",
		Why:   "The retries followed within " + words.Duration(leastBackoff) + " of {what}",
		Least: someRetries, Start: watchRetriesWithoutPause, Finish: fewRetries,
	},
}

var (
	caseStormOver = &check.Case{
		Role: check.RoleNeedsHarm,
		When: check.Doc("The retries have ended within %v, as while a leader moves.", signs.Unresolved),
	}
	caseFewRetries = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("There are fewer than %v retries.", manyRetries),
	}
)

// watchRetriesWithoutPause looks for requests that follow the failure of a similar one immediately.
func watchRetriesWithoutPause(q *check.Pass, t *check.Tally) check.Watcher {
	type attempt struct {
		conn int
		api  string
	}
	type failed struct {
		what [2]string // the error and the subject
		at   time.Time
	}
	last := bounded.New[attempt, failed](check.MaxCases)
	return check.Watcher{Rare: true, Exchange: func(e *check.Observation) {
		if !e.Failed() || q.Codec.Catalog.ErrorKind(e.Failure[0], e.API) != catalog.RetriableError {
			return // the next request is not a retry
		}
		before, _ := last.At(attempt{e.Conn, e.API})
		now := failed{[2]string{e.Failure[0], strings.Join(slices.Concat(e.Topic, e.Group, e.Detail), ",")}, e.End()}
		// A request that was sent before the error arrived is no retry.
		if backoff := e.At.Sub(before.at); before.what == now.what && backoff > 0 && backoff < leastBackoff {
			e.Hit(t, e.Failure[0]+" in "+e.API).Divide(e)
		}
		*before = now
	}}
}

func fewRetries(q *check.Pass, f *check.Draft, c *check.Hits) {
	if c.Span() < signs.Unresolved && q.Now.Sub(c.Last) > signs.AtOnce {
		f.Is(caseStormOver)
	}
	if c.Count < manyRetries {
		f.Is(caseFewRetries)
	}
}
