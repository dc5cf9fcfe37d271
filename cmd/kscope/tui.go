package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/term"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/term/tui"
	"github.com/kscope/kscope/internal/traffic/live"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/message"
)

// interactive reports whether input and output are a terminal.
func (a *app) interactive() bool { return a.onTerminal() && term.IsTerminal(int(a.in.Fd())) }

// fullScreen returns a function that shows a list. Until that returns, notes appear above the list,
// because they would otherwise be printed over it.
func (a *app) fullScreen(list *tui.List) (show func(context.Context) error) {
	notes, title := &lastLines{}, list.Title
	list.Title = func(width int) string { return notes.String() + title(width) }
	a.err.redirect(notes)
	return func(ctx context.Context) error {
		defer a.err.redirect(a.err.file)
		return list.Run(ctx, a.out.file)
	}
}

// lastLines is a writer that keeps its last lines.
type lastLines struct {
	mu    sync.Mutex
	lines []string
}

func (l *lastLines) Write(b []byte) (int, error) {
	const most = 5
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lines = slices.AppendSeq(l.lines, strings.Lines(string(b)))
	l.lines = l.lines[max(len(l.lines)-most, 0):]
	return len(b), nil
}

func (l *lastLines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.lines, "")
}

// exchangeText returns both messages of an exchange in an output format. x may be nil.
func (a *app) exchangeText(c *message.Codec, x *exchange.Exchange, number int, format string, reveal bool) string {
	if x == nil {
		return "There are no messages for this line."
	}
	return a.render(func(a *app) error {
		d, err := a.newDecoder(c, &decodeFlags{reveal: reveal, view: viewFlags{output: format}})
		if err != nil {
			return err
		}
		return d.showExchange(&capture.Exchange{Exchange: *x, Number: number})
	})
}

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
