package browser_test

import (
	"testing"

	"github.com/kscope/kscope/internal/testkit/testsize"
)

// TestSession goes from the page of an API to its step, and from a repeated value to the response that provided it.
func TestSession(t *testing.T) {
	testsize.Further(t)
	p := page(t, "OffsetCommit/index.html")
	p.Size(1280, 720)
	p.Click("#session a")
	p.WaitText("h1", "OffsetCommit stores")
	p.Wait("document.querySelector('#request [data-off]').getBoundingClientRect().top < innerHeight / 2")
	p.Click(".origins a[href^='join.html']")
	p.WaitText("h1", "JoinGroup")
	p.Wait("typeof kscope != 'undefined' && kscope.bytes.pinned()?.node.path == 'GenerationId' && kscope.bytes.pinned().section.id == 'response'")
	p.Click(".walk [rel=next]")
	p.WaitText("h1", "SyncGroup")
}

// TestSessionLanes checks that the names of the roles do not overlap in the diagram with most of them.
func TestSessionLanes(t *testing.T) {
	testsize.Further(t)
	p := page(t, "sessions/transaction/index.html")
	p.Size(1024, 768)
	p.Wait(`(all => all.length == 5 && all.every((r, i) => r.width > 0 && (i == 0 || r.left > all[i-1].right)))(
		[...document.querySelectorAll('.lanes text')].map(e => e.getBoundingClientRect()))`)
}
