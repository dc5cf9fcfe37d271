package browser_test

import (
	"encoding/base64"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/ui/live"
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
	p := pageOf(t, r, prepare...)
	p.Wait("document.querySelector('#l-rows .failed')")
	return p
}

// pageOf opens the list of the live page with recorded traffic.
func pageOf(t testing.TB, r *synth.Recorder, prepare ...func(*live.Server)) *browser.Page {
	t.Helper()
	p, _ := servePage(t, r, false, prepare...)
	p.Click("[role=tab][data-tab=exchanges]")
	p.WaitText("#l-rows .l-row", "orders")
	return p
}

// servePage opens the overview of recorded traffic. The function adds more.
func servePage(t testing.TB, r *synth.Recorder, isLive bool, prepare ...func(*live.Server)) (*browser.Page, func(*synth.Recorder)) {
	t.Helper()
	l := open(t)
	report := report.New(l.codec, l.codec.Catalog.Latest())
	report.KeepChart(0)
	store, err := live.NewStore(l.codec, "trace.pcap", l.codec.Catalog.Latest(), report)
	if err != nil {
		t.Fatal(err)
	}
	add := func(more *synth.Recorder) { feed.Packets(t, l.codec, more.Packets, report, store) }
	store.Live = isLive
	add(r)
	v, err := live.NewServer(store, l.site)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range prepare {
		f(v)
	}
	v.AllowSending(client.Config{})
	s := httptest.NewServer(v)
	t.Cleanup(s.Close)
	p := l.Page(t, s.URL+strings.TrimSuffix(v.Path(), "/"))
	p.Open("")
	p.WaitText(".l-overview", "Topics")
	return p, add
}

// TestLive selects and filters exchanges with the mouse and with keys.
func TestLive(t *testing.T) {
	p := livePage(t, 5000)
	p.Click("#l-rows .failed")
	p.WaitText("#l-detail .l-fault", "NOT_COORDINATOR")
	p.Click("[data-do=bytes]")
	p.Click("#response .k-tree [id='response:ErrorCode']")
	p.WaitText(".k-card", "ErrorCode int16 = 16")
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

	p.Press("2")
	p.WaitText("#l-panel h2", "mailers")
	p.Click("#l-panel h2 [href^='#tab=exchanges']")
	p.WaitText("#l-count", "5,000 match")
	p.Click("[data-sort=duration]")
	p.Wait("document.querySelector('[aria-sort=descending]')")
}

// TestLiveCompressed checks that the bytes of compressed records leave room for their tree.
func TestLiveCompressed(t *testing.T) {
	testsize.Further(t)
	r := &synth.Recorder{}
	r.App(t, message.New(catalog.Builtin(), ""), "shop", "10.0.0.5:50001", "10.0.0.9:9092").Call("Produce", 9,
		`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"records":[{"attributes":3,"records":[{"value":"QUJD"}]}]}]}]}`, `{}`)
	p := pageOf(t, r)
	p.Click("#l-rows .l-row")
	p.WaitText(".l-short", "ABC")
	p.Click("[data-do=bytes]")
	p.WaitText("#request .k-grid", "unpacked from")
	p.Wait("document.querySelector('#request .k-tree').offsetWidth > 250")
}

// TestLiveMarks marks an exchange with a comment, and reduces the list to it.
func TestLiveMarks(t *testing.T) {
	testsize.Further(t)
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
	testsize.Further(t)
	axe, err := browser.Axe(t.Context())
	tool.Require(t, err)
	for name, make := range map[string]func(p *browser.Page){
		"list": func(*browser.Page) {},
		"exchange": func(p *browser.Page) {
			p.Click("#l-rows .failed")
			p.WaitText("#l-detail .l-fault", "NOT_COORDINATOR")
			p.Click("[data-do=bytes]")
			p.Click("#response .k-tree [id='response:ErrorCode']")
		},
		"connections": func(p *browser.Page) {
			p.Press("4")
			p.WaitText("#l-panel td", "mail")
		},
		"groups": func(p *browser.Page) {
			p.Press("2")
			p.WaitText("#l-panel h2", "mailers")
		},
		"overview": func(p *browser.Page) {
			p.Press("1")
			p.WaitText("#l-panel .checked", "Checked")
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
			p.WaitText("#l-count", "match") // the letters are also a search
			p.Wait("!document.querySelector('.stale')")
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
	testsize.Further(t)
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

// recordsPage opens the tab Records with batches of 1,000 records, of which a consumer has fetched the first.
func recordsPage(t testing.TB, batches int) *browser.Page {
	t.Helper()
	r, c := &synth.Recorder{}, message.New(catalog.Builtin(), "")
	shop, billing := r.App(t, c, "checkout", "10.0.0.5:50001", "10.0.0.9:9092"), r.App(t, c, "billing-1", "10.0.0.6:50001", "10.0.0.9:9092")
	for i := range batches {
		var all []string
		for j := range 1000 {
			key, value := fmt.Append(nil, "order-", 100_000+i*1000+j), fmt.Appendf(nil, `{"customer":{"id":%d,"name":"Ada"},"total":"19.90"}`, j)
			all = append(all, fmt.Sprintf(`{"offsetDelta":%d,"key":%q,"value":%q}`, j, base64.StdEncoding.EncodeToString(key), base64.StdEncoding.EncodeToString(value)))
		}
		batch := `"records":[{"lastOffsetDelta":999,"records":[` + strings.Join(all, ",") + `]}]`
		shop.Call("Produce", 9, `{"acks":-1,"topicData":[{"name":"orders","partitionData":[{`+batch+`}]}]}`,
			fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"baseOffset":%d}]}]}`, i*1000))
		if i == 0 {
			billing.Call("Fetch", 12, `{"replicaId":-1,"topics":[{"topic":"orders","partitions":[{}]}]}`, `{"responses":[{"topic":"orders","partitions":[{`+batch+`}]}]}`)
		}
	}
	p := pageOf(t, r)
	p.Press("5")
	p.WaitText(".l-pages", "000 records")
	return p
}

// TestLiveRecords finds one key among 100,000 records, and follows its trail to an exchange.
func TestLiveRecords(t *testing.T) {
	testsize.Further(t)
	p := recordsPage(t, 100)
	p.Press("/", "order-100777", browser.Enter)
	p.WaitText(".l-pages", "1 of 100,000 records")
	p.WaitText(".l-records h2", "orders/0 at 777")
	p.WaitText(".l-trail", "produced by checkout")
	p.WaitText(".l-trail", "fetched by billing-1")
	p.WaitText(".l-records section", `"id": 777`)
	p.Click("[data-edit]")
	p.WaitText(".l-send", "Send a new record to orders/0")
	p.Click(".l-send [type=submit]")
	p.WaitText(".l-send .l-fault", "not sent")
	p.Press(browser.Escape)
	p.Click(".l-trail [href$='exchange=2']")
	p.WaitText("#l-detail h2", "Fetch v12 #2")
	p.WaitText("#l-count", "2 match")
	if got := p.Problems(); len(got) != 1 || !strings.Contains(got[0], "409") {
		t.Errorf("the browser reported %q, want only the refusal to send", got)
	}
}

// TestLiveProblem follows a problem to the trail of its record, that to the bytes of the value, and goes back.
func TestLiveProblem(t *testing.T) {
	testsize.Further(t)
	r := &synth.Recorder{}
	shop := r.App(t, message.New(catalog.Builtin(), ""), "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	for i := range 12 {
		value := []byte("\x00\x00\x00\x00\x07\x02\x80\x01")
		if i == 11 {
			value = []byte(`{"refund":true}`)
		}
		shop.Call("Produce", 9, fmt.Sprintf(`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"records":[{"attributes":1,"records":[{"value":%q}]}]}]}]}`,
			base64.StdEncoding.EncodeToString(value)), fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"baseOffset":%d}]}]}`, i))
	}
	p := pageOf(t, r)
	p.Press("1")
	p.WaitText(".l-action", "Record")
	p.Click(".l-action a")
	p.WaitText(".l-records h2", "orders/0 at 11")
	p.WaitText(".l-trail", "produced by shop")
	p.Click("[href*='bytes=']")
	p.WaitText("#l-detail.bytes .k-tree .pin", "refund")
	p.Wait("location.hash.includes('exchange=12')")

	p.Eval("history.back()", nil)
	p.WaitText(".l-records h2", "orders/0 at 11")
	p.Eval("history.back()", nil)
	p.WaitText(".l-overview .problems", "orders")
	p.Wait("!document.getElementById('l-filter').value")
	p.Eval("history.go(2)", nil)
	p.WaitText("#l-detail.bytes .k-tree .pin", "refund")
	p.Follow("tab=topics")
	p.WaitText("#l-panel thead", "Writers")
}

// TestLiveBytesOfAnyRecord selects a record with keys, in the middle of a batch that is too long for the page.
func TestLiveBytesOfAnyRecord(t *testing.T) {
	testsize.Further(t)
	p := recordsPage(t, 1)
	p.Press("/", "offset >= 700", browser.Enter)
	p.WaitText(".l-pages", "300 of")
	p.Focus("#l-panel")
	p.Press("j", "j", "j", "k")
	p.WaitText(".l-records h2", "orders/0 at 701")
	p.WaitText(".l-records tbody", "JSON")
	p.Click("[href*='bytes=']")
	p.WaitText("#l-detail.bytes .k-tree .pin", "701")
	p.Wait("[...document.querySelectorAll('#request .k-grid .pin')].map(e => e.textContent).join(' ').includes('3a 37 30 31 2c')")
}

// TestLiveSwitches hides idle exchanges, and those without errors.
func TestLiveSwitches(t *testing.T) {
	testsize.Further(t)
	p := livePage(t, 5)
	p.Click("#l-idle")
	p.WaitText("#l-count", "6 match")
	p.Click("#l-errors")
	p.WaitText("#l-count", "1 match")
}

// BenchmarkLiveRecords searches 100,000 records for a key.
func BenchmarkLiveRecords(b *testing.B) {
	p := recordsPage(b, 100)
	for i := 150_000; b.Loop(); i++ {
		p.Eval(fmt.Sprintf(`(async key => {
			const input = document.getElementById("l-filter");
			input.value = key;
			input.dispatchEvent(new KeyboardEvent("keydown", {key: "Enter"}));
			while (!document.querySelector(".l-records section")?.textContent.includes(key)) await new Promise(requestAnimationFrame);
		})("order-%d")`, i), nil)
	}
}
