package main

import (
	"encoding/json"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/view"
)

// onTerminal is the number of elements of an array that are shown on a terminal without
// --full.
const onTerminal = 20

// revealUsage is the help of --reveal.
const revealUsage = "show secrets: passwords, keys, tokens and proofs"

// viewFlags are the flags of commands that show bytes.
type viewFlags struct {
	output string
	path   string
	full   bool
}

// add defines the flags. The first of the formats is the default.
func (v *viewFlags) add(cmd *cobra.Command, formats []string) {
	addOutput(cmd, &v.output, formats)
	cmd.Flags().StringVar(&v.path, "path", "", "show only the fields at this `path`, such as 'Topics[0].Partitions[*]'")
	cmd.Flags().BoolVar(&v.full, "full", false, "do not shorten long bytes, text and arrays")
}

// options returns the options of views for the flags and the terminal.
func (v *viewFlags) options(a *app) view.Options {
	o := view.Options{Full: v.full, Path: v.path, Color: a.colored(), Width: a.out.width()}
	if o.Width > 0 && !v.full {
		o.Limit = onTerminal
	}
	return o
}

// addOutput defines the flag -o. Its value is checked before the command runs.
func addOutput(cmd *cobra.Command, output *string, formats []string) {
	cmd.Flags().StringVarP(output, "output", "o", formats[0], "`format` of the result: "+strings.Join(formats, ", "))
	complete(cmd, "output", formats)
	before := cmd.PreRunE
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		format := *output
		if kind, dir, ok := strings.Cut(format, ":"); ok && dir != "" && slices.Contains(formats, kind+":DIR") {
			format = kind + ":DIR"
		}
		if err := oneOf("--output", format, formats); err != nil {
			return err
		}
		if before != nil {
			return before(cmd, args)
		}
		return nil
	}
}

// writeJSON writes a value on one line.
func writeJSON(w io.Writer, v any) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// versionsJSON returns the JSON of a range of versions; an empty range is null.
func versionsJSON(v schema.Versions) any {
	if v.Empty() {
		return nil
	}
	return map[string]any{"min": v.Lo, "max": v.Hi}
}

// idJSON returns the JSON of a node's id; an unknown id is null.
func idJSON(id int32) any {
	if id < 0 {
		return nil
	}
	return id
}

// milliseconds returns a duration with a precision of a microsecond.
func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1e3 }

// writeDoc writes a document in the given format.
func writeDoc(w io.Writer, d *view.Doc, s *message.Spec, format string, o view.Options) error {
	switch format {
	case "tree":
		return view.Tree(w, d, o)
	case "dump":
		return view.Dump(w, d, o)
	case "nodes":
		return view.Nodes(w, d, o)
	case "json":
		if err := view.CheckPath(d, o.Path); err != nil {
			return err
		}
		text := append(s.AppendJSON(nil, d.Tape, s.Whole(), jsonform.Options{}), '\n')
		if o.Path != "" {
			text = appendValues(nil, d, o.Path, jsonform.Options{})
		}
		_, err := w.Write(text)
		return err
	}
	return view.Grid(w, d, o)
}

// newTable returns a table on stdout. full turns off the shortening of lines.
func (a *app) newTable(full bool) *table {
	t := &table{out: a.out, held: [][]string{}}
	if !full {
		t.width = a.out.width()
	}
	return t
}

// table writes a whole table, whose last column is wrapped on terminals.
func (a *app) table(rows [][]string) error {
	t := a.newTable(false)
	t.wraps = true
	for _, row := range rows {
		t.row(row...)
	}
	return t.close()
}

func featuresJSON(o *client.Offer) any {
	all := []any{}
	for _, name := range slices.Sorted(maps.Keys(o.Supported)) {
		var level any
		if v, ok := o.Finalized[name]; ok {
			level = v.Hi
		}
		all = append(all, map[string]any{"name": name, "min": o.Supported[name].Lo, "max": o.Supported[name].Hi, "level": level})
	}
	return map[string]any{"epoch": o.FinalizedEpoch, "features": all}
}
