// Package browser tests the pages of the web reference in a headless Chromium, and their geometry also in Firefox.
//
//	b, err := browser.Start(ctx)                 starts Chromium; tool.ErrMissing if it is missing
//	p := b.Page(t, base)                         opens a tab for the duration of the test
//	p.Open("BeginQuorumEpoch/1/index.html")      returns after the page and its scripts are loaded
//	p.Hover("[data-off='21']")
//	p.Wait("document.querySelectorAll('.lit').length == 2")
//	p.Text(".k-card")
//
// # Terminology
//
// The base of a page is the address of its site, on a server or in a folder. A
// condition is a JavaScript expression that becomes true.
//
// # Guarantees
//
// Nothing sleeps: Wait evaluates its condition for each frame that the browser
// draws. Each method of a page has a time limit that is long enough for a busy
// machine, and ends the test if it fails. A test also fails if one of its pages
// writes an error to the console, throws an exception, or requests anything that
// is not below its base.
//
// Chromium uses a temporary profile and ends with the process that started it.
//
// axe-core, which checks the accessibility of pages, is installed with npm and
// stored in the cache (package tool).
package browser
