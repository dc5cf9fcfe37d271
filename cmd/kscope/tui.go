package main

import (
	"context"
	"fmt"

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
	return s.traffic.app.render(func(a *app) error {
		a.out.colors = false
		_, err := fmt.Fprint(a.out, s.Store.Line(number, width))
		return err
	})
}

// Detail implements tui.Items.
func (s storeItems) Detail(number int, view string) string {
	return s.traffic.app.exchangeText(s.traffic.codec, s.Messages(number), number+1, view, s.reveal)
}

// browse returns a function that shows the exchanges of a store on the whole terminal.
func (t *traffic) browse(store *live.Store, reveal bool) func(context.Context) error {
	return t.app.fullScreen(&tui.List{
		Items: storeItems{store, t, reveal}, Views: []string{"short", "tree", "page"}, Follow: t.live,
		Title: func(width int) string { return string(row.Title(nil, width)) },
	})
}
