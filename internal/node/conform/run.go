package conform

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/prose/near"
	"github.com/kscope/kscope/message"
)

// Options select checks and control a run. With the zero value, all checks of level
// Must run that do not write.
type Options struct {
	// Level is the least important level that is included; "" is Must.
	Level Level
	// Write enables checks that write. They use a topic that is deleted at the end
	// of the run, and their own groups and transactional ids.
	Write bool
	// Only and Skip include and exclude checks by id, by group, or by pattern with
	// *. Only overrides Level.
	Only, Skip []string
	// Timeout limits the duration of each check; 0 is DefaultTimeout.
	Timeout time.Duration
	// Parallel is the number of concurrent checks; 0 is DefaultParallel.
	Parallel int
	// Seed is part of the names of topics, groups and transactional ids: 8
	// characters; "" is random.
	Seed string
	// Now is the timestamp of records; zero is the current time.
	Now time.Time
	// MayConnect returns an error if the advertised address of the controller must not be used.
	// If it is nil, any address may.
	MayConnect func(addr string) error
}

// Defaults of Options.
const (
	DefaultTimeout  = 5 * time.Second
	DefaultParallel = 8
)

// Select returns the checks that options include, in the order of Checks. It fails if a
// pattern matches no check, or if no check is left, because an empty run would pass.
func Select(o Options) ([]Check, error) {
	all := Checks()
	for _, pattern := range slices.Concat(o.Only, o.Skip) {
		if !slices.ContainsFunc(all, func(c Check) bool { return c.matches(pattern) }) {
			var ids []string
			for _, c := range all {
				ids = append(ids, c.ID)
			}
			return nil, fmt.Errorf("unknown check %q%s", pattern, near.Hint(near.Some(pattern, ids, 3)...))
		}
	}
	level := cmp.Or(o.Level, Must)
	all = slices.DeleteFunc(all, func(c Check) bool {
		wanted := level.covers(c.Level)
		if len(o.Only) > 0 {
			wanted = slices.ContainsFunc(o.Only, c.matches)
		}
		return !wanted || slices.ContainsFunc(o.Skip, c.matches)
	})
	if len(all) == 0 {
		return nil, errors.New("the options exclude all checks")
	}
	return all, nil
}

func (c Check) matches(pattern string) bool {
	fits, err := path.Match(pattern, c.ID)
	return err == nil && fits || pattern == c.Group()
}

// Run runs checks on the node at addr. It calls report with the results in the order of
// Checks, as soon as they are available. When ctx is canceled, the remaining checks are
// skipped, and the scratch topic is still deleted. Run returns an error if the options
// are invalid or if it cannot connect. All other problems are results.
func Run(ctx context.Context, c *message.Codec, addr string, cfg client.Config, o Options, report func(Result)) (Summary, error) {
	began := time.Now()
	checks, err := Select(o)
	if err != nil {
		return Summary{}, err
	}
	conn, err := client.Dial(ctx, c, addr, cfg)
	if err != nil {
		return Summary{}, err
	}
	conn.Close()
	n := newNode(c, addr, cfg, o)
	n.whole = ctx
	partitions := n.prepare(ctx, checks)
	s := Summary{}
	var results []Result
	n.runAll(ctx, checks, partitions, cmp.Or(o.Parallel, DefaultParallel), func(r Result) {
		s.count(r.Verdict)
		results = append(results, Result{Check: r.Check, Verdict: r.Verdict, Words: r.Words})
		report(r)
	})
	s.Unchecked = n.unchecked(o, results)
	s.Left, s.Took = n.remove(ctx), time.Since(began)
	return s, nil
}

func (s *Summary) count(v Verdict) {
	switch v {
	case OK:
		s.OK++
	case Failed:
		s.Failed++
	case Skipped:
		s.Skipped++
	}
}

func newNode(c *message.Codec, addr string, cfg client.Config, o Options) *node {
	n := &node{codec: c, addr: addr, cfg: cfg, id: -1, write: o.Write, timeout: cmp.Or(o.Timeout, DefaultTimeout), seed: o.Seed, now: o.Now}
	n.cfg.ClientID = cmp.Or(cfg.ClientID, "kscope")
	n.cfg.Timeout = 10 * n.timeout // contexts expire earlier, which identifies the check
	n.mayConnect = o.MayConnect
	if n.mayConnect == nil {
		n.mayConnect = func(string) error { return nil }
	}
	if n.seed == "" {
		var b [4]byte
		rand.Read(b[:]) // never fails
		n.seed = hex.EncodeToString(b[:])
	}
	if n.now.IsZero() {
		n.now = time.Now()
	}
	return n
}

// prepare requests what the checks need to know about the node, and creates or chooses
// the topic. It returns the partitions of checks that need one, by id.
func (n *node) prepare(ctx context.Context, checks []Check) map[string]int {
	n.fetchOffer(ctx)
	n.noTopic = "the node did not return its supported versions: " + n.offerError
	partitions := map[string]int{}
	for _, c := range checks {
		if c.Needs != Nothing {
			partitions[c.ID] = len(partitions)
		}
	}
	if n.offer == nil || len(partitions) == 0 {
		return partitions
	}
	ctx, cancel := context.WithTimeout(ctx, 3*n.timeout)
	defer cancel()
	n.identify(ctx)
	if n.write {
		n.create(ctx, len(partitions))
	} else {
		n.find(ctx)
	}
	return partitions
}

func (n *node) runAll(ctx context.Context, checks []Check, partitions map[string]int, parallel int, report func(Result)) {
	results := make([]chan Result, len(checks))
	for i := range results {
		results[i] = make(chan Result, 1)
	}
	turns := make(chan struct{}, parallel)
	var wg sync.WaitGroup
	wg.Go(func() {
		for i, c := range checks {
			turns <- struct{}{}
			wg.Go(func() {
				results[i] <- n.run(ctx, c, partitions[c.ID])
				<-turns
			})
		}
	})
	for _, r := range results {
		report(<-r)
	}
	wg.Wait()
}

func (n *node) run(ctx context.Context, c Check, partition int) Result {
	began := time.Now()
	if why := n.skipReason(ctx, c); why != "" {
		return Result{Check: c, Verdict: Skipped, Words: why}
	}
	ctx, cancel := context.WithTimeout(ctx, n.timeout)
	defer cancel()
	t := n.try(ctx, strings.ReplaceAll(c.ID, ".", "-"))
	if n.scratch {
		t.topic.partition = partition
	}
	c.run(t)
	t.close()
	t.undoAll(ctx)
	r := Result{Check: c, Verdict: cmp.Or(t.verdict, OK), Words: t.words, Cases: t.cases, Exchanges: t.exchanges(), Took: time.Since(began)}
	if r.Verdict == Failed && errors.Is(context.Cause(ctx), context.Canceled) {
		r.Verdict, r.Words = Skipped, "the run was interrupted"
	}
	return r
}

// skipReason returns why a check cannot run, "" if it can.
func (n *node) skipReason(ctx context.Context, c Check) string {
	switch {
	case ctx.Err() != nil:
		return "the run was interrupted"
	case n.offer != nil && n.refused.Load():
		return "the node no longer accepts connections"
	case c.Needs == Write && !n.write:
		return "it needs --write"
	}
	if why := n.missing(c.APIs); why != "" {
		return why
	}
	if c.Needs != Nothing {
		return n.noTopic
	}
	return ""
}
