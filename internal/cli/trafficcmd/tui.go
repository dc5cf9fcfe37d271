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
	traffic *traffic
	reveal  bool
}

// Line implements tui.Items.
func (s storeItems) Line(number, width int) string {
	return s.traffic.app.Render(func(e *env.Env) error {
		e.Out.Colors = false
		_, err := fmt.Fprint(e.Out, s.Store.Line(number, width))
		return err
	})
}

// Detail implements tui.Items.
func (s storeItems) Detail(number int, view string) string {
	return decodecmd.ExchangeText(s.traffic.app.Env, s.traffic.codec, s.Messages(number), number+1, view, s.reveal)
}

// browse returns a function that shows the exchanges of a store on the whole terminal.
func (t *traffic) browse(store *live.Store, reveal bool) func(context.Context) error {
	return t.app.FullScreen(&tui.List{
		Items: storeItems{store, t, reveal}, Views: []string{"short", "tree", "page"}, Follow: t.live,
		Title: func(width int) string { return string(row.Title(nil, width)) },
	})
}
