package town

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/interop/tool"
)

func TestDayPlan(t *testing.T) {
	first, again, other := NewDayPlan(1), NewDayPlan(1), NewDayPlan(2)
	if asJSON(t, first) != asJSON(t, again) || asJSON(t, first.Services) == asJSON(t, other.Services) {
		t.Error("the seed does not decide the plan")
	}
	numbered := regexp.MustCompile(`^export-\d{8}$`)
	for seed := range uint64(20) {
		p := NewDayPlan(seed)
		tenants, clients := map[string]*Service{}, 0
		for _, s := range p.Services {
			clients += s.Instances
			if numbered.MatchString(s.Group) {
				tenants[s.Group] = s
			}
			if s.Phase+time.Duration(s.Instances-1)*deployStep > DefaultDay().Quiet {
				t.Errorf("seed %d: %q is not done in the quiet part", seed, s.Role)
			}
		}
		dead := tenants[p.Faults[0].Parties[0]]
		if len(tenants) != 3 || dead == nil || dead.Name != p.Faults[0].Service {
			t.Fatalf("seed %d: the fault %+v is not that of one of three tenants", seed, p.Faults[0])
		}
		for _, s := range tenants {
			if s.Topic != dead.Topic || !s.isResident() {
				t.Errorf("seed %d: %s does not read beside %s", seed, s.Group, dead.Group)
			}
		}
		if p.Faults[1].Node == p.Faults[2].Node || clients > 15 {
			t.Errorf("seed %d has %d clients, and the faults %+v", seed, clients, p.Faults)
		}
	}
}

// firing returns an alert with a label that fires from a second on. An end of 0 is none.
func firing(label, value string, from, end int) *alert {
	a := &alert{Labels: map[string]string{"alertname": "Kafka", label: value}, ActiveAt: second(from - 10), Fired: second(from)}
	if end > 0 {
		a.Ended = second(end)
	}
	return a
}

// smallDay returns a day in which each fault has fired once.
func smallDay() *dayTruth {
	return &dayTruth{
		Began: second(0), FirstTest: "smoke-a",
		Plan: Plan{Faults: []Fault{
			{Name: deadTenant, Parties: []string{"export-10004711"}, Began: second(200)},
			{Name: frozenBroker, Parties: []string{"node 2", "broker 2", "controller 2", "127.0.0.1:9092"}, Began: second(200)},
			{Name: stoppedBroker, Parties: []string{"node 3", "broker 3"}, Began: second(600)},
		}},
		Alerts: []*alert{firing("consumergroup", "export-10004711", 800, 0), firing("node", "2", 500, 590), firing("node", "3", 900, 0)},
	}
}

func TestDayAlerts(t *testing.T) {
	add := func(all ...*alert) func(*dayTruth) { return func(d *dayTruth) { d.Alerts = append(d.Alerts, all...) } }
	test := func(name string) *alert { return firing("consumergroup", name, 700, 0) }
	for name, c := range map[string]struct {
		change func(*dayTruth)
		fails  string
	}{
		"the first test":       {add(test("smoke-a")), ""},
		"only pending":         {add(&alert{Labels: map[string]string{"node": "2"}, ActiveAt: second(300)}), ""},
		"the first test twice": {add(test("smoke-a"), test("smoke-a")), quietPart},
		"a later test":         {add(test("smoke-b")), quietPart},
		"a sibling":            {add(test("export-100047110")), quietPart},
		"the restart":          {add(firing("node", "3", 100, 150)), quietPart},
		"another node":         {add(firing("node", "23", 700, 0)), quietPart},
		"a second rule":        {add(test("export-10004711")), deadTenant},
		"the controller":       {add(firing("node", "Controller 2", 500, 590)), frozenBroker},
		"the address":          {add(firing("node", "127.0.0.1:9092", 500, 590)), frozenBroker},
		"no alert":             {func(d *dayTruth) { d.Alerts = d.Alerts[:2] }, stoppedBroker},
		"no end":               {func(d *dayTruth) { d.Alerts[1].Ended = time.Time{} }, frozenBroker},
		"a false end":          {func(d *dayTruth) { d.Alerts[2].Ended = second(950) }, stoppedBroker},
	} {
		d := smallDay()
		c.change(d)
		failed := lists.Where(d.gradeAlerts(), func(r Row) bool { return !r.Passed })
		if got := strings.Join(lists.Map(failed, func(r Row) string { return strings.TrimPrefix(r.Name, "alerts, ") }), ","); got != c.fails {
			t.Errorf("%s: %q has failed, want %q", name, got, c.fails)
		}
	}
}

func TestDayFolder(t *testing.T) {
	dir := t.TempDir()
	if IsDay(dir) {
		t.Error("an empty folder is a day")
	}
	line := func(at int, text string) string { return second(at).Format(time.DateTime) + "  " + text + "\n" }
	output := line(50, "error    broker 3 is down") + line(380, "error    Broker 2 is down") + line(400, "warning  export-10004711 waits for broker 2") +
		line(610, "over     broker 2 was down") + line(780, "error    broker 3 is down") + line(790, "error    broker 3 is down, and broker 2 leads")
	tool.Require(t, os.WriteFile(filepath.Join(dir, dayFile), []byte(asJSON(t, smallDay())), 0o644))
	tool.Require(t, os.WriteFile(filepath.Join(dir, dayWatch), []byte(output), 0o644))
	rows, err := GradeDay(dir)
	tool.Require(t, err)
	got := lists.Map(rows, func(r Row) string { return fmt.Sprint(r.Name, ": ", strings.Split(r.Result, " (")[0]) })
	want := []string{
		"alerts, quiet: 0 for the first test group", "alerts, dead-tenant: 1", "alerts, frozen-broker: 1", "alerts, stopped-broker: 1",
		"lines, quiet: 1 warnings or errors, 0 ends", "lines, dead-tenant: 1 warnings or errors, 0 ends",
		"lines, frozen-broker: 1 warnings or errors, 1 ends", "lines, stopped-broker: 2 warnings or errors, 0 ends",
	}
	if !IsDay(dir) || !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnAlertThatReturnsCountsAgain(t *testing.T) {
	var p prometheus
	state := func(name string, since int) []listedAlert {
		return []listedAlert{{Labels: map[string]string{"node": "2"}, ActiveAt: second(since), State: name}}
	}
	for at, listed := range [][]listedAlert{state("pending", 0), state("firing", 0), state("firing", 0), nil, state("pending", 4)} {
		p.note(listed, second(at))
	}
	if len(p.alerts) != 2 {
		t.Fatalf("got %v, want two alerts", p.alerts)
	}
	if first, again := p.alerts[0], p.alerts[1]; !first.Fired.Equal(second(1)) || !first.Ended.Equal(second(3)) || !again.Fired.IsZero() {
		t.Errorf("got %+v and %+v", *first, *again)
	}
}
