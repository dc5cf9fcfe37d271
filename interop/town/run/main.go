package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/interop/town"
)

type options struct {
	town.Durations
	seed                        uint64
	faults, keep, grade, kscope string
	hold, isDay                 bool
	day                         town.Day
}

func main() {
	o := options{Durations: town.DefaultDurations(), day: town.DefaultDay()}
	flag.Uint64Var(&o.seed, "seed", uint64(time.Now().Unix()%100_000), "seed of the town (default: from the time)")
	flag.DurationVar(&o.Learn, "learn", o.Learn, "healthy time in which doctor --watch may warn")
	flag.DurationVar(&o.Quiet, "quiet", o.Quiet, "healthy time after that; with -day, the time before the faults")
	flag.DurationVar(&o.Broken, "broken", o.Broken, "time with the faults")
	flag.StringVar(&o.faults, "faults", "", "names of faults, with commas (default: six from the seed)")
	flag.StringVar(&o.keep, "keep", "", "folder that gets the captures, the truth and all outputs")
	flag.StringVar(&o.grade, "grade", "", "grade the run in this folder again, and replace the outputs that need no cluster")
	flag.StringVar(&o.kscope, "kscope", "", "program to grade (default: build it)")
	flag.BoolVar(&o.hold, "hold", false, "only run a healthy town until Ctrl-C, and print its address")
	flag.BoolVar(&o.isDay, "day", false, "run a quiet day and three faults in a small town, and grade the alerts of Prometheus")
	flag.DurationVar(&o.day.Outage, "outage", o.day.Outage, "with -day, the time for which each of two nodes is away")
	flag.StringVar(&o.day.Alerts, "alerts", o.day.Alerts, "with -day, the file with the rules for Prometheus")
	flag.Parse()
	o.day.Quiet = o.Quiet
	if err := o.run(context.Background(), os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "town:", err)
		os.Exit(1)
	}
}

func (o options) check() error {
	if flag.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q", flag.Arg(0))
	}
	if o.keep != "" && o.grade != "" || o.hold && o.keep+o.grade != "" {
		return errors.New("use only one of -keep, -grade and -hold")
	}
	if o.isDay && o.faults != "" {
		return errors.New("-day has its own faults; remove -faults")
	}
	return o.Durations.Check()
}

func (o options) run(ctx context.Context, out io.Writer) error {
	plan, err := town.NewPlan(o.seed, strings.FieldsFunc(o.faults, func(r rune) bool { return r == ',' })...)
	if err := cmp.Or(err, o.check()); err != nil {
		return err
	}
	if o.grade != "" && town.IsDay(o.grade) {
		return grade(town.GradeDay, o.grade, out)
	}
	if o.isDay {
		plan = town.NewDayPlan(o.seed)
	}
	if o.hold {
		return inTown(ctx, plan, func(t *town.Town) error {
			fmt.Fprintln(out, strings.Join(t.Addrs(), ","))
			return t.Wait()
		})
	}
	dir, err := os.MkdirTemp("", "kscope-town-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	p := town.Program{Dir: cmp.Or(o.grade, o.keep, dir)}
	if o.kscope == "" {
		p.Path, err = tool.Build(ctx, dir)
	} else {
		p.Path, err = exec.LookPath(o.kscope)
	}
	if err != nil {
		return err
	}
	if o.grade != "" {
		fmt.Fprintln(os.Stderr, "report, error and the saved checks run again; the other outputs of doctor and --watch are the kept ones")
	} else if err := o.record(ctx, plan, p); err != nil {
		return err
	}
	if o.isDay {
		return grade(town.GradeDay, p.Dir, out)
	}
	if err := town.Report(ctx, p); err != nil {
		return err
	}
	return grade(town.Grade, p.Dir, out)
}

func (o options) record(ctx context.Context, plan *town.Plan, p town.Program) error {
	if err := os.MkdirAll(p.Dir, 0o755); err != nil {
		return err
	}
	return inTown(ctx, plan, func(t *town.Town) error {
		if o.isDay {
			return t.ObserveDay(p, o.day, os.Stderr)
		}
		return t.Observe(p, o.Durations, os.Stderr)
	})
}

// inTown calls f while a town runs.
func inTown(ctx context.Context, plan *town.Plan, f func(*town.Town) error) error {
	fmt.Fprintln(os.Stderr, "starting the town of seed", plan.Seed)
	t, err := town.Start(ctx, plan)
	if err != nil {
		return err
	}
	defer t.Stop()
	return f(t)
}

// grade prints and saves the rows that a function returns for a folder.
func grade(judge func(dir string) ([]town.Row, error), dir string, out io.Writer) error {
	rows, err := judge(dir)
	if err != nil {
		return err
	}
	var details, table string
	for _, row := range rows {
		if len(row.Details) > 0 {
			details += row.Name + "\n    " + strings.Join(row.Details, "\n    ") + "\n\n"
		}
		table += row.String() + "\n"
	}
	fmt.Fprint(out, details, table)
	if err := os.WriteFile(filepath.Join(dir, "grades.txt"), []byte(details+table), 0o644); err != nil {
		return err
	}
	if slices.ContainsFunc(rows, func(r town.Row) bool { return !r.Passed && !r.Extra }) {
		return errors.New("a goal is missed")
	}
	return nil
}
