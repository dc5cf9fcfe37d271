package trafficcmd

import (
	"context"
	"fmt"
	"strconv"

	"github.com/kscope/kscope/internal/cli/decodecmd"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/sink/live"
	"github.com/kscope/kscope/internal/term/tui"
)

// storeItems are the exchanges of a store as items of a list.
type storeItems struct {
	*live.View
	pipeline *pipeline
	reveal   bool
}

// Line implements tui.Items.
func (s storeItems) Line(number, width int) string {
	return s.pipeline.app.Render(func(e *env.Env) error {
		e.Out.Colors = false
		line, exchange := s.View.Line(number, width-numberWidth(width))
		_, err := fmt.Fprint(e.Out, numbered(strconv.Itoa(exchange), line, width))
		return err
	})
}

// Detail implements tui.Items.
func (s storeItems) Detail(number int, view string) string {
	_, exchange := s.View.Line(number, 0)
	return decodecmd.ExchangeText(s.pipeline.app.Env, s.pipeline.options.Codec, s.pipeline.values, s.Messages(number), s.Topics(number), exchange, view, s.reveal)
}

// browse returns a function that shows the exchanges of a store on the whole terminal.
func (p *pipeline) browse(store *live.Store, reveal bool) func(context.Context) error {
	return p.app.FullScreen(&tui.List{
		Items: storeItems{store.View(), p, reveal}, Views: []string{"short", "tree", "page"}, Follow: store.Live,
		Title: func(width int) string { return numbered("#", string(row.Title(nil, width-numberWidth(width))), width) },
	})
}

// numberWidth returns the width of the column with the numbers of exchanges. A narrow terminal has no room for it.
func numberWidth(width int) int {
	if width < 100 {
		return 0
	}
	return 7
}

func numbered(number, line string, width int) string {
	if n := numberWidth(width); n > 0 {
		return fmt.Sprintf("%*s %s", n-1, number, line)
	}
	return line
}
