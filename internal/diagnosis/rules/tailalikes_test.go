package rules_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/dev/testkit/variant"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

func TestAlikeTails(t *testing.T) {
	const events = "repeat 4 | write orders/1 | write orders/1 age=1m | end | "
	const brief = "repeat 3 as i | write orders/0 producer={{3 * t + i}} | end | "
	const pool = "repeat 9 as i | write orders/1 producer={{100 + 9 * t + i}} sequence=9 | end"
	again := dated + "}} | " + dated + " + 9}}"
	for rule, cases := range map[string][]tailCase{
		"throttled": {
			{"behind near a quota", "", writeQuota(2400), queued, "warning"},
			{"event times", "", events + writeQuota(2000), queued, "none"},
		},
		"producer-per-record": {
			{"few among many", "", "", brief + pool, "none"},
			{"a start", "", "", "if t == 10 | repeat 36 as i | write orders/0 producer={{i}} | end | end", "none"},
		},
		"records-rewritten": {
			{"over", "", "repeat 12 every 1s as t | " + again + " | end", "", "none"},
			{"retries", "", "", again + " header=kafka_dlt-original-topic=refunds;kafka_dlt-exception-fqcn=Oops", "notice"},
		},
		"dead-letters": {
			{"name and headers", "", `let other = "dlq"`, strings.Replace(letters, "refunds", "dlq", 1) + " n=2",
				"warning"},
		},
	} {
		for _, c := range cases {
			state.Check(t, reportNames(c.report(t)), fmt.Sprintf("found(%q) => %s", rule, c.want), c.name)
		}
	}
}

func TestHistoryListsTheActiveGroupsOfTheSelection(t *testing.T) {
	var h *traffic.History
	var s traffic.Summary
	onlyJoins := func() {
		h.Groups[0].Cursors, h.Groups[0].Changes = nil, []traffic.GroupChange{{At: pastTime(50), Whole: true}}
	}
	variant.Check(t, func() {
		h, s = pastCase{}.history(), traffic.Summary{}
		s.Topics, h.Step = map[string]bool{"orders": true}, time.Hour
	}, func() any {
		r := newReport()
		r.Adapt(traffic.Everything | traffic.Visits)
		if err := r.Round(&traffic.Round{Began: h.To, Ended: h.To, History: h}, &s); err != nil {
			t.Fatal(err)
		}
		return len(r.History().Groups)
	}, "1", variant.Changes{
		"0: an idle group": func() {
			u := h.Groups[0].Cursors[0]
			u.Commits = u.Commits[:1]
		},
		"0: no offset in the topics": func() { onlyJoins() },
		"1: no offset and no selection": func() {
			onlyJoins()
			s.Topics = nil
		},
	})
}

func TestQuotaOfAUserIsAGuessUnlessItNamesTheClient(t *testing.T) {
	const rounds = `wait 10m
	repeat 11 every 2s
		tool call ListGroups@4
		tool metadata orders
		tool members app=orders/0,1
		tool committed orders/0={{20 * i}} orders/1=5
		tool offsets orders/0={{500 + 60 * i}} orders/1=5
	end`
	named := func(name string) model.QuotaName { return model.QuotaName{Kind: model.NamedQuota, Name: name} }
	anyClient := model.QuotaName{Kind: model.DefaultQuota}
	for question, quotas := range map[string][]model.Quota{
		`says("throttled", "seems") => false`: {{User: named("ann"), Client: named("app"), Rate: 1000}},
		`says("throttled", "seems") => true`:  {{User: named("ann"), Rate: 9e6}, {Client: anyClient, Rate: 1000}},
		`says("throttled", "bob") => true`:    {{User: named("ann"), Rate: 1100}, {User: named("bob"), Rate: 1000}},
		`found("throttled") => none`:          {{Client: anyClient, Rate: 2800}},
	} {
		r := newReport()
		sink := asking(r, `{"Backlog":{"Method":"fetch","OffsetBytes":100}}`)
		feed.Packets(t, codec, state.Play(t, codec, rounds), sink)
		r.Inspect(func(c *model.Cluster) { c.Quotas = quotas })
		state.Check(t, reportNames(r), question, t.Name())
	}
}
