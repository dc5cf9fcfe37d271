package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/bounded"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/prose/near"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

func accessRules() []*rule {
	return []*rule{
		{
			name: "not-authorized", severity: failure, cause: "topic-acl", find: notAuthorized, rows: true,
			errors: []string{"TOPIC_AUTHORIZATION_FAILED", "GROUP_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"},
			about:  "A request is refused because an ACL is missing.",
		},
		{
			name: "unknown-topic", severity: failure, cause: "unknown-topic", find: unknownTopic, rows: true,
			errors: []string{"UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID"}, follows: []string{nodeDown},
			about: "A topic or partition is unknown, and does not appear later. Topics with a similar name are suggested.",
		},
		{
			name: "no-coordinator", severity: failure, cause: "no-coordinator", find: noCoordinator, rows: true,
			errors: []string{"COORDINATOR_NOT_AVAILABLE"}, follows: []string{nodeDown, "no-leader"},
			about: "A client gets COORDINATOR_NOT_AVAILABLE three times, and for 8 s or without a success afterwards.",
		},
	}
}

// upstream are the rules that let any request fail.
func upstream() []string {
	return []string{
		"refused-version", "tls-failed", "authentication-rejected", "authentication-missing", "authentication-expired", "shared-address",
		"unreachable-address", nodeDown, "no-leader", "slow-follower", "not-enough-replicas", "no-coordinator",
	}
}

func requestRules() []*rule {
	return []*rule{
		{
			name: "idle-drop", severity: warning, cause: "idle-connection-dropped", find: idleDrop, follows: []string{"authentication-expired", nodeDown},
			about: "The first request after 5 s without traffic gets no response, but the broker uses other connections.",
		},
		{
			name: "failing-requests", severity: warning, find: failingRequests, rows: true,
			follows: append([]string{"producer-fenced", "transaction-timeout", "slow-poll", "session-expired", "duplicate-instance-id", "rebalance-loop", "unknown-topic"}, upstream()...),
			about: "Any other error. One is enough if it is fatal. A retriable one must come three times and last 8 s or have no success after it, " +
				"or affect 1 % of the requests of its client over 10 s.",
		},
		{
			name: "resent-batches", severity: warning, cause: "duplicates", find: resentBatches, follows: []string{nodeDown, "idle-drop", "slow-follower"},
			about: "A producer without idempotence sends a batch again that the broker has stored, or may have.",
		},
		{
			name: "unanswered", severity: warning, cause: "request-timeout", find: unanswered, follows: append(upstream(), "resent-batches"),
			about: "A request gets no response for 2 s beyond the time that it allows, or a broker closes the connection instead.",
		},
		{
			name: "retries-without-pause", severity: warning, cause: "retry-storm",
			follows: append([]string{"failing-requests", "stale-leader", "unknown-topic"}, upstream()...),
			about:   "A client repeats a request within 50 ms of a retriable error, 10 times. It is a notice below 100 times.",
			count:   &counter{text: "{who} repeated failed requests {times} without a pause: {what}", least: 10, start: retriesWithoutPause, finish: fewRetries},
		},
		{
			name: "throttled", severity: warning, cause: "throttled", rows: true, errors: []string{"THROTTLING_QUOTA_EXCEEDED"},
			about: "A response has a throttle time.",
			count: &counter{text: "a quota delayed {who} {times}, in {what}", start: throttled, finish: throttleTime},
		},
	}
}

// lasting is how long a retriable error must last. It takes a busy cluster several seconds to create
// the internal topics for the first consumer.
const lasting = 8 * time.Second

// starting is how long clients may wait at their start for topics that others, or the cluster, create.
const starting = 30 * time.Second

// failures returns the failures of clients that the current rule explains.
func (q *inquiry) failures() []*model.Failure {
	return where(q.Failures(), func(x *model.Failure) bool {
		return slices.Contains(q.rule.errors, x.Error) && (!x.Client.IsNode || q.isFatal(x))
	})
}

func (q *inquiry) isFatal(x *model.Failure) bool {
	return q.report.codec.Catalog.ErrorKind(x.Error, x.APIs[0]) == catalog.FatalError
}

// isEssential reports whether a failure keeps a producer or consumer from working. Tools often try
// requests that may fail.
func (q *inquiry) isEssential(x *model.Failure) bool {
	return x.Client.IsNode || slices.ContainsFunc(x.APIs, q.IsEssential)
}

// persists reports whether a retriable error is more than a client gets in normal operation.
func (q *inquiry) persists(x *model.Failure) bool {
	return x.Count >= 3 && (x.Longest >= lasting || !x.Recovered && x.Longest >= 2*time.Second)
}

// failed adds a finding about a failure.
func (q *inquiry) failed(x *model.Failure, format string, args ...any) *entry {
	f := q.add(&x.Evidence, x.Client, format, args...)
	f.Subject.Group, f.Subject.Transaction, f.Subject.Topic = x.Group, x.Transaction, x.Topic
	if len(x.Partitions) == 1 {
		f.at(model.Place{Topic: x.Topic, Index: x.Partitions[0]})
	}
	if len(x.Brokers) == 1 {
		f.on(x.Brokers[0])
	}
	end := ""
	if x.Recovered && !q.isFatal(x) {
		end = ", and succeeded afterwards"
	}
	f.say("%s failed %s%s", prose.List(x.APIs), howOften(&x.Evidence), end)
	if x.Message != "" {
		f.say("The broker's message is: %s", strings.TrimSuffix(x.Message, "."))
	}
	return f
}

// target returns what a failure is about: "orders/0 in group billing". It is "" if there is nothing.
func target(x *model.Failure) string {
	var parts []string
	if len(x.Partitions) > 0 {
		parts = append(parts, places(each(x.Partitions, func(i int32) model.Place { return model.Place{Topic: x.Topic, Index: i} })))
	} else if x.Topic != "" {
		parts = append(parts, "topic "+x.Topic)
	}
	if x.Group != "" {
		parts = append(parts, "group "+x.Group)
	} else if x.Transaction != "" {
		parts = append(parts, "transactional id "+x.Transaction)
	}
	return strings.Join(parts, " in ")
}

func notAuthorized(q *inquiry) {
	for _, x := range q.failures() {
		who, what := describe(x.Client), target(x)
		if x.Client.User != "" {
			who = "user " + x.Client.User + " of " + who
		}
		switch kind, _, _ := strings.Cut(x.Error, "_"); {
		case kind == "GROUP" && x.Group != "":
			what = "group " + x.Group
		case kind == "TOPIC" && x.Topic != "":
			what = "topic " + x.Topic
		case kind == "TRANSACTIONAL" && x.Transaction != "":
			what = "transactional id " + x.Transaction
		case kind == "CLUSTER" || what == "":
			what = prose.List(x.APIs)
		}
		f := q.failed(x, "%s is not authorized for %s (%s)", who, what, x.Error)
		if c, ok := q.report.causes.ForError(x.Error); ok {
			f.Cause = c.ID
		}
		if !q.isEssential(x) {
			f.Severity = warning
		}
	}
}

func unknownTopic(q *inquiry) {
	var names []string
	for _, x := range q.failures() {
		t := q.Topic(x.Topic)
		exists := t != nil && t.Partitions.Known() && t.Partitions.At.After(x.Last)
		if p := q.Partition(model.Place{Topic: x.Topic}); p != nil && len(x.Partitions) == 0 && p.End.At.After(x.Last) {
			exists = true // the client may have asked another broker, which the traffic lacks
		}
		if x.Topic == "" || (x.Recovered || exists) && x.Longest < lasting {
			continue
		}
		text := "%s asks for %s, which does not exist (%s)"
		if x.Recovered || exists {
			text = "%s asked for %s, which did not exist until later (%s)"
		}
		f := q.failed(x, text, describe(x.Client), target(x), x.Error)
		if names == nil {
			names = each(where(q.Topics(), func(t *model.Topic) bool { return t.Partitions.Known() }), func(t *model.Topic) string { return t.Name })
		}
		if t != nil && t.Partitions.Known() && len(x.Partitions) > 0 {
			f.say("The topic had %s at %s", count(t.Partitions.V, "partition"), clock(t.Partitions.At))
		} else if len(q.found) < 1000 { // each comparison takes a while
			if similar := where(near.Some(x.Topic, names, 3), func(name string) bool { return name != x.Topic }); len(similar) > 0 {
				f.say("The cluster has a topic with a similar name: %s", prose.List(similar))
			}
		}
		switch {
		case !q.isEssential(x) || x.Count == 1 && q.Now.Sub(x.Last) < time.Second || (x.Recovered || exists) && x.Longest < starting:
			f.Severity = notice
		case x.Recovered || exists:
			f.Severity = warning
		}
	}
}

func noCoordinator(q *inquiry) {
	for _, x := range q.failures() {
		if !q.persists(x) && (x.Recovered || x.Count < 5 || !slices.Contains(x.APIs, "FindCoordinator")) {
			continue
		}
		f := q.failed(x, "%s finds no coordinator for %s (%s)", describe(x.Client), cmp.Or(target(x), "its group"), x.Error)
		if n := len(where(q.Nodes(), (*model.Node).Present)); n > 0 && n < 3 && !x.Recovered {
			f.say("The cluster has %s, but the internal topics of coordinators have a replication factor of 3 by default", count(n, "broker"))
		}
		if x.Recovered && x.Longest < starting {
			f.Severity = notice
		} else if x.Recovered {
			f.Severity = warning
		}
	}
}

func failingRequests(q *inquiry) {
	explained := map[string]bool{}
	for _, r := range q.report.rules {
		for _, name := range r.errors {
			explained[name] = explained[name] || r.rows || q.report.provided&traffic.Messages != 0
		}
	}
	for _, x := range q.Failures() {
		severity, ok := q.judge(x)
		if !ok || explained[x.Error] && !q.missed[x] {
			continue
		}
		about := prose.List(x.APIs)
		if t := target(x); t != "" {
			about += " for " + t
		}
		f := q.failed(x, "%s of %s requests of %s failed with %s: %s", number(x.Count), number(x.Client.Requests), describe(x.Client), x.Error, about)
		f.Severity = severity
		if c, ok := q.report.causes.ForError(x.Error); ok {
			f.Cause = c.ID
		} else {
			known, _ := q.report.codec.Catalog.ErrorByName(x.Error)
			f.Remedy = cmp.Or(known.Meaning, "This error code is unknown. Look it up in the documentation of the broker.")
		}
	}
}

// judge returns the severity of a failure that no other rule explains; ok is false if it is normal.
func (q *inquiry) judge(x *model.Failure) (s finding.Severity, ok bool) {
	switch fatal := q.isFatal(x); {
	case fatal && x.Client.IsNode && x.Span() < time.Second && q.Now.Sub(x.Last) > 2*time.Second:
		return notice, true // nodes repeat a request until it succeeds or is obsolete, as in an election
	case fatal && q.isEssential(x):
		return failure, true
	case fatal && x.Count < 3:
		return notice, true
	case fatal:
		return warning, true
	case x.Client.IsNode:
		return notice, false
	case q.persists(x), x.Count >= 10 && x.Span() >= 10*time.Second && x.Count*100 >= x.Client.Requests:
		return warning, true
	case !x.Recovered && x.Records > 0 && q.Now.Sub(x.Last) > time.Second: // the producer has given up
		return warning, true
	}
	return notice, x.Count >= 10
}

// pause is what clients should wait at least before they try again. The default of
// retry.backoff.ms is 100 ms, of which KIP-580 takes up to 20 % off.
const pause = 50 * time.Millisecond

// retriesWithoutPause looks for requests that follow the failure of a similar one immediately.
// After a fatal error, the next request is not a retry.
func retriesWithoutPause(r *Report, t *tally) watcher {
	type attempt struct {
		conn int
		api  string
	}
	type failed struct {
		name, about string
		at          time.Time
	}
	last := bounded.New[attempt, failed](maxCases)
	return watcher{exchange: func(e *event) {
		if !e.Failed() || r.codec.Catalog.ErrorKind(e.Failure[0], e.API) != catalog.RetriableError {
			return
		}
		before, _ := last.At(attempt{e.Conn, e.API})
		now := failed{e.Failure[0], strings.Join(slices.Concat(e.Topic, e.Group, e.Detail), ","), e.End()}
		if before.name == now.name && before.about == now.about && e.At.After(before.at) && e.At.Sub(before.at) < pause {
			e.hit(t, e.API+" with "+now.name)
		}
		*before = now
	}}
}

func fewRetries(f *entry, c *evidence) {
	if c.Count < 100 {
		f.Severity = notice
	}
}

func throttled(_ *Report, t *tally) watcher {
	return watcher{exchange: func(e *event) {
		if e.Throttle > 0 {
			c := e.hit(t, e.API)
			c.sum, c.max = c.sum+e.Throttle, max(c.max, e.Throttle)
		}
	}}
}

func throttleTime(f *entry, c *evidence) {
	f.say("The throttles add up to %s; the longest was %s", duration(c.sum), row.DurationText(int64(c.max)))
}
