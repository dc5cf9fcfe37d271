package town

import (
	"fmt"
	"time"
)

// The faults of a day.
const (
	frozenBroker  = "frozen-broker"  // a node is suspended, and resumes later
	stoppedBroker = "stopped-broker" // a node is shut down in order, and never returns
	deadTenant    = "dead-tenant"    // one of several groups with numbered names is killed
)

// testRole is the role of the service that has a new group each minute.
const testRole = "smoke test"

// NewDayPlan returns the small town of a seed for [Town.ObserveDay].
func NewDayPlan(seed uint64) *Plan {
	const tenants, once = 3, 24 * time.Hour
	p := newPlanner(seed)
	flow := func(role string, r Service) (*Topic, *Service) {
		r.Library = p.fullLibrary()
		t, _, reader := p.flow(role, Topic{Partitions: nodes}, Service{Library: p.fullLibrary(), Every: p.seconds(0.8, 1.5)}, r)
		return t, reader
	}
	shared, _ := flow("steady", Service{Instances: 2})
	_, deployed := flow("rolling deploy", Service{Instances: 3, Period: once})
	deployed.Phase = p.seconds(100, 140)

	test := p.reader(shared, Service{
		Role: testRole, Library: p.fullLibrary(), OwnGroups: true, Period: time.Minute, Length: p.seconds(10, 15),
	})
	test.Phase = p.seconds(35, 45) // the watch has begun by then
	p.add(Test, Service{
		Role: "test", Library: p.fullLibrary(), Group: p.name("-"), Every: time.Second, Batch: 5,
		Period: p.seconds(25, 40), Length: p.seconds(10, 15),
	})

	tenant := func(number int) Service {
		return Service{Role: "tenant", Library: p.fullLibrary(), Group: fmt.Sprint("export-", 10_000_000+number)}
	}
	numbers := p.random.Perm(10_000)[:tenants]
	exported, dead := flow("tenant", tenant(numbers[0]))
	for _, number := range numbers[1:] {
		p.reader(exported, tenant(number))
	}

	order := p.random.Perm(nodes)
	p.Faults = []Fault{
		{Name: deadTenant, Service: dead.Name, Parties: []string{dead.Group}},
		{Name: frozenBroker, Node: order[0]},
		{Name: stoppedBroker, Node: order[1]},
	}
	return p.Plan
}
