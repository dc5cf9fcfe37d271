package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
)

// limit is the time limit of each step. It is generous because the machine may be
// busy, and only matters if a test fails.
const limit = 3 * time.Minute

// Page is a tab of a test. Its methods end the test if they fail.
type Page struct {
	t    testing.TB
	ctx  context.Context
	base string // ends with a slash

	opened bool // Open was called

	mu       sync.Mutex
	problems []string
}

// notice records errors and requests to other sites.
func (p *Page) notice(event any) {
	switch e := event.(type) {
	case *runtime.EventExceptionThrown:
		p.problem("exception: %v", (&chromedp.ExceptionError{ExceptionDetails: e.ExceptionDetails}).Error())
	case *runtime.EventConsoleAPICalled:
		if e.Type == runtime.ConsoleAPICalledTypeError || e.Type == runtime.ConsoleAPICalledTypeWarning || e.Type == runtime.ConsoleAPICalledTypeAssert {
			text := ""
			for _, arg := range e.Args {
				text += " " + string(arg.Value) + arg.Description
			}
			p.problem("console:%s", text)
		}
	case *log.EventEntryAdded:
		if e.Entry.Level == log.EntryLevelError {
			p.problem("%s: %s", e.Entry.Text, e.Entry.URL)
		}
	case *network.EventRequestWillBeSent:
		if address := e.Request.URL; !strings.HasPrefix(address, p.base) && !strings.HasPrefix(address, "data:") && !strings.HasPrefix(address, "blob:") {
			p.problem("request outside of the site: %s", address)
		}
	}
}

func (p *Page) problem(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.problems = append(p.problems, fmt.Sprintf(format, args...))
}

func (p *Page) report() {
	p.t.Helper()
	for _, problem := range p.Problems() {
		p.t.Error(problem)
	}
}

// Problems returns and clears the recorded problems. Those that remain at the end
// fail the test.
func (p *Page) Problems() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := p.problems
	p.problems = nil
	return all
}

func (p *Page) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	for _, step := range steps {
		run(p, step)
	}
}

func run[T any](p *Page, action chromedp.Action[T]) T {
	p.t.Helper()
	// The first call opens the tab, which is closed when its context ends.
	if err := chromedp.Do(p.ctx); err != nil {
		p.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(p.ctx, limit)
	defer cancel()
	v, err := chromedp.Run(ctx, action)
	if err != nil {
		p.t.Fatal(err)
	}
	return v
}

// Open opens a path, which may include a fragment, and waits until the page is
// loaded. Opening the same path again reloads it.
func (p *Page) Open(path string) {
	p.t.Helper()
	if p.opened {
		p.do(chromedp.Navigate("about:blank")) // changing only the fragment would not load the page
	}
	p.opened = true
	p.do(chromedp.Navigate(p.base + path))
}

// Follow changes the fragment of the open page.
func (p *Page) Follow(fragment string) {
	p.t.Helper()
	p.Eval("location.hash = "+quote(fragment), nil)
}

// Eval evaluates a JavaScript expression, awaits it if it is a promise, and stores
// the value in out as json.Unmarshal does. If out is nil, the value is ignored.
func (p *Page) Eval(expression string, out any) {
	p.t.Helper()
	raw := run(p, chromedp.Evaluate[[]byte]("(async () => JSON.stringify(await ("+expression+")) ?? 'null')()", chromedp.EvalAwaitPromise))
	if out == nil {
		return
	}
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		p.t.Fatalf("%s: %v", expression, err)
	}
	if err := json.Unmarshal([]byte(text), out); err != nil {
		p.t.Fatalf("%s is %s: %v", expression, text, err)
	}
}

// Wait waits until a condition is true.
func (p *Page) Wait(condition string) {
	p.t.Helper()
	if err := p.poll(condition); err != nil {
		p.t.Fatalf("waited for %s: %v; the page is %s", condition, err, p.Address())
	}
}

// WaitText waits until an element that a selector matches contains a text.
func (p *Page) WaitText(selector, text string) {
	p.t.Helper()
	err := p.poll(fmt.Sprintf("[...document.querySelectorAll(%s)].some(e => e.textContent.includes(%s))", quote(selector), quote(text)))
	if err != nil {
		p.t.Fatalf("waited for %q in %s: %v; the text is %q", text, selector, err, p.Texts(selector))
	}
}

func (p *Page) poll(condition string) error {
	ctx, cancel := context.WithTimeout(p.ctx, limit)
	defer cancel()
	poll := chromedp.Poll[chromedp.Void]("!!("+condition+")", chromedp.WithPollingTimeout(limit))
	err := chromedp.Do(ctx, poll)
	for navigated(err) && ctx.Err() == nil {
		err = chromedp.Do(ctx, poll)
	}
	return err
}

// navigated reports whether polling failed because another page was loaded.
func navigated(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "Cannot find context") || strings.Contains(err.Error(), "navigated or closed"))
}

// Text returns the visible text of the first element that a selector matches.
func (p *Page) Text(selector string) (text string) {
	p.t.Helper()
	p.Eval(element(selector)+".innerText", &text)
	return text
}

// Texts returns the texts of all elements that a selector matches, including hidden
// ones.
func (p *Page) Texts(selector string) (texts []string) {
	p.t.Helper()
	p.Eval("[...document.querySelectorAll("+quote(selector)+")].map(e => e.textContent)", &texts)
	return texts
}

// Address returns the address of the page relative to its base.
func (p *Page) Address() (address string) {
	p.t.Helper()
	p.Eval("location.href", &address)
	return strings.TrimPrefix(address, p.base)
}

// Fragment returns the unescaped fragment of the page's address, without the #.
func (p *Page) Fragment() string {
	p.t.Helper()
	u, err := url.Parse(p.Address())
	if err != nil {
		p.t.Fatal(err)
	}
	return u.Fragment
}

// Size sets the size of the window in CSS pixels.
func (p *Page) Size(width, height int) {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(int64(width), int64(height)))
}

// Phone emulates a phone with a touch screen.
func (p *Page) Phone() {
	p.t.Helper()
	p.do(chromedp.EmulateViewport(390, 844, chromedp.EmulateMobile, chromedp.EmulateTouch, chromedp.EmulatePortrait))
}

// Scheme sets the preferred color scheme: "dark" or "light".
func (p *Page) Scheme(scheme string) {
	p.t.Helper()
	p.media(emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"}}})
}

// Print shows the page as it is printed.
func (p *Page) Print() {
	p.t.Helper()
	p.media(emulation.SetEmulatedMediaParams{Media: "print"})
}

// ReduceMotion makes the page prefer reduced motion.
func (p *Page) ReduceMotion() {
	p.t.Helper()
	p.media(emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: "reduce"}}})
}

func (p *Page) media(params emulation.SetEmulatedMediaParams) {
	p.t.Helper()
	p.do(func(ctx context.Context, t *chromedp.Target) (none chromedp.Void, err error) {
		_, err = chromedp.Call(ctx, emulation.SetEmulatedMedia, params)
		return none, err
	})
}

// keepFocus makes the page act as the active tab. Others get no focus events until their first input.
func (p *Page) keepFocus() {
	p.t.Helper()
	p.do(func(ctx context.Context, t *chromedp.Target) (none chromedp.Void, err error) {
		_, err = chromedp.Call(ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: true})
		return none, err
	})
}

// NoScript disables the scripts of pages. Eval still works.
func (p *Page) NoScript() {
	p.t.Helper()
	p.do(func(ctx context.Context, t *chromedp.Target) (none chromedp.Void, err error) {
		_, err = chromedp.Call(ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
		return none, err
	})
}

// Screenshot returns a PNG of the page from its top to its end or the given height
// in CSS pixels.
func (p *Page) Screenshot(height int) []byte {
	p.t.Helper()
	var size [2]float64
	p.Eval("[innerWidth, document.documentElement.scrollHeight]", &size)
	return run(p, func(ctx context.Context, t *chromedp.Target) ([]byte, error) {
		r, err := chromedp.Call(ctx, page.CaptureScreenshot, page.CaptureScreenshotParams{
			Format: "png", CaptureBeyondViewport: new(true),
			Clip: &page.Viewport{Width: size[0], Height: min(size[1], float64(height)), Scale: 1},
		})
		return r.Data, err
	})
}

// quote returns a string or a list of strings as a JavaScript literal.
func quote[T string | []string](s T) string {
	b, _ := json.Marshal(s) // strings always marshal
	return string(b)
}

// element returns an expression for the first element that a selector matches,
// which throws if there is none.
func element(selector string) string {
	return fmt.Sprintf("((s) => { const e = document.querySelector(s); if (!e) throw new Error('nothing matches ' + s); return e; })(%s)", quote(selector))
}
