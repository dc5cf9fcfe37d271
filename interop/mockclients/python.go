package mockclients

import (
	"context"
	_ "embed" // for the script

	"github.com/kscope/kscope/interop/tool"
)

// Requirements of the Python clients, which have no dependencies.
const (
	KafkaPython    = "kafka-python==3.0.13"
	ConfluentKafka = "confluent-kafka==2.16.2"
)

//go:embed client.py
var script string

// NewPython installs a Python package and returns its client. Both packages produce
// idempotently.
func NewPython(ctx context.Context, requirement string) (*Client, error) {
	packages := []string{requirement}
	if _, err := tool.Python(ctx, packages, ""); err != nil { // installs it
		return nil, err
	}
	call := func(ctx context.Context, lines []string, args ...string) ([]string, error) {
		cmd, err := tool.Python(ctx, packages, script, append([]string{requirement}, args...)...)
		if err != nil {
			return nil, err
		}
		return run(ctx, cmd, lines)
	}
	return scripted(requirement, call), nil
}
