package trafficcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/base/text/term"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/records/recordlist"
	"github.com/kscope/kscope/internal/testers/drill"
	"github.com/kscope/kscope/proxy"
)

type drillFlags struct {
	proxyFlags
	only   []string
	seed   uint64
	junit  string
	wait   time.Duration
	hide   bool
	reveal bool
}

const drillHelp = `Drill tests whether an application loses records when Kafka misbehaves. It starts
a proxy for the cluster and then the program, with the address of the proxy in
the place of {} and in KAFKA_BOOTSTRAP_SERVERS. One after the other, the proxy
shows the program what real clusters do:

%s
The program should write or read all the time, as it does in production. It is
started again if it ends or does not recover, and stopped after the last drill;
its output goes to stderr. Without a command, drill prints the address and waits
for clients. The cluster is not changed, except by what the program does.

A marker and an aborted record each need an offset, so they take the place of real
records, which the program then misses. These two drills therefore only run with
--hide-records, or if --only names them. Whether a library delivers such records
shows only if the program writes a record to another topic for each one it reads.

The verdicts follow when the program has stopped. Each drill passes, fails, or
does not apply. It fails if records are lost, duplicated or reordered, or if a
group, transactional id or written topic does not advance again. Its result is
"not known" if kscope cannot count the records, for example because they can
have expired in the producer before they were sent. A second line states whether the
conduct is required or recommended, with its source and its exchanges. A
recommendation alone fails no drill.

Exit codes: 0 all applicable drills passed, 1 a drill failed, its result is not
known, or none applied, 2 any other error.`

func (a *App) drillCommand() *cobra.Command {
	f := drillFlags{wait: time.Minute}
	cmd := &cobra.Command{
		Use:   "drill ADDR [-- COMMAND [ARG...]]",
		Short: "test whether an application loses records when Kafka misbehaves",
		Example: `  kscope drill localhost:9092 -- python app.py --bootstrap {}
  kscope drill localhost:9092 --only lost-response -w drill.pcapng -- ./start.sh
  kscope drill localhost:9092 --listen 127.0.0.1:19092 --junit drills.xml`,
		RunE: func(cmd *cobra.Command, args []string) error {
			n := cmd.ArgsLenAtDash()
			if n < 0 && len(args) > 1 {
				return fmt.Errorf("expected -- before the command %q", args[1])
			} else if n < 0 {
				n = len(args)
			}
			return a.drill(cmd.Context(), args[:n], args[n:], &f)
		},
	}
	names, titles := drill.Titles()
	var lines []string
	for i, name := range names {
		lines = append(lines, fmt.Sprintf("  %-*s%s\n", drillWidth, name, titles[i]))
	}
	cmd.Long = fmt.Sprintf(drillHelp, strings.Join(lines, ""))
	flags := cmd.Flags()
	flags.StringSliceVar(&f.only, "only", nil, "run only the drills with these `names`")
	flags.Uint64Var(&f.seed, "seed", 0, "`number` that selects another order of the drills, and other requests")
	flags.BoolVar(&f.hide, "hide-records", false, "run markers and aborted-records too, in which the program misses three batches for good")
	flags.StringVar(&f.junit, "junit", "", "write the results to `file` as JUnit XML")
	flags.Var((*env.Seconds)(&f.wait), "wait", "`time` that the program has to begin, and to recover")
	flags.StringVar(&f.listen, "listen", "127.0.0.1:0", "`address` at which clients bootstrap")
	flags.BoolVar(&f.share, "share-certificate", false, "listen beyond this machine although all clients then act as the user of the client certificate")
	f.record.add(cmd)
	flags.BoolVar(&f.reveal, "reveal", false, "with -w, keep passwords, tokens and bytes that could not be decoded")
	f.connect = a.AddConnect(cmd, env.SmallResponse)
	f.connect.RunsProgram = true
	env.Complete(cmd, "only", names)
	return cmd
}

// drillWidth is the width of the column with the names of drills.
const drillWidth = 19

// drills is one run of the command.
type drills struct {
	*App
	flags   *drillFlags
	program *drill.Program // nil without a command
}

func (a *App) drill(ctx context.Context, addrs, command []string, f *drillFlags) error {
	selected, err := drill.Select(f.only)
	if err != nil {
		return fmt.Errorf("--only: %w", err)
	}
	p, err := a.NewPipeline("", "")
	if err != nil {
		return err
	}
	source, err := f.source(ctx, p, addrs)
	if err != nil {
		return err
	}
	ctx, finish := context.WithCancel(ctx)
	defer finish()
	d := &drills{App: a, flags: f}
	records := recordlist.NewTracker(p.Options.Codec, recordlist.Options{Memory: presentRecordBytes, Diagnosis: p.Diagnosis()})
	o := drill.Options{
		Drills: selected, Seed: f.seed, MayHide: f.hide || f.only != nil, Wait: f.wait, Now: time.Now, Account: p.Report, Trail: records.TrailOfDamage,
		Progress: func(text string) { a.Note("%s", text) }, Finished: finish,
		Refuse: func(d time.Duration) { source.proxy.Refuse(d) },
	}
	if err := d.prepare(ctx, source, command); err != nil {
		return err
	}
	if d.program != nil {
		defer d.program.Close()
		o.App = d.program
	}
	series, err := drill.NewSeries(p.Options.Codec, o)
	if err != nil {
		return err
	}
	p.Files, p.Options.Failed, source.options.Faults = command, nil, series.Faults
	p.Add(records)
	p.Add(series)
	if err := cmp.Or(f.record.apply(p, f.reveal), reserveJUnit(p, f.junit, "drill", f.record.file)); err != nil {
		return err
	}
	if err := p.Open(); err != nil {
		return err
	}
	s, err := p.Read(ctx)
	if err != nil && !errors.Is(err, context.Canceled) {
		return err
	}
	return d.conclude(series.Verdict(slices.Concat(s.Omitted().Gaps(), p.Report.Coverage().Gaps)))
}

// prepare lets the proxy tell its address: to the program, or else to the user.
func (d *drills) prepare(ctx context.Context, source *proxySource, command []string) error {
	addr, err := d.Reachable(ctx, source.codec, source.options.Brokers, source.brokers)
	if err != nil {
		return err
	}
	conn, err := client.Dial(ctx, source.codec, addr, source.options.Brokers) // else each drill would wait in vain
	if err != nil {
		return err
	}
	conn.Close()
	opened := make(chan string, 1)
	var once sync.Once
	source.options.OnError = func(error) {} // the drills cause them
	source.options.Opened = func(r proxy.Route) {
		once.Do(func() {
			opened <- r.Addr.String()
			if len(command) == 0 {
				fmt.Fprintln(d.Out, r.Addr)
				d.Note("waiting for clients at this address")
			}
		})
	}
	if len(command) == 0 {
		return nil
	}
	d.program = &drill.Program{Command: command, Output: d.Err.File, Addr: sync.OnceValues(func() (string, error) {
		select {
		case addr := <-opened:
			return addr, nil
		case <-time.After(discoverTimeout):
			return "", errors.New("the proxy has not started")
		}
	})}
	_, err = exec.LookPath(command[0])
	return err
}

// conclude prints a line for each drill, and the details of those that have failed.
func (d *drills) conclude(v *drill.Verdict) error {
	for _, r := range v.Results {
		fmt.Fprintf(d.Out, "%-*s%s\n", drillWidth, r.Name, term.OneLine(r.String()))
		if basis := r.Basis(); basis != "" {
			fmt.Fprintf(d.Out, "%*s%s\n", drillWidth, "", basis)
		}
	}
	out := env.NewPrinter(d.Out)
	for _, r := range v.Results {
		for _, b := range r.Details() {
			out.Block(b)
		}
	}
	err := cmp.Or(out.Flush(), writeJUnit(d.flags.junit, "drill", v.Cases()))
	for _, text := range v.Notes {
		d.Note("%s", text)
	}
	for _, reason := range v.Blind {
		d.Tell("kscope: " + reason)
	}
	if err == nil && v.Failed() {
		return env.ErrDamage
	}
	return err
}
