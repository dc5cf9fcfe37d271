package town

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"
)

func mustPlan(t *testing.T, seed uint64, faults ...string) *Plan {
	t.Helper()
	p, err := NewPlan(seed, faults...)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	data, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(data) + "\n"
}

func TestSeedDecides(t *testing.T) {
	first, again, other := mustPlan(t, 1), mustPlan(t, 1), mustPlan(t, 2)
	if asJSON(t, first) != asJSON(t, again) {
		t.Error("one seed has two plans")
	}
	if asJSON(t, first.Services) == asJSON(t, other.Services) {
		t.Error("two seeds have the same services")
	}
	if asJSON(t, first.Services) != asJSON(t, mustPlan(t, 1, deadlock).Services) {
		t.Error("the healthy town depends on its faults")
	}
}

func TestPopulation(t *testing.T) {
	for seed := range uint64(10) {
		p := mustPlan(t, seed)
		groups, networks := map[string]bool{}, map[string]bool{}
		clients, writes := 0, 0.0
		for _, s := range p.Services {
			clients += s.Instances
			networks[s.Network] = true
			if s.Group != "" {
				groups[s.Group] = true
			}
			if s.Kind == Producer {
				writes += float64(s.Instances) / s.Every.Seconds()
			}
			if s.Commits > 0 && s.Instances > 1 {
				t.Errorf("seed %d: %s would commit partitions that it has lost", seed, s.Role)
			}
		}
		if len(groups) < 55 || len(groups) > 69 || clients < 115 || clients > 143 || writes > 36 {
			t.Errorf("seed %d: %d groups, %d clients, %.0f writes a second", seed, len(groups), clients, writes)
		}
		if len(networks) != len(p.Services) {
			t.Errorf("seed %d: %d services have %d networks", seed, len(p.Services), len(networks))
		}
		t.Logf("%d topics, %d groups, %d clients", len(p.Topics), len(groups), clients)
	}
}

func TestFaultsAreDrawn(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(10) {
		p := mustPlan(t, seed)
		for _, f := range mustPlan(t, seed^1).Faults {
			if slices.ContainsFunc(p.Faults, func(own Fault) bool { return own.Name == f.Name }) {
				t.Errorf("seeds %d and %d both have %s", seed, seed^1, f.Name)
			}
		}
		if len(p.Faults) != faultsPerRun {
			t.Errorf("seed %d: %d faults", seed, len(p.Faults))
		}
		for _, f := range p.Faults {
			drawn[f.Name] = true
		}
	}
	if len(drawn) != 16 {
		t.Errorf("drawn: %v, want 16 faults", drawn)
	}
	for _, names := range [][]string{{"flood"}, {deadlock, deadlock}} {
		if _, err := NewPlan(1, names...); err == nil || !strings.Contains(err.Error(), poisonRecord) {
			t.Errorf("%v: error %v, want the list of faults", names, err)
		}
	}
}

func TestFaultsBecomeDue(t *testing.T) {
	d := DefaultDurations()
	for seed := range uint64(300) {
		faults := mustPlan(t, seed).Faults
		for i, f := range faults {
			if due := time.Duration(i)*d.stagger(len(faults)) + f.Due; due > d.Broken-doctorTime {
				t.Errorf("seed %d: %s is due after %s, too late for the last check", seed, f.Name, due)
			}
		}
	}
}

func TestMisspeltNamesAreMissing(t *testing.T) {
	words := strings.Fields(firstWords)
	for _, word := range words {
		if slices.Contains(words, misspell(word)) {
			t.Errorf("%s becomes %s, which can exist", word, misspell(word))
		}
	}
}
