package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/testkit/sim"
)

func main() {
	t := sim.Trial{Sources: sim.Sources()}
	flag.Uint64Var(&t.Seed, "seed", 1, "`number` that determines the flows and the stories")
	flag.IntVar(&t.Flows, "flows", 200, "`number` of flows")
	flag.DurationVar(&t.Length, "for", 24*time.Hour, "`time` for which each flow is observed")
	flag.DurationVar(&t.Interval, "interval", time.Minute, "`time` between the rounds of a watch")
	flag.Func("sources", fmt.Sprint("comma-separated `list` of some of ", t.Sources), func(list string) (err error) {
		t.Sources, err = parseSources(list)
		return err
	})
	stories := flag.Int("stories", 100, "`number` of stories")
	mistakes := flag.Bool("mistakes", false, "list the missed faults, the needless warnings and the mistakes in stories")
	exempt := flag.Bool("ungraded", false, "list the faults that are not graded")
	flow := flag.Int("flow", -1, "show the course of the flow with this `number` instead")
	story := flag.Int("story", -1, "show the story with this `number` instead, with the text of each view")
	asJSON := flag.Bool("json", false, "with -story, show the JSON of each view instead of its text")
	hasCluster := flag.Bool("cluster", false, "give the stories three brokers, and steps of the cluster")
	step := flag.String("step", "", "only tell the stories that have a step of the cluster with this `text` in its name")
	flag.Parse()
	var options []sim.Option
	if *hasCluster || *step != "" {
		options = append(options, sim.WithCluster)
	}
	debug.SetGCPercent(400) // the heap is small, and collecting it would take a fifth of the time
	var err error
	switch {
	case t.Interval < time.Second || t.Length < t.Interval || t.Length > sim.MaxLength:
		err = fmt.Errorf("-interval must be at least 1s, and -for between that and %v", sim.MaxLength)
	case *story >= 0:
		err = showStory(sim.DrawStory(t.Seed, uint64(*story), options...), *asJSON)
	case *flow >= 0:
		err = t.Course(os.Stdout, sim.NewLab(), *flow)
	default:
		err = errors.Join(gradeFlows(t, *mistakes, *exempt), gradeStories(t.Seed, *stories, *step, *mistakes, options))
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

func gradeFlows(t sim.Trial, mistakes, exempt bool) error {
	if t.Flows <= 0 {
		return nil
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

func gradeStories(seed uint64, n int, step string, mistakes bool, options []sim.Option) (err error) {
	if n <= 0 {
		return nil
	}
	var all sim.Stories
	if step != "" {
		all, err = sim.TellStoriesWith(seed, n, step)
	} else {
		all, err = sim.TellStories(seed, n, options...)
	}
	if err == nil && mistakes {
		err = all.WriteMistakes(os.Stdout)
	}
	if err != nil {
		return err
	}
	fmt.Println()
	return all.Write(os.Stdout)
}

func showStory(p sim.Plan, asJSON bool) error {
	s, err := sim.NewLab().Tell(p)
	return errors.Join(err, s.Write(os.Stdout, asJSON))
}
