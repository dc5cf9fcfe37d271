package env

import (
	"context"
	"slices"
	"strings"
	"sync"

	"golang.org/x/term"

	"github.com/kscope/kscope/internal/term/tui"
)

// Interactive reports whether input and output are a terminal.
func (a *Env) Interactive() bool { return a.OnTerminal() && term.IsTerminal(int(a.In.Fd())) }

// FullScreen returns a function that shows a list. Until that returns, notes appear above the list,
// because they would otherwise be printed over it.
func (a *Env) FullScreen(list *tui.List) (show func(context.Context) error) {
	notes, title := &lastLines{}, list.Title
	list.Title = func(width int) string { return notes.String() + title(width) }
	a.Err.Redirect(notes)
	return func(ctx context.Context) error {
		defer a.Err.Redirect(a.Err.File)
		return list.Run(ctx, a.Out.File)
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
