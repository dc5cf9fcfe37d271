package page

import (
	"fmt"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/sample"
	"github.com/kscope/kscope/view"
)

// DefaultSample is the name of the sample on a page, unless the user chooses another.
const DefaultSample = "smallest"

// Of returns the page of the message or API that some arguments name, and its messages.
func Of(c *message.Codec, args []string, kind string) (*view.Page, []*message.Spec, error) {
	k, err := sample.Parse(kind)
	if err != nil {
		return nil, nil, err
	}
	name := strings.Join(args, " ")
	specs, err := c.Resolve(name)
	if err != nil {
		return nil, nil, withBatchHint(err, name)
	}
	page, err := view.PageOf(c, specs, k)
	return page, specs, err
}

// withBatchHint adds a command to the error for an unknown message, if the name is one of a record format.
func withBatchHint(err error, name string) error {
	request := "ProduceRequest"
	name, _, _ = strings.Cut(name, " ")
	switch name, _, _ = strings.Cut(name, "@"); strings.ToLower(name) {
	case "recordbatch", "batch", "record", "records":
	case "messageset":
		request += "@2"
	default:
		return err
	}
	return fmt.Errorf("%s is a part of other messages; see kscope show %s --sample typical --path %s",
		name, request, prose.Command("TopicData[0].PartitionData[0].Records"))
}

// OnTerminal is the number of elements of an array that are shown on a terminal without --full.
const OnTerminal = 20

// Options returns the options of views that are written to a file. when is the value of --color.
func Options(out *os.File, when string, full bool) view.Options {
	o := view.Options{Full: full, Color: IsColored(out, when)}
	if width, _, err := term.GetSize(int(out.Fd())); err == nil {
		o.Width = width
	}
	if o.Width > 0 && !full {
		o.Limit = OnTerminal
	}
	return o
}

// IsColored reports whether to use colors in a file. The value of --color takes precedence over NO_COLOR
// (https://no-color.org), and NO_COLOR over the terminal.
func IsColored(out *os.File, when string) bool {
	switch when {
	case "always":
		return true
	case "never":
		return false
	}
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && term.IsTerminal(int(out.Fd()))
}
