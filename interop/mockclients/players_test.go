package mockclients_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/tool"
)

// A player plays scenarios with one library, all at the same time. After an error, it returns the results so far.
type player func(ctx context.Context, addr string, scenarios []string) (results, error)

// results has the values that a library has observed, by scenario and fact.
type results map[string]map[string]string

// endFact is the last fact of each scenario. Its value is "ok", or the error that has ended the scenario.
const endFact = "end"

func (r results) add(scenario, fact, value string) {
	if r[scenario] == nil {
		r[scenario] = map[string]string{}
	}
	r[scenario][fact] = value
}

func javaPlayer(t *testing.T) player {
	source, err := os.ReadFile("testdata/Scenarios.java")
	tool.Require(t, err)
	cmd, err := apps.JavaCommand(t.Context(), "Scenarios", source)
	tool.Require(t, err)
	return programPlayer(cmd.Args)
}

func pythonPlayer(t *testing.T, requirement, script string) player {
	python, err := tool.Path("python3")
	tool.Require(t, err)
	packages, err := tool.PythonPackages(t.Context(), requirement)
	tool.Require(t, err)
	return programPlayer([]string{python, "-B", filepath.Join("testdata", script)}, "PYTHONPATH="+packages)
}

// programPlayer returns the player for a program that takes the address and the scenarios as arguments, and prints
// lines with a scenario, a fact and a value, separated by tabs.
func programPlayer(command []string, environment ...string) player {
	return func(ctx context.Context, addr string, scenarios []string) (results, error) {
		cmd := exec.CommandContext(ctx, command[0], slices.Concat(command[1:], []string{addr}, scenarios)...)
		cmd.Env = append(os.Environ(), environment...)
		output, err := cmd.Output()
		if exit, ok := errors.AsType[*exec.ExitError](err); ok {
			err = fmt.Errorf("%w: %s", err, exit.Stderr)
		}
		all := results{}
		for line := range strings.Lines(string(output)) {
			if parts := strings.SplitN(line, "\t", 3); len(parts) == 3 {
				all.add(parts[0], parts[1], strings.TrimSpace(parts[2]))
			}
		}
		return all, err
	}
}
