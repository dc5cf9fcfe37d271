package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/testkit/sim"
)

func main() {
	t := sim.Trial{Sources: sim.Sources()}
	flag.Uint64Var(&t.Seed, "seed", 1, "`number` that determines the flows")
	flag.IntVar(&t.Flows, "flows", 200, "`number` of flows")
	flag.DurationVar(&t.Length, "for", 24*time.Hour, "`time` for which each flow is observed")
	flag.DurationVar(&t.Interval, "interval", time.Minute, "`time` between the rounds of a watch")
	flag.Func("sources", fmt.Sprint("comma-separated `list` of some of ", t.Sources), func(list string) (err error) {
		t.Sources, err = parseSources(list)
		return err
	})
	mistakes := flag.Bool("mistakes", false, "list the missed faults and the needless warnings")
	exempt := flag.Bool("ungraded", false, "list the faults that are not graded")
	story := flag.Int("story", -1, "show the course of the flow with this `number` instead")
	audited := flag.Int("audited", 100, "`number` of further flows with outages, whose statements are compared with their journals")
	flag.Parse()
	err := run(t, *story, *mistakes, *exempt)
	if err == nil && *story < 0 {
		err = audit(t.Seed, *audited)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "simulate:", err)
		os.Exit(1)
	}
}

func parseSources(list string) (all []sim.Source, err error) {
	for name := range strings.SplitSeq(list, ",") {
		if !slices.Contains(sim.Sources(), sim.Source(name)) {
			return nil, fmt.Errorf("unknown source %q", name)
		}
		all = append(all, sim.Source(name))
	}
	return all, nil
}

func run(t sim.Trial, story int, mistakes, exempt bool) error {
	if t.Interval < time.Second || t.Length < t.Interval || t.Length > sim.MaxLength {
		return fmt.Errorf("-interval must be at least 1s, and -for between that and %v", sim.MaxLength)
	}
	if story >= 0 {
		return t.Story(os.Stdout, sim.NewLab(), story)
	}
	score, err := t.Run(sim.NewLab())
	if err == nil && mistakes {
		err = score.WriteMistakes(os.Stdout)
	}
	if err == nil && exempt {
		err = score.WriteExempt(os.Stdout)
	}
	if err != nil {
		return err
	}
	return score.Write(os.Stdout, t.Sources)
}

func audit(seed uint64, flows int) error {
	a, err := sim.NewLab().Audit(seed, flows)
	if err != nil {
		return err
	}
	fmt.Println()
	return a.Write(os.Stdout)
}
