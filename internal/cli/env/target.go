package env

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/secret/urlsecret"
	"github.com/kscope/kscope/internal/base/text/prose/near"
)

// AcceptClusters lets all commands with connection flags take the name of a cluster. They receive its addresses
// in the place of the name, and its file as --command-config. It must be called when the commands are complete.
func (a *Env) AcceptClusters() {
	for _, f := range a.connectors {
		f.addCompletions()
		run := f.cmd.RunE
		f.cmd.RunE = func(cmd *cobra.Command, args []string) error {
			args, err := f.selectCluster(args)
			if err != nil {
				return err
			}
			a.connection, f.target = f, f.targetOf(args)
			return f.withSimilarCluster(run(cmd, args), args)
		}
	}
	a.connectors = nil
}

// selectCluster applies the cluster of --bootstrap-server, of the first argument, or else of the environment.
func (f *ConnectFlags) selectCluster(args []string) (_ []string, err error) {
	if files := lists.Where(args, NamesFile); f.TakesLogs && files != nil {
		return f.selectBeside(files, slices.DeleteFunc(slices.Clone(args), NamesFile))
	}
	if f.Bootstrap != "" && !f.omitsAddress(args) {
		return nil, errors.New("expected the cluster either as an argument or with --bootstrap-server, found both; a command reads one cluster")
	}
	if c := f.clusterFor(f.Bootstrap); c != nil {
		f.Bootstrap, err = f.use(c)
		return args, err
	}
	hasFlag := f.Bootstrap != "" || f.File != ""
	if hasFlag && f.omitsAddress(args) {
		return args, nil // the first argument can be a topic with the name of a cluster
	}
	c, err := f.clusterIn(args)
	switch {
	case err != nil:
		return nil, err
	case c != nil:
		addrs, err := f.use(c)
		return append([]string{addrs}, args[1:]...), err
	case f.omitsAddress(args):
		return args, f.useDefault()
	}
	return args, nil
}

// selectBeside is selectCluster for the arguments besides some files. Files alone need no cluster of the environment.
func (f *ConnectFlags) selectBeside(files, others []string) (_ []string, err error) {
	if i := slices.IndexFunc(files, func(name string) bool { return ClusterNamed(name) != nil }); i >= 0 {
		f.app.Note("reading the file %s; for the cluster with this name, write -b %[1]s", files[i])
	}
	if len(others) > 0 || f.Bootstrap != "" {
		others, err = f.selectCluster(others)
	}
	return append(others, files...), err
}

func (f *ConnectFlags) omitsAddress(args []string) bool {
	if f.RunsProgram && f.cmd.ArgsLenAtDash() == 0 {
		return true
	}
	if f.OmitsAddress != nil {
		return f.OmitsAddress(args)
	}
	return len(args) == 0
}

// targetOf returns the addresses that a flag and some arguments have, separated by commas.
func (f *ConnectFlags) targetOf(args []string) string {
	if f.TakesLogs {
		args = slices.DeleteFunc(slices.Clone(args), NamesFile)
	}
	if f.omitsAddress(args) {
		return f.Bootstrap
	}
	return strings.Join(f.addressesIn(args), ",")
}

// addressesIn returns the arguments that are in the place of addresses.
func (f *ConnectFlags) addressesIn(args []string) []string {
	if f.RunsProgram && f.cmd.ArgsLenAtDash() >= 0 {
		args = args[:min(f.cmd.ArgsLenAtDash(), len(args))]
	}
	switch {
	case len(args) == 0 || f.cmd.Flags().Changed("interface"): // all arguments are then a filter
		return nil
	case strings.Contains(f.cmd.Use, "ADDR...") || strings.Contains(f.cmd.Use, "BROKER..."):
		return args
	}
	return args[:1]
}

// clusterIn returns the cluster that the arguments begin with, or nil.
func (f *ConnectFlags) clusterIn(args []string) (*NamedCluster, error) {
	addrs := f.addressesIn(args)
	if addrs == nil {
		return nil, nil
	}
	if f.ReadsFiles && ClusterNamed(args[0]) != nil && isInput(args[0]) {
		f.app.Note("reading the file %s; for the cluster with this name, write -b %[1]s", args[0])
		return nil, nil
	}
	all := strings.Split(strings.Join(addrs, ","), ",")
	for _, name := range all {
		if c := f.clusterFor(name); c != nil && len(all) > 1 { // the others would receive its credentials
			return nil, fmt.Errorf("expected the cluster %s alone, found %q", name, strings.Split(urlsecret.HideInAddresses(strings.Join(all, ",")), ","))
		} else if c != nil {
			return c, nil
		}
	}
	return nil, nil
}

// clusterFor returns the cluster that a word in the place of an address stands for, or nil.
func (f *ConnectFlags) clusterFor(word string) *NamedCluster {
	c := ClusterNamed(word)
	if c != nil && f.File != "" && isHost(word) {
		f.app.Note("with --command-config, %s is a host, and not the cluster with this name", word)
		return nil
	}
	return c
}

// isHost reports whether a name resolves to an address.
func isHost(name string) bool {
	const limit = 3 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	addrs, _ := net.DefaultResolver.LookupHost(ctx, name) // a connection to it would fail too
	return len(addrs) > 0
}

// NamesFile reports whether an argument is meant as a file, and not as a host or a cluster. The file need not exist.
func NamesFile(arg string) bool {
	if arg == "-" || isPath(arg) || isPattern(arg) && !strings.Contains(arg, ":") {
		return true
	}
	return !addressSyntax().MatchString(arg) && isInput(arg)
}

// isInput reports whether a name refers to a file, or to a folder with captures or segments. Other folders
// often have names such as prod.
func isInput(name string) bool {
	info, err := os.Stat(name)
	if err != nil || !info.IsDir() {
		return err == nil
	}
	entries, _ := os.ReadDir(name) // a command could not read it either
	return slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return KindOf(filepath.Join(name, e.Name()))&(Capture|Segments) != 0
	})
}

// use takes the settings of a cluster, unless --command-config has others, and returns its addresses.
func (f *ConnectFlags) use(c *NamedCluster) (string, error) {
	s, err := c.Summary()
	if errors.Is(err, javaconf.ErrUnclear) && f.decidesTLS() {
		err = nil
	}
	err = withDecidingFlags(err)
	f.named, f.registry = s.Addresses, s.Registry
	if f.File != "" {
		f.fallback, f.fallbackTLS = c, hasTLS(s.Protocol)
		return s.Addresses, err
	}
	f.Name, f.File = c.Name, c.File
	return s.Addresses, err
}

// ClusterName returns the name by which the user has selected the cluster, or "".
func (f *ConnectFlags) ClusterName() string {
	if f.fallback != nil {
		return f.fallback.Name
	}
	return f.Name
}

// Recognize lets suggested commands have the name of the cluster with some addresses, if there is exactly one.
func (f *ConnectFlags) Recognize(addrs string) {
	same := lists.Where(lists.Map(ClusterNames(), ClusterNamed), func(c *NamedCluster) bool {
		if c == nil {
			return false
		}
		s, err := c.Summary()
		return err == nil && s.Addresses == addrs
	})
	if len(same) == 1 {
		_, _ = f.use(same[0]) // use can only fail if Summary has failed
	}
}

// useDefault applies the environment to a command that would otherwise fail for lack of an address.
func (f *ConnectFlags) useDefault() (err error) {
	name := strings.TrimSpace(os.Getenv(ClusterVariable))
	switch c := ClusterNamed(name); {
	case name == "":
		return nil
	case c != nil:
		_, err = f.use(c)
	case KindOf(name) == Address:
		f.Bootstrap = name
	default:
		hint := cmp.Or(near.Hint(near.Some(name, ClusterNames(), 1)...), "; see kscope list clusters")
		return fmt.Errorf("$%s: expected the name of a cluster or host:port, found %q%s", ClusterVariable, urlsecret.HideInAddresses(name), hint)
	}
	f.app.Note("using %s from $%s", urlsecret.HideInAddresses(name), ClusterVariable)
	return err
}

// withSimilarCluster adds to an error about the first argument that it resembles the name of a cluster.
func (f *ConnectFlags) withSimilarCluster(err error, args []string) error {
	if err == nil || len(args) == 0 || f.File != "" {
		return err
	}
	word := args[0]
	if !isClusterName(word) || !strings.Contains(err.Error(), word) {
		return err
	}
	if similar := near.Some(word, ClusterNames(), 1); len(similar) > 0 && similar[0] != word {
		return fmt.Errorf("%w%s", err, near.Hint("the cluster "+similar[0]))
	}
	return err
}
