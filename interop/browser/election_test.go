package browser_test

import (
	"testing"

	"github.com/kscope/kscope/internal/testkit/testsize"
)

// TestElection checks the animation, its absence, and the link from a step to its bytes.
func TestElection(t *testing.T) {
	testsize.Further(t)
	p := page(t, "Fetch/index.html") // where the diagram is not visible at first
	p.Eval("(() => { window.delays = []; SVGElement.prototype.animate = (_, {delay}) => delays.push(delay) })()", nil)
	p.Click(".goto [href='#election']")
	p.Wait("delays.length == document.querySelectorAll('.election li').length && delays[1] > delays[0]")

	p.ReduceMotion()
	p.Open("BeginQuorumEpoch/index.html#election")
	p.Wait("!document.querySelector('.election button') && !document.getAnimations().length")
	p.Click(".election .marked a")
	p.WaitText("#request", "raft-client")
	p.WaitText("#response", "BeginQuorumEpochResponse")
}
