package trafficcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/traffic/row"
)

// redrawEvery is the interval at which a live table changes.
const redrawEvery = 500 * time.Millisecond

// live shows the table while exchanges arrive. It returns when the input ends or the user
// presses Ctrl-C, and leaves the final table on the terminal.
func (v *statsView) live(ctx context.Context) error {
	ctx, stop := env.UntilInterrupt(ctx)
	defer stop()
	var mu sync.Mutex // for everything that add changes
	v.traffic.add = func(r *row.Row, x *capture.Exchange) {
		mu.Lock()
		defer mu.Unlock()
		v.add(r, x)
	}
	v.traffic.interrupts = true
	done := make(chan error, 1)
	go func() { done <- v.traffic.read(ctx) }()
	ticker := time.NewTicker(redrawEvery)
	defer ticker.Stop()
	drawn, lines := int64(0), 0
	for {
		select {
		case err := <-done:
			return v.finish(lines, err)
		case <-ctx.Done():
			select {
			case err := <-done:
				return v.finish(lines, err)
			case <-time.After(env.Grace): // the reader waits for input
				mu.Lock() // for good
				return v.finish(lines, nil)
			}
		case <-ticker.C:
			mu.Lock()
			if n := v.table.Total.Exchanges; n != drawn {
				v.app.Out.Erase(lines)
				drawn, lines = n, v.draw()
			}
			mu.Unlock()
		}
	}
}

// finish replaces the live table, which has a number of lines, with the final one.
func (v *statsView) finish(lines int, err error) error {
	v.app.Out.Erase(lines)
	v.traffic.report()
	v.seen = *v.traffic.stats
	return errors.Join(v.print(0, 0), err)
}

// draw prints as much of the table as fits on the terminal, and returns the number of lines.
func (v *statsView) draw() int {
	width, height := v.app.Out.Size()
	var b strings.Builder
	whole := *v
	whole.out = &b
	if whole.print(width, height-1) != nil {
		return 0
	}
	fmt.Fprint(v.app.Out, b.String())
	return strings.Count(b.String(), "\n")
}
