package decodecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/logline"
)

// app is the environment with the methods of this package.
type app struct{ *env.Env }

// Commands returns the commands of this package.
func Commands(e *env.Env) []*cobra.Command {
	a := &app{e}
	return []*cobra.Command{a.decodeCommand(), a.errorCommand()}
}

// Form selects how problems are printed.
type Form struct {
	Output string // json, or else they are text
	IsLong bool

	listsAll bool // the rules from which a rule can follow
}

// ExplainLogs prints what kscope error prints for some files.
func ExplainLogs(e *env.Env, files []string, f Form) error {
	c, err := e.Codec()
	if err != nil {
		return err
	}
	return (&app{e}).explainErrors(c.Catalog, files, f)
}

// ReadLogs returns the problems in some files, of which none may be empty.
func ReadLogs(e *env.Env, files []string) (*logline.Report, error) {
	c, err := e.Codec()
	if err != nil {
		return nil, err
	}
	l, lines := logline.New(c.Catalog, cause.New()), 0
	for _, name := range files {
		if err := (&app{e}).readLog(l, name, true); err != nil {
			return nil, err
		}
		if l.Lines() == lines {
			return nil, fmt.Errorf("%s: the log is empty", name)
		}
		lines = l.Lines()
	}
	r := l.Report()
	r.Last = l.Last()
	return r, nil
}
