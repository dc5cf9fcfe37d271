package env

import (
	"fmt"
	"time"

	"golang.org/x/term"
)

const (
	barBytes = 64 << 20               // less work is done before a user could read the bar
	barEvery = 200 * time.Millisecond // interval of updates
	barSteps = 40
)

// Bar is a progress bar on standard error.
type bar struct {
	app   *Env
	total int64
	on    bool
	drawn bool
	last  time.Time
	check int64 // amount of work after which the clock is read again
}

// Bar returns a progress bar for a number of bytes. It stays invisible if there is little
// work, if standard error is not a terminal, or if wanted is false because the bar
// would be mixed with the result.
func (a *Env) Bar(total int64, wanted bool) *bar {
	return &bar{app: a, total: total, last: time.Now(), on: wanted && total >= barBytes && term.IsTerminal(int(a.Err.Fd()))}
}

// OnTerminal reports whether results go to a terminal.
func (a *Env) OnTerminal() bool { return term.IsTerminal(int(a.Out.Fd())) }

// At reports the number of bytes that are done.
func (b *bar) At(done int64) {
	if !b.on || done < b.check {
		return
	}
	b.check = done + 4<<20
	if now := time.Now(); now.Sub(b.last) >= barEvery {
		b.last, b.drawn = now, true
		n := int(done * barSteps / b.total)
		fmt.Fprintf(b.app.Err.File, "\r[%-*s] %3d %% of %d MB", barSteps, bars[:min(n, barSteps)], done*100/b.total, b.total>>20)
	}
}

const bars = "########################################" // barSteps of them

// Clear removes the bar from the terminal, so that other text can be written.
func (b *bar) Clear() {
	if b.drawn {
		fmt.Fprint(b.app.Err.File, "\r\x1b[K")
		b.drawn = false
	}
}
