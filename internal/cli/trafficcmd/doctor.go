package trafficcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/rules"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/source/survey"
	"github.com/kscope/kscope/internal/term"
	"github.com/kscope/kscope/message"
)

type doctorFlags struct {
	*env.ConnectFlags
	period         time.Duration
	groups, topics []string
	output         string
}

func (a *app) doctorCommand() *cobra.Command {
	flags := doctorFlags{period: 20 * time.Second}
	cmd := &cobra.Command{
		Use:        "doctor [ADDR...]",
		Short:      "find problems of a running cluster, and show the lag of its groups",
		SuggestFor: []string{"lag", "groups", "health", "diagnose"},
		Long: `Doctor watches a running cluster and says what is wrong: groups that are stuck,
fall behind or have no members, members without partitions, transactions that
block consumers, partitions without a leader or enough replicas, advertised
addresses that do not work from here, and problems of the controllers. A table
with the lag of the groups follows; --group shows each partition.

It only reads, and creates nothing, not even internal topics. A check that
was not possible, as for lack of a permission, is a finding too.
Ctrl-C ends it early, with the findings so far.

Exit codes: 0 no errors, 1 errors, which include a group or topic that could not
be checked, 2 the cluster does not respond, the group or topic does not exist,
or another error.`,
		Example: `  kscope doctor localhost:9092
  kscope doctor localhost:9092 --group billing --for 5s    # the lag of each partition
  kscope doctor --command-config client.properties -o html > incident.html`,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, args []string) error { return a.doctor(cmd.Context(), args, &flags) },
	}
	flags.ConnectFlags = a.AddConnect(cmd, message.MaxFrame)
	flags.AddTrust(cmd)
	f := cmd.Flags()
	f.Lookup("timeout").Usage = "timeout of each step, such as 500ms or 10, in seconds (default 3s to connect, 10s for a response)"
	f.Var((*env.Seconds)(&flags.period), "for", "`time` to watch the cluster; at least 1s is used")
	f.StringArrayVar(&flags.groups, "group", nil, "check only the group with this `name`, and its topics (repeatable)")
	f.StringArrayVar(&flags.topics, "topic", nil, "check only the topic with this `name`, and its groups (repeatable)")
	env.AddOutput(cmd, &flags.output, []string{"list", "json", "html"})
	return cmd
}

func (a *app) doctor(ctx context.Context, args []string, flags *doctorFlags) error {
	p, err := a.newPipeline("", "")
	if err != nil {
		return err
	}
	if p.source, err = flags.source(ctx, p.options.Codec, args); err != nil {
		return err
	}
	report := p.diagnosis()
	if err := p.open(); err != nil {
		return err
	}
	if a.Err.Width() > 0 {
		a.Note("watching the cluster for %v; Ctrl-C ends that early", flags.period)
	}
	s, err := p.read(ctx)
	if err != nil {
		return err
	}
	p.appendix = func() error { return a.lagTable(report.Groups(), len(flags.groups) > 0) }
	err = p.conclude(s, flags.output, false)
	if flags.output == "json" {
		err = cmp.Or(a.lagLines(report.Groups()), err)
	}
	return err
}

func (f *doctorFlags) source(ctx context.Context, c *message.Codec, args []string) (*survey.Source, error) {
	switch {
	case f.period < 0:
		return nil, fmt.Errorf("--for %v is negative", f.period)
	case slices.Contains(f.groups, "") || slices.Contains(f.topics, ""):
		return nil, errors.New("--group and --topic need a name")
	}
	cfg, err := f.Config(ctx)
	if err != nil {
		return nil, err
	}
	addrs, err := env.Addresses(args, cfg)
	if err != nil {
		return nil, err
	}
	// The timeouts of clients are too long for a cluster in which brokers have failed.
	cfg.ConnectTimeout, cfg.Timeout = cmp.Or(f.Timeout, 3*time.Second), cmp.Or(f.Timeout, 10*time.Second)
	f.period = max(f.period, time.Second)
	source := &survey.Source{
		Codec: c, Addrs: addrs, Config: cfg, Groups: f.groups, Topics: f.topics, Pause: survey.For(f.period),
		MayConnect: func(addr string) error { return f.MayConnect(cfg, addrs, addr) },
	}
	if len(f.groups)+len(f.topics) == 0 { // an idle quorum writes a record twice a second
		source.Quorum = min(max(f.period, 2*time.Second), 5*time.Second)
	}
	return source, nil
}

// lagLines prints a line of JSON for each group. Numbers that are unknown are null.
func (a *app) lagLines(groups []rules.Group) error {
	type partition struct {
		Topic     string `json:"topic"`
		Partition int32  `json:"partition"`
		Committed *int64 `json:"committed"`
		End       *int64 `json:"end"`
		Lag       *int64 `json:"lag"`
		Trend     string `json:"trend,omitempty"`
		Member    string `json:"member,omitempty"`
	}
	type group struct {
		Group      string      `json:"group"`
		Protocol   string      `json:"protocol,omitempty"`
		State      string      `json:"state,omitempty"`
		Members    *int        `json:"members"`
		Lag        *int64      `json:"lag"`
		Partitions []partition `json:"partitions"`
	}
	known := func(n int64) *int64 {
		if n < 0 {
			return nil
		}
		return &n
	}
	for _, g := range groups {
		line := group{Group: g.Name, Protocol: g.Protocol, State: g.State, Partitions: []partition{}}
		if g.State != "" {
			line.Members = new(g.Members)
		}
		if len(g.Partitions) > 0 {
			line.Lag = new(g.Lag)
		}
		for _, l := range partitionsOf(g) {
			line.Partitions = append(line.Partitions, partition{l.Topic, l.Index, known(l.Committed), known(l.End), known(l.Records), l.Trend, l.Owner})
		}
		if err := env.WriteJSON(a.Out, line); err != nil {
			return err
		}
	}
	return nil
}

// partitionsOf returns all partitions of a group in their order.
func partitionsOf(g rules.Group) []rules.Lag {
	all := slices.Concat(g.Partitions, g.Unknown)
	slices.SortFunc(all, func(x, y rules.Lag) int { return cmp.Or(cmp.Compare(x.Topic, y.Topic), cmp.Compare(x.Index, y.Index)) })
	return all
}

// mostGroups is the number of groups in the table of all.
const mostGroups = 20

// lagTable prints the lag of the groups with the most of it, or that of each partition.
func (a *app) lagTable(groups []rules.Group, detailed bool) error {
	if !detailed {
		groups = slices.DeleteFunc(groups, func(g rules.Group) bool { return len(g.Partitions)+len(g.Unknown) == 0 })
	}
	if len(groups) == 0 {
		return nil
	}
	slices.SortStableFunc(groups, func(x, y rules.Group) int { return cmp.Compare(y.Lag, x.Lag) })
	shown := groups
	if !detailed {
		shown = groups[:min(len(groups), mostGroups)]
	}
	tables := []*term.Grid{groupGrid(shown)}
	if partitions := partitionGrid(shown); detailed && len(partitions.Rows) > 0 {
		tables = append(tables, partitions)
	}
	for _, t := range tables {
		fmt.Fprintln(a.Out)
		t.Compact()
		if err := t.Write(a.Out, a.Out.Width()); err != nil {
			return err
		}
	}
	if more := len(groups) - len(shown); more > 0 {
		a.Note("%s no higher lag; --group shows any group", prose.CountOf(more, "more group has", "more groups have"))
	}
	return nil
}

func groupGrid(groups []rules.Group) *term.Grid {
	t := &term.Grid{Columns: []term.GridColumn{
		{Title: "GROUP"}, {Title: "PROTOCOL", Rank: 3}, {Title: "STATE", Rank: 1}, {Title: "MEMBERS", Right: true, Rank: 1},
		{Title: "PARTITIONS", Right: true, Rank: 2}, {Title: "LAG", Right: true}, {Title: "TREND"},
	}}
	for _, g := range groups {
		lag, members, trend := prose.Number(int(g.Lag)), strconv.Itoa(g.Members), ""
		if len(g.Partitions) == 0 {
			lag = "-"
		} else if slices.ContainsFunc(g.Unknown, func(l rules.Lag) bool { return l.End != 0 }) {
			lag = "at least " + lag
		}
		if g.State == "" {
			members = "-"
		}
		for _, worse := range []string{"shrinking", "growing", "stalled"} {
			if slices.ContainsFunc(g.Partitions, func(l rules.Lag) bool { return l.Trend == worse }) {
				trend = worse
			}
		}
		t.Rows = append(t.Rows, []string{term.OneLine(g.Name), g.Protocol, term.OneLine(g.State), members, strconv.Itoa(len(g.Partitions) + len(g.Unknown)), lag, trend})
	}
	return t
}

func partitionGrid(groups []rules.Group) *term.Grid {
	t := &term.Grid{Columns: []term.GridColumn{
		{Title: "GROUP", Rank: 3}, {Title: "PARTITION"}, {Title: "COMMITTED", Right: true, Rank: 2}, {Title: "END", Right: true, Rank: 2},
		{Title: "LAG", Right: true}, {Title: "TREND", Rank: 1}, {Title: "MEMBER", Rank: 1},
	}}
	number := func(n int64) string {
		if n < 0 {
			return "-"
		}
		return prose.Number(int(n))
	}
	for _, g := range groups {
		for _, l := range partitionsOf(g) {
			t.Rows = append(t.Rows, []string{
				term.OneLine(g.Name), term.OneLine(l.Place.String()), number(l.Committed), number(l.End), number(l.Records), l.Trend, term.OneLine(l.Owner),
			})
		}
	}
	return t
}
