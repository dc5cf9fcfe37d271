package trafficcmd

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/table"
)

// sourceFlags are the flags of all commands that read captured traffic.
type sourceFlags struct {
	keyLog string
	iface  string
	limit  float64 // percent of a processor
}

// keyLogUsage is the help of --keylog.
const keyLogUsage = "decrypt TLS with the secrets in `file`, a key log in the format of SSLKEYLOGFILE"

func (f *sourceFlags) add(a *app, cmd *cobra.Command) {
	cmd.Flags().StringVarP(&f.iface, "interface", "i", "", "capture from a network interface such as `eth0`, or from any, instead of a file")
	cmd.Flags().StringVar(&f.keyLog, "keylog", "", keyLogUsage)
	cmd.Flags().BoolVarP(&a.Quiet, "quiet", "q", false, "print no notes")
}

// pipeline returns a pipeline for the source in args, and the filter after it if there is one.
func (a *app) pipeline(args []string, f *sourceFlags) (*pipeline, error) {
	if f.iface != "" {
		args = append([]string{f.iface}, args...)
	}
	if len(args) == 0 {
		return nil, errors.New("expected a capture file, - for stdin, or -i and an interface")
	}
	files, filter, err := splitFiles(args)
	switch {
	case err != nil:
		return nil, err
	case len(files) > 1 && f.iface != "":
		return nil, fmt.Errorf("expected either -i or files, found %s", files[1])
	case len(filter) > 1:
		return nil, fmt.Errorf("expected one filter, found %q; enclose it in quotes", filter)
	case f.limit < 0 || f.limit > 0 && f.iface == "":
		return nil, errors.New("--cpu-limit needs a positive percentage, and an interface (-i)")
	}
	p, err := a.newPipeline(strings.Join(filter, ""), f.keyLog)
	if err != nil {
		return nil, err
	}
	switch info, err := os.Stat(files[0]); {
	case f.iface != "":
		p.source = &traffic.Device{Name: f.iface, Limit: f.limit / 100}
	case err == nil && info.IsDir():
		p.source = &table.Folder{Dir: files[0], Catalog: p.options.Codec.Catalog}
	default:
		p.source, p.files = a.files(p, files), files
	}
	return p, nil
}

// files returns a source of capture files, with a progress bar.
func (a *app) files(p *pipeline, names []string) traffic.Source {
	size := int64(0)
	for _, name := range names {
		if info, err := os.Stat(name); err == nil {
			size += info.Size()
		}
	}
	bar := a.Bar(size, !a.OnTerminal())
	p.after = append(p.after, bar.Clear)
	return &traffic.Files{Names: names, Open: a.Open, Progress: bar.At}
}

// splitFiles returns the files at the beginning of args, of which there is at least one.
func splitFiles(args []string) (files, rest []string, err error) {
	n := 1
	for ; n < len(args); n++ {
		if _, err := os.Stat(args[n]); err != nil && !captureName.MatchString(args[n]) {
			break
		}
	}
	for _, name := range args[:n] {
		if info, err := os.Stat(name); n > 1 && (name == traffic.Stdin || err == nil && !info.Mode().IsRegular()) {
			return nil, nil, fmt.Errorf("%s: only regular files can be read together", name)
		}
	}
	return args[:n], args[n:], nil
}

// captureName matches names of captures, so that a missing file is not reported as an invalid filter.
var captureName = regexp.MustCompile(`^[^"' ]*\.p?cap(ng)?\d*(\.gz|\.zst)?$`)
