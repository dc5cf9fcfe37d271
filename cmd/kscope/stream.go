package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/inspect/vector"
	"github.com/kscope/kscope/internal/prose"
)

// stream converts the vector lines of a file, or of stdin if args is empty.
func (a *app) stream(args []string, convert func(dst, line []byte) ([]byte, bool)) error {
	if len(args) > 1 {
		return errors.New("--stream accepts one file or stdin; each line contains the name of its message")
	}
	in, err := a.open(append(args, "-")[0])
	if err != nil {
		return err
	}
	defer in.Close()
	bad, err := vector.Stream(a.out, in, convert)
	if err != nil {
		return err
	}
	if bad > 0 {
		a.tell("kscope: " + prose.CountOf(bad, "line has an error", "lines have errors"))
		return errDamage
	}
	return nil
}

// streamAlone returns an error if --stream is combined with one of the other flags.
func streamAlone(cmd *cobra.Command, others ...string) error {
	for _, name := range others {
		if cmd.Flags().Changed(name) {
			return fmt.Errorf("--%s cannot be used with --stream", name)
		}
	}
	return nil
}

// open opens a file of vector lines; "-" is stdin.
func (a *app) open(name string) (io.ReadCloser, error) {
	if name == "-" {
		return io.NopCloser(a.in), nil
	}
	info, err := os.Stat(name)
	if err != nil {
		return nil, fmt.Errorf("%s: there is no such file", name)
	}
	if info.IsDir() {
		return nil, fmt.Errorf("%s: is a directory, not a file", name)
	}
	return os.Open(name)
}
