package report

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/forest"
	"github.com/kscope/kscope/internal/dev/testkit/state"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/incident"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

// twoGroups is the traffic of two groups that share one topic, and of a producer.
const twoGroups = `app join billing assigned=orders/0
	app commit orders/0=0
	spy join audit assigned=orders/0,1
	spy commit orders/0=0 group=audit
	shop produce refunds/0`

func focusedOn(t *testing.T, o Focus, statements string) *Report {
	t.Helper()
	r := New(codec, codec.Catalog.Latest())
	r.SetFocus(o)
	feed.Packets(t, codec, state.Play(t, codec, statements), r)
	return r
}

func filter(t *testing.T, text string) *row.Filter {
	t.Helper()
	f, err := row.NewFilter(codec, text)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func rulesOf(all finding.Incidents) string {
	return strings.Join(lists.Map(all.Rows(), func(f finding.Row) string { return f.Rule }), " ")
}

func TestSelectionNeedsAllOfItsNames(t *testing.T) {
	const disjoint = "no group or client fits all of the selected names together"
	for _, test := range []struct{ group, topic, client, filter, groups, gap string }{
		{groups: "audit billing"},
		{group: "bill*", groups: "billing"},
		{group: "zzz", gap: `no group "zzz" was seen`},
		{topic: "refunds"},
		{client: "spy", groups: "audit"},
		{group: "billing", client: "app", groups: "billing"},
		{group: "billing", client: "spy", gap: disjoint},
		{group: "billing", topic: "refunds", gap: disjoint},
		{filter: "billing", groups: "billing"},
		{filter: "zzz"},
	} {
		r := focusedOn(t, Focus{}, twoGroups)
		o := Focus{Groups: strings.Fields(test.group), Topics: strings.Fields(test.topic), Clients: strings.Fields(test.client)}
		if test.filter != "" {
			o.Filter = filter(t, test.filter)
		}
		r.SetFocus(o) // after the traffic, which was not filtered
		groups := strings.Join(lists.Map(r.Groups(), func(g Group) string { return g.Name }), " ")
		if gap := strings.Join(r.Unmatched(), "; "); groups != test.groups || gap != test.gap {
			t.Errorf("%+v: got %q and %q", test, groups, gap)
		}
	}
}

func TestWordInARecordSelectsItsClient(t *testing.T) {
	app := partiesOf(party{client: "app", host: "a"})
	for name, test := range map[string]struct {
		client, host   string
		earlier        int
		rejected, want bool
	}{
		"same client":       {client: "app", host: "a", want: true},
		"unknown client id": {host: "a", want: true},
		"other client":      {client: "spy", host: "a"},
		"other host":        {client: "app", host: "b"},
		"no match":          {client: "app", host: "a", rejected: true},
		"too many clients":  {client: "app", host: "a", earlier: mostMatched},
	} {
		o := focus{Focus: Focus{Filter: filter(t, "invoice")}, matched: map[party]bool{}}
		for i := range test.earlier {
			o.matched[party{host: fmt.Sprint(i)}] = true
		}
		x := traffic.Event{Rejected: test.rejected}
		x.ClientID, x.Host = test.client, test.host
		o.notice(&x)
		if o.includes(app) != test.want {
			t.Errorf("%s: want %t", name, test.want)
		}
	}
}

func TestOnlyGroupsOfSelectedClientsAreRemembered(t *testing.T) {
	for client, want := range map[string]int{"": 0, "shop": 0, "app": 1} {
		r := focusedOn(t, Focus{Clients: strings.Fields(client)}, twoGroups)
		r.flows(nil)
		if len(r.focus.members) != want {
			t.Errorf("%q: got %v", client, r.focus.members)
		}
	}
}

func TestSelectionAppliesToFindingsAndToTheBaseline(t *testing.T) {
	all := forest.Of([]finding.Finding{
		{Rule: "stalled", Subject: finding.Subject{Group: "billing"}},
		{Rule: "stuck", Subject: finding.Subject{Group: "audit"}},
		{Rule: "node-down", Subject: finding.Subject{Node: "1"}},
	}...)
	r := focusedOn(t, Focus{Groups: []string{"billing"}, Baseline: incident.NewBaseline(all)}, twoGroups)
	if got := rulesOf(r.focused(&result{incidents: all}).incidents); got != "stalled node-down" {
		t.Errorf("incidents: got %q", got)
	}
	if got := rulesOf(r.focused(&result{}).gone); got != "stalled node-down" {
		t.Errorf("gone: got %q", got)
	}
	r.focus.Omits = func(s finding.Subject) bool { return s.Node != "" }
	if got := rulesOf(r.focused(&result{}).gone); got != "stalled" {
		t.Errorf("gone from a source without nodes: got %q", got)
	}
}

func TestAllowanceIsUsedIfAnyFindingFits(t *testing.T) {
	r := focusedOn(t, Focus{Allowed: []incident.Allowance{{Rule: "stalled"}, {Rule: "stuck"}}}, "app metadata")
	r.result = r.focused(&result{incidents: forest.Of([]finding.Finding{{Rule: "stalled"}, {Rule: "throttled"}}...)})
	if got := fmt.Sprint(r.Unused()); got != "[stuck]" {
		t.Errorf("got %s", got)
	}
}

func TestSelectionKeepsCausesAndTheEffectsOfItsParty(t *testing.T) {
	all := forest.Of([]finding.Finding{
		{Rule: "outage", Severity: finding.Warning, Subject: finding.Subject{Node: "1"}},
		{Rule: "flood", Parent: forest.After("outage"), Subject: finding.Subject{Client: "app"}},
		{Rule: "load", Parent: forest.After("flood"), Subject: finding.Subject{Node: "2"}},
		{Rule: "lag", Parent: forest.After("load"), Subject: finding.Subject{Group: "billing"}},
		{Rule: "flood", Parent: forest.After("flood"), Subject: finding.Subject{Client: "shop"}},
		{Rule: "hint", Severity: finding.Notice, Subject: finding.Subject{Client: "tool"}},
	}...)
	for name, want := range map[string]string{
		"1": "outage, 0 outside", "2": "outage flood load, 0 outside",
		"app": "outage flood load lag, 0 outside", "tool": "hint, 1 outside",
	} {
		kept, outside := narrow(all, func(f *finding.Finding) bool { return slices.Contains(f.Subject.Names(), name) })
		if got := fmt.Sprintf("%s, %d outside", rulesOf(kept), outside); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
