package mcpcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/spf13/cobra"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/message"
)

// server has what the user has allowed at the start.
type server struct {
	program                   string // kscope itself
	roots                     roots
	global                    []string // flags for all commands
	cluster, registry, config string
	codec                     *message.Codec
	snapshots                 snapshots
	noValues                  bool
}

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	var s server
	var folders []string
	cmd := &cobra.Command{
		Use:   "mcp",
		Short: "offer kscope to coding agents, with the Model Context Protocol",
		Long: `Mcp serves the Model Context Protocol on stdin and stdout. Its tools show, compare,
decode and encode messages, explain errors and logs, report on captures, find
records, and check a cluster.

It only reads. It opens only files below the folders of --root, and connects only
to the cluster and the registry that are given here, and to the servers that their
configs name. Secrets stay hidden, and the tools refuse to open config files.`,
		Example: `  kscope mcp
  kscope mcp --root /var/captures --no-values
  kscope mcp --cluster localhost:9092 --registry http://localhost:8081`,
		Args: env.ArgCount(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			s.roots, err = newRoots(folders)
			if err != nil {
				return fmt.Errorf("--root: %w", err)
			}
			return s.serve(cmd, e)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&folders, "root", []string{"."}, "`folder` whose files the tools may read (repeatable)")
	flags.StringVarP(&s.cluster, "cluster", "b", "", "`address` or name of the cluster that the tools may ask")
	flags.StringVar(&s.registry, "registry", "", "`URL` of the schema registry for keys and values")
	flags.StringVar(&s.config, "command-config", "", "properties `file` with the configs of the cluster and the registry")
	flags.BoolVar(&s.noValues, "no-values", false, "leave out the keys, values and headers of records")
	env.Must(cmd.RegisterFlagCompletionFunc("cluster", env.CompleteClusters))
	return []*cobra.Command{cmd}
}

func (s *server) serve(cmd *cobra.Command, e *env.Env) (err error) {
	s.codec, err = e.Codec()
	if err != nil {
		return err
	}
	if c := env.ClusterNamed(s.cluster); c != nil {
		if s.config != "" { // the name would be taken for a host, without the TLS of the cluster
			return fmt.Errorf("expected either the cluster %s or --command-config; write %[1]s:9092 for a host with this name", c.Name)
		}
		summary, err := c.Summary()
		if err != nil {
			return err
		}
		s.cluster, s.config = summary.Addresses, c.File
	}
	if s.cluster != "" { // with their ports, so that records cannot take them for a file
		addrs, err := env.ParseAddresses(s.cluster)
		if err != nil {
			return fmt.Errorf("--cluster: %w", err)
		}
		scheme := "" // the commands check it against the configs
		if l := client.ListenerOf(s.cluster); l.TLS || l.SASL {
			scheme = l.Protocol() + "://"
		}
		s.cluster = scheme + strings.Join(addrs, ",")
	}
	s.program, err = os.Executable()
	if err != nil {
		return err
	}
	s.global = flags("color", "never", "release", e.Release)
	for _, path := range e.Schemas {
		if path, err = filepath.Abs(path); err != nil {
			return err
		}
		s.global = append(s.global, flags("schemas", path)...)
	}
	ctx, stop := env.UntilInterrupt(cmd.Context())
	defer stop()
	to := mcp.NewServer(&mcp.Implementation{Name: "kscope", Version: cmd.Root().Version}, nil)
	to.AddReceivingMiddleware(dropNulls)
	s.addMessageTools(to)
	s.addTrafficTools(to)
	if err := to.Run(ctx, &mcp.IOTransport{Reader: e.In, Writer: e.Out.File}); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}
