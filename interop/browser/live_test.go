package browser_test

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/testkit/synth"
	"github.com/kscope/kscope/internal/traffic/live"
	"github.com/kscope/kscope/internal/traffic/rules"
	"github.com/kscope/kscope/interop/browser"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/message"
)

// livePage opens the live page about requests of a producer and a consumer. Each of them
// sends n requests; the second one of the consumer fails.
func livePage(t testing.TB, n int, prepare ...func(*live.Server)) *browser.Page {
	t.Helper()
	l := open(t)
	r := &synth.Recorder{}
	shop := r.App(t, l.codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	mail := r.App(t, l.codec, "mail", "10.0.0.6:50001", "10.0.0.9:9092")
	for i := range n {
		shop.Call("Metadata", 12, `{"topics":[{"name":"orders"}]}`, `{"topics":[{"name":"orders"}]}`)
		code := 0
		if i == 1 {
			code = 16
		}
		mail.Call("Heartbeat", 4, `{"groupId":"mailers"}`, fmt.Sprintf(`{"errorCode":%d}`, code))
	}
	return pageOf(t, r, prepare...)
}

// pageOf opens the live page with recorded traffic.
func pageOf(t testing.TB, r *synth.Recorder, prepare ...func(*live.Server)) *browser.Page {
	t.Helper()
	l := open(t)
	report := rules.New(l.codec, l.codec.Catalog.Latest())
	store, err := live.NewStore(l.codec, "trace.pcap", l.codec.Catalog.Latest(), report)
	if err != nil {
		t.Fatal(err)
	}
	r.Run(t, l.codec, report, store)
	v, err := live.NewServer(store, l.site)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range prepare {
		f(v)
	}
	s := httptest.NewServer(v)
	t.Cleanup(s.Close)
	p := l.Page(t, s.URL+strings.TrimSuffix(v.Path(), "/"))
	p.Open("")
	p.WaitText("#l-rows .l-row", "orders")
	return p
}

// TestLive selects and filters exchanges with the mouse and with keys.
func TestLive(t *testing.T) {
	p := livePage(t, 5000)
	p.Click("#l-rows .failed")
	p.WaitText("#l-detail .l-fault", "NOT_COORDINATOR")
	p.Click("#response .k-tree [id='response:ErrorCode']")
	p.WaitText(".k-card", "ErrorCode int16 = 27")
	p.Press("j")
	p.WaitText("#l-detail h2", "Metadata v12 #5")
	p.Press(browser.Escape, browser.Escape) // the first one clears the selected field
	p.Wait("document.getElementById('l-detail').hidden")
	p.Press(browser.End)
	p.WaitText("#l-detail h2", "Heartbeat v4 #10000")

	p.Press("/", "ap", browser.Tab)
	p.WaitText("#l-options", "equals")
	p.Press(`== "Metadata`, browser.Enter)
	p.WaitText("#l-error", "character 17: literal not terminated")
	p.Press(`"`, browser.Enter)
	p.WaitText("#l-count", "5,000 match")

	p.Press(browser.Escape) // removes the filter
	p.Wait("!document.getElementById('l-count').textContent")
	p.Drag("#l-times", "#l-legend")
	p.WaitText("#l-chips", "–")
	p.Click("#l-chips button")
	p.Wait("!document.getElementById('l-count').textContent")

	p.Press("4")
	p.WaitText("#l-panel [data-filter]", "mailers")
	p.Click("#l-panel [data-filter]")
	p.WaitText("#l-count", "5,000 match")
	p.Click("[data-sort=duration]")
	p.Wait("document.querySelector('[aria-sort=descending]')")
}

// TestLiveCompressed checks that the bytes of compressed records leave room for their tree.
func TestLiveCompressed(t *testing.T) {
	r := &synth.Recorder{}
	r.App(t, message.New(catalog.Builtin(), ""), "shop", "10.0.0.5:50001", "10.0.0.9:9092").Call("Produce", 9,
		`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"records":[{"attributes":3,"records":[{"value":"QUJD"}]}]}]}]}`, `{}`)
	p := pageOf(t, r)
	p.Click("#l-rows .l-row")
	p.WaitText("#request .k-grid", "unpacked from")
	p.Wait("document.querySelector('#request .k-tree').offsetWidth > 250")
}

// TestLiveMarks marks an exchange with a comment, and reduces the list to it.
func TestLiveMarks(t *testing.T) {
	p := livePage(t, 50)
	p.Click("#l-rows .failed")
	p.WaitText("#l-detail h2", "Heartbeat")
	p.Press("m")
	p.Wait("document.querySelector('#l-rows .marked')")
	p.Focus("#l-detail [data-do=comment]")
	p.Press("why?", browser.Enter)
	p.Wait("document.querySelector('#l-rows [data-comment=\"why?\"]')")
	p.Click("#l-marked")
	p.WaitText("#l-count", "1 match")
}

// TestLiveAccessible checks the live page in its states.
func TestLiveAccessible(t *testing.T) {
	axe, err := browser.Axe(t.Context())
	tool.Require(t, err)
	for name, make := range map[string]func(p *browser.Page){
		"list": func(*browser.Page) {},
		"exchange": func(p *browser.Page) {
			p.Click("#l-rows .failed")
			p.WaitText("#l-detail .l-fault", "NOT_COORDINATOR")
			p.Click("#response .k-tree [id='response:ErrorCode']")
		},
		"connections": func(p *browser.Page) {
			p.Press("2")
			p.WaitText("#l-panel td", "mail")
		},
		"groups": func(p *browser.Page) {
			p.Press("4")
			p.WaitText("#l-panel h2", "mailers")
		},
		"problems": func(p *browser.Page) {
			p.Press("5")
			p.WaitText("#l-panel", "problems")
		},
		"dialog": func(p *browser.Page) {
			p.Click("#l-rows .failed")
			p.WaitText("#l-detail h2", "Heartbeat")
			p.Click("#l-detail [data-do=edit]")
			p.Wait("document.querySelector('.l-send')")
		},
		"completion": func(p *browser.Page) {
			p.Press("/", "ap")
			p.WaitText("#l-options", "api")
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := livePage(t, 2)
			make(p)
			wantAccessible(t, p, axe)
		})
	}
}

// TestLiveFault repeats the error of an exchange for the next similar request.
func TestLiveFault(t *testing.T) {
	injected := make(chan string, 1)
	p := livePage(t, 5, func(v *live.Server) {
		v.Inject = func(filter string, r fault.Rule) error {
			injected <- fmt.Sprintln(filter, r.Error, r.Times)
			return nil
		}
	})
	p.Click("#l-rows .failed")
	p.WaitText("#l-detail h2", "Heartbeat")
	p.Click("[data-do=fault]")
	p.Click(".l-send [type=submit]")
	p.Wait("!document.querySelector('.l-send')")
	if got, want := <-injected, `api == "Heartbeat" && clientId == "mail" NOT_COORDINATOR 1`+"\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

// BenchmarkLive scrolls and filters a list of 100,000 exchanges.
func BenchmarkLive(b *testing.B) {
	b.Run("scroll", func(b *testing.B) {
		const frames = 120
		p := livePage(b, 50_000)
		for b.Loop() {
			p.Eval(fmt.Sprintf(`(async () => {
				for (let i = 0; i < %d; i++) {
					document.getElementById("l-list").scrollTop += 100;
					await new Promise(requestAnimationFrame);
				}
			})()`, frames), nil)
		}
		b.ReportMetric(float64(b.N*frames)/b.Elapsed().Seconds(), "frames/s")
	})
	b.Run("filter", func(b *testing.B) {
		p := livePage(b, 50_000)
		for i := 100; b.Loop(); i++ {
			p.Eval(fmt.Sprintf(`(async n => {
				const input = document.getElementById("l-filter");
				input.value = 'topic startsWith "ord" && number <= ' + 2 * n;
				input.dispatchEvent(new KeyboardEvent("keydown", {key: "Enter"}));
				while (!document.getElementById("l-count").textContent.includes(n + " match")) await new Promise(requestAnimationFrame);
			})(%d)`, i), nil)
		}
	})
}
