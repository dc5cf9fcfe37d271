package exam

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
)

// Place is where a capture is taken.
type Place string

// The places.
const (
	AtClient    Place = "client"  // the clients that notice the fault
	AtBrokers   Place = "brokers" // all three
	AtOneBroker Place = "one-broker"
)

// Case is a combination that a Site can run.
type Case struct {
	Seed    uint64 // of the exam
	Number  int
	Fault   string
	Library string
	Place   Place
	Late    bool // the capture begins while the clients work
}

// Name returns the name of the case's files, without an extension.
func (c Case) Name() string { return fmt.Sprintf("%d-%02d-%s", c.Seed, c.Number, c.Fault) }

// Matches reports whether a pattern matches the name or the area of the case's fault.
func (c Case) Matches(pattern *regexp.Regexp) bool {
	f, _ := findFault(c.Fault)
	return f.matches(pattern)
}

func (f fault) matches(pattern *regexp.Regexp) bool {
	return pattern.MatchString(f.name) || pattern.MatchString(f.area)
}

// Plan returns cases for the faults whose name or area matches a pattern. No fault recurs before all
// have had their turn. If runs is 0, each has one.
func Plan(seed uint64, runs int, pattern *regexp.Regexp) ([]Case, error) {
	random := rand.New(rand.NewPCG(seed, 0))
	var sick, well deck
	for _, f := range faults() {
		switch {
		case !f.matches(pattern):
		case f.area == healthy:
			well.all = append(well.all, f)
		default:
			sick.all = append(sick.all, f)
		}
	}
	if len(sick.all)+len(well.all) == 0 {
		return nil, fmt.Errorf("no fault or area matches %q", pattern)
	}
	if runs == 0 {
		runs = len(sick.all) + len(well.all)
		if len(sick.all) > 0 && len(well.all) > 0 {
			runs = max(len(sick.all)*4/3, 4)
		}
	}
	var cases []Case
	for number := 1; number <= runs; number++ {
		from := &sick
		if len(sick.all) == 0 || number%4 == 0 && len(well.all) > 0 {
			from = &well
		}
		c := combine(random, from.draw(random))
		c.Seed, c.Number = seed, number
		cases = append(cases, c)
	}
	return cases, nil
}

func combine(random *rand.Rand, f fault) Case {
	libraries, places := f.libraries, []Place{AtClient, AtBrokers, AtOneBroker}
	if libraries == nil {
		libraries = allLibraries()
	}
	if f.spread {
		places = places[:2]
	}
	if f.unsent {
		places = places[:1]
	}
	return Case{Fault: f.name, Library: libraries[random.IntN(len(libraries))], Place: places[random.IntN(len(places))], Late: random.IntN(2) == 0}
}

// deck returns faults in random order, and is shuffled again when it is empty.
type deck struct{ all, left []fault }

func (d *deck) draw(random *rand.Rand) fault {
	if len(d.left) == 0 {
		d.left = slices.Clone(d.all)
	}
	i := random.IntN(len(d.left))
	f := d.left[i]
	d.left = slices.Delete(d.left, i, i+1)
	return f
}
