package main

import (
	"context"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1:]...))
	if err != nil {
		return err
	}
	groups, err := kadm.NewClient(client).Lag(context.Background())
	if err != nil {
		return err
	}
	for _, g := range groups.Sorted() {
		if _, err := fmt.Fprintln(os.Stdout, g.Group, g.State, len(g.Lag.Sorted()), g.Lag.Total(), g.Error()); err != nil {
			return err
		}
	}
	return nil
}
