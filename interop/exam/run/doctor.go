package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/kscope/kscope/interop/exam"
)

// checkFile returns the name of the saved check of a look.
func checkFile(base string, look exam.Look) string { return base + "." + string(look) + ".jsonl.gz" }

// findings runs kscope, and returns its output unless it has failed.
func (o options) findings(ctx context.Context, in io.Reader, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, o.kscope, append(args, "-o", "json")...)
	cmd.Stdin, cmd.Stderr = in, &stderr
	out, err := cmd.Output()
	hasErrors := len(out) > 0 && cmd.ProcessState.ExitCode() == 1
	if err != nil && !hasErrors {
		return nil, fmt.Errorf("kscope %s: %w: %s", args[0], err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}

// doctor returns the function that saves the checks of a case.
func (o options) doctor(ctx context.Context) exam.Doctor {
	return func(c exam.Case, look exam.Look, args ...string) {
		command := []string{"doctor", "-w", checkFile(filepath.Join(o.keep, c.Name()), look)}
		if _, err := o.findings(ctx, nil, append(command, args...)...); err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", c.Name(), err)
		}
	}
}

// gradeLooks judges the saved checks of a case. A look that has failed has found nothing.
func (o options) gradeLooks(ctx context.Context, s *exam.Sheet, base string) (exam.Checkup, error) {
	found := map[exam.Look][]byte{}
	for _, look := range []exam.Look{exam.During, exam.After} {
		_, err := os.Stat(checkFile(base, look))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		found[look], err = o.findings(ctx, nil, "doctor", checkFile(base, look))
		if err != nil {
			return exam.Checkup{}, err
		}
	}
	return s.GradeLooks(found[exam.During], found[exam.After])
}
