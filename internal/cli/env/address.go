package env

import (
	"context"
	"errors"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/message"
)

// Addresses parses the addresses in args. Without args it returns those of the
// configuration.
func Addresses(args []string, cfg client.Config) (all []string, err error) {
	for _, arg := range args {
		some, err := client.Addresses(arg)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if len(args) == 0 {
		all = cfg.Bootstrap
	}
	if len(all) == 0 {
		return nil, errors.New("no address: pass one, or set bootstrap.servers in --command-config")
	}
	return all, nil
}

// Reachable returns the first address that accepts a connection, like Kafka's tools. It
// does not test a single address, because the caller connects to it anyway.
func (a *Env) Reachable(ctx context.Context, c *message.Codec, cfg client.Config, addrs []string) (string, error) {
	for i, addr := range addrs {
		if len(addrs) == 1 {
			break
		}
		conn, err := client.Dial(ctx, c, addr, cfg)
		if err == nil {
			return addr, conn.Close()
		}
		if ctx.Err() != nil || i == len(addrs)-1 {
			return "", err
		}
		a.Note("%v; trying the next address", err)
	}
	return addrs[0], nil
}
