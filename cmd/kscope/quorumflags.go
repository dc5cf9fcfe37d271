package main

import (
	"cmp"
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/quorum"
)

// quorumFlags are the flags of all quorum commands.
type quorumFlags struct {
	*connectFlags
	output string
}

// nodeTimeout is the default of --timeout: the time for all requests to one controller.
// It is short, because these commands are for clusters in which nodes have failed.
const nodeTimeout = 3 * time.Second

// addQuorum adds the flags of a quorum command. The first of the formats is the default.
func (a *app) addQuorum(cmd *cobra.Command, formats []string) *quorumFlags {
	f := &quorumFlags{connectFlags: a.addConnect(cmd, smallResponse)}
	f.addTrust(cmd)
	cmd.Flags().Lookup("timeout").Usage = "`time` for each controller, such as 500ms or 10, in seconds (default 3s)"
	cmd.Flags().StringVar(&f.bootstrap, "bootstrap-controller", "", "the same as --bootstrap-server")
	addOutput(cmd, &f.output, formats)
	return f
}

// target returns the codec, the addresses in args and the options to connect to them.
func (f *quorumFlags) target(ctx context.Context, args []string) (*message.Codec, []string, quorum.Options, error) {
	c, err := f.app.codec()
	if err != nil {
		return nil, nil, quorum.Options{}, err
	}
	cfg, err := f.config(ctx)
	if err != nil {
		return nil, nil, quorum.Options{}, err
	}
	addrs, err := addresses(args, cfg)
	cfg.Timeout = cmp.Or(f.timeout, nodeTimeout)
	return c, addrs, quorum.Options{Config: cfg, Follow: func(addr string) error { return f.mayConnect(cfg, addrs, addr) }}, err
}

// cluster returns a cluster with the addresses in args. The caller must close it.
func (f *quorumFlags) cluster(ctx context.Context, args []string) (*quorum.Cluster, error) {
	c, addrs, options, err := f.target(ctx, args)
	if err != nil {
		return nil, err
	}
	return quorum.New(c, addrs, options), nil
}
