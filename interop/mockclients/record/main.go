package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/defaults"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/mockclients"
)

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "record:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 {
		return errors.New("usage: record FILE [RELEASE...]")
	}
	named := map[catalog.Release]bool{}
	for _, text := range args[1:] {
		release, err := catalog.Builtin().ParseRelease(text)
		if err != nil {
			return err
		}
		if release.Before(defaults.Oldest) {
			return fmt.Errorf("release %s is older than %s", release, defaults.Oldest)
		}
		named[release] = true
	}
	var releases []catalog.Release
	entries := map[catalog.Release][]defaults.Entry{}
	for _, info := range catalog.Builtin().Releases() {
		if info.Release.Before(defaults.Oldest) {
			continue
		}
		releases = append(releases, info.Release)
		if len(named) > 0 && !named[info.Release] {
			entries[info.Release] = defaults.Of(info.Release)
			continue
		}
		recorded, err := record(ctx, info)
		if err != nil {
			return fmt.Errorf("release %s: %w", info.Patch, err)
		}
		entries[info.Release] = recorded
		fmt.Fprintf(os.Stderr, "%s: %d configs and features\n", info.Patch, len(recorded))
	}
	var text bytes.Buffer
	if err := defaults.Write(&text, releases, entries); err != nil {
		return err
	}
	return os.WriteFile(args[0], text.Bytes(), 0o644)
}

// record starts a node of a release, and returns its configs and features.
func record(ctx context.Context, info catalog.ReleaseInfo) ([]defaults.Entry, error) {
	options := lab.Options{Release: info.Patch, Combined: true}
	if info.Release.Before("3.3") { // with ZooKeeper
		options = lab.Options{Release: info.Patch, Brokers: 1}
	}
	cluster, err := lab.Start(ctx, options)
	if err != nil {
		return nil, err
	}
	defer cluster.Stop()
	return mockclients.ReadDefaults(ctx, cluster)
}
