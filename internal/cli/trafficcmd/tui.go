package trafficcmd

import (
	"context"
	"fmt"

	"github.com/kscope/kscope/internal/cli/decodecmd"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/term/tui"
	"github.com/kscope/kscope/internal/traffic/live"
	"github.com/kscope/kscope/internal/traffic/row"
)

// storeItems are the exchanges of a store as items of a list.
type storeItems struct {
	*live.Store
	pipeline *pipeline
	reveal   bool
}

// Line implements tui.Items.
func (s storeItems) Line(number, width int) string {
	return s.pipeline.app.Render(func(e *env.Env) error {
		e.Out.Colors = false
		_, err := fmt.Fprint(e.Out, s.Store.Line(number, width))
		return err
	})
}

// Detail implements tui.Items.
func (s storeItems) Detail(number int, view string) string {
	return decodecmd.ExchangeText(s.pipeline.app.Env, s.pipeline.options.Codec, s.pipeline.values, s.Messages(number), number+1, view, s.reveal)
}

// browse returns a function that shows the exchanges of a store on the whole terminal.
func (p *pipeline) browse(store *live.Store, reveal bool) func(context.Context) error {
	return p.app.FullScreen(&tui.List{
		Items: storeItems{store, p, reveal}, Views: []string{"short", "tree", "page"}, Follow: store.Live,
		Title: func(width int) string { return string(row.Title(nil, width)) },
	})
}
