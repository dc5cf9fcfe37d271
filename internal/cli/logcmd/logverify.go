package logcmd

import (
	"bufio"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/inspect/listing"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/term"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/segment"
)

func (a *app) logVerifyCommand() *cobra.Command {
	var output string
	var deep bool
	cmd := &cobra.Command{
		Use:   "verify PATH...",
		Short: "check segments and their indexes for damage",
		Long: `verify checks the files of log directories: CRCs, lengths, offsets and epochs of
batches, index entries against their segment, transaction indexes against
markers, and the format of snapshots and checkpoints. With --deep it also checks
every record. It prints a line for each problem and a summary. The exit code is
1 if there are problems. A batch that is too large to be checked completely is
reported, but is not a problem.

Files are only read, never written, so this is safe while a broker is running.
Data that the broker appends in the meantime is not checked.`,
		Example: `  kscope log verify orders-0
  kscope log verify --deep /var/lib/kafka
  kscope log verify 00000000000000000000.log -o json`,
		Args: env.AtLeast(1),
		RunE: func(_ *cobra.Command, args []string) error {
			c, err := a.Codec()
			if err != nil {
				return err
			}
			paths, err := logPaths(args)
			if err != nil {
				return err
			}
			if err := rejectOthers(args); err != nil {
				return err
			}
			return a.logVerify(c, paths, deep, output == "json")
		},
	}
	env.AddOutput(cmd, &output, []string{"table", "json"})
	cmd.Flags().BoolVar(&deep, "deep", false, "also check every record")
	return cmd
}

func (a *app) logVerify(c *message.Codec, paths []string, deep, json bool) error {
	w := bufio.NewWriter(a.Out)
	var total int64
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			total += info.Size()
		}
	}
	bar := a.Bar(total, true)
	lines := &listing.Lines{}
	v := segment.Verifier{Deep: deep, Codecs: &c.Records.Codecs, Progress: bar.At}
	v.Found = func(f *segment.File, x segment.Finding) {
		bar.Clear()
		fmt.Fprintf(w, "%s: %s\n", term.OneLine(f.Path), x)
	}
	if json {
		v.Found = func(f *segment.File, x segment.Finding) {
			bar.Clear()
			lines.SetFile(f.Path)
			w.Write(lines.AppendFinding(nil, &x))
		}
		v.Gap = func(f *segment.File, g segment.Gap) {
			bar.Clear()
			lines.SetFile(f.Path)
			w.Write(lines.AppendGap(nil, &g))
		}
	}
	err := a.verifyPaths(&v, paths)
	bar.Clear()
	if err != nil {
		w.Flush()
		return err
	}
	s := &v.Summary
	if json {
		env.WriteJSON(w, map[string]any{"type": "summary", "files": s.Files, "bytes": s.Bytes, "batches": s.Batches, "records": s.Records, "findings": s.Findings, "remarks": s.Remarks})
	} else {
		count := func(n int64, unit string) string { return prose.Count(int(n), unit) }
		fmt.Fprintf(w, "%s, %s, %s, %s: %s\n", count(s.Files, "file"), count(s.Bytes, "byte"), prose.CountOf(int(s.Batches), "batch", "batches"),
			count(s.Records, "record"), verdict(s.Findings))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if s.Findings > 0 {
		return env.ErrDamage
	}
	return nil
}

func (a *app) verifyPaths(v *segment.Verifier, paths []string) error {
	if len(paths) != 1 || paths[0] != "-" {
		return v.Files(paths)
	}
	f, err := a.openLog("-")
	if err != nil {
		return err
	}
	defer f.Close()
	if f.Kind == segment.Other {
		return otherError(f.Path)
	}
	v.File(f, nil)
	return nil
}

// rejectOthers returns an error if an argument is a file of an unknown kind,
// because such files cannot be checked.
func rejectOthers(args []string) error {
	for _, arg := range args {
		if info, err := os.Stat(arg); err != nil || !info.Mode().IsRegular() {
			continue // stdin, a directory, or a file that does not exist
		}
		f, err := segment.Open(arg)
		if err != nil {
			return err
		}
		f.Close()
		if f.Kind == segment.Other {
			return otherError(arg)
		}
	}
	return nil
}

func verdict(findings int64) string {
	if findings == 0 {
		return "no problems"
	}
	return prose.Count(int(findings), "problem")
}
