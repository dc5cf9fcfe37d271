package browser_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/interop/tool"
)

// firefoxDriver is a page that opens others in a frame of an exact size, and posts the results of their scripts.
const firefoxDriver = `<!doctype html><body style="margin:0"><script>
(async () => {
	const faults = [];
	for (const {Path, Width, Height, Script} of %s) {
		const frame = Object.assign(document.createElement('iframe'), {src: Path, width: Width, height: Height});
		await new Promise(done => { frame.onload = done; document.body.replaceChildren(frame) });
		const found = await (async () => frame.contentWindow.eval(Script))().catch(e => [String(e)]);
		faults.push(...[...found].map(text => Path + ' at ' + Width + ': ' + text));
	}
	await fetch('/faults', {method: 'POST', body: JSON.stringify(faults)});
})()
</script>`

// firefoxSettings make scrollbars take room, and send all requests for other hosts to a port of the test.
const firefoxSettings = `user_pref("widget.gtk.overlay-scrollbars.enabled", false);
user_pref("network.proxy.type", 1);
user_pref("network.proxy.http", "127.0.0.1");
user_pref("network.proxy.ssl", "127.0.0.1");
user_pref("network.proxy.http_port", %[1]s);
user_pref("network.proxy.ssl_port", %[1]s);
user_pref("network.proxy.allow_bypass", false);
user_pref("network.proxy.failover_direct", false);
user_pref("network.dns.disablePrefetch", true);
user_pref("network.captive-portal-service.enabled", false);
user_pref("network.connectivity-service.enabled", false);
user_pref("datareporting.policy.dataSubmissionEnabled", false);
`

// measurement is a script for a page in a window.
type measurement struct {
	Path          string
	Width, Height int
	Script        string
}

// framable removes the policy of the site, which forbids frames and eval.
type framable struct{ http.ResponseWriter }

func (w framable) WriteHeader(status int) {
	w.Header().Del("Content-Security-Policy")
	w.Header().Del("X-Frame-Options")
	w.ResponseWriter.WriteHeader(status)
}

// TestGeometryInFirefox repeats the measurements on a few pages, because Firefox has other fonts and scrollbars.
func TestGeometryInFirefox(t *testing.T) {
	firefox, err := tool.Path("firefox-esr")
	tool.Require(t, err)
	var all []measurement
	for _, window := range [][2]int{{1280, 720}, {390, 844}} {
		isPhone := window[0] < window[1]
		for _, path := range []string{"Produce/index.html", "Fetch/17/full.html", "sessions/transaction/fetch.html", compressed} {
			all = append(all, measurement{path, window[0], window[1], fmt.Sprintf("(%s)(%t)", measure, !isPhone)})
		}
		for _, path := range slices.Concat(subjectPages(t)[:3], []string{"sessions/consumer/join.html", "sessions/consumer-rebalance/revoke.html"}) {
			all = append(all, measurement{path, window[0], window[1], fmt.Sprintf("(%s)(%t)", measureSubject, isPhone)})
		}
	}
	for _, fault := range measureInFirefox(t, firefox, all) {
		t.Error(fault)
	}
}

func measureInFirefox(t *testing.T, firefox string, all []measurement) []string {
	t.Helper()
	list, _ := json.Marshal(all) // strings and numbers always marshal
	site, results := open(t).site, make(chan []string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Host != "": // a request for the proxy
			w.WriteHeader(http.StatusForbidden)
		case r.URL.Path == "/driver":
			fmt.Fprintf(w, firefoxDriver, list)
		case r.URL.Path == "/faults":
			var faults []string
			if err := json.NewDecoder(r.Body).Decode(&faults); err != nil {
				faults = []string{err.Error()}
			}
			results <- faults
		default:
			site.ServeHTTP(framable{w}, r)
		}
	}))
	defer server.Close()
	address, err := url.Parse(server.URL)
	tool.Require(t, err)
	profile, err := os.MkdirTemp("", "kscope-firefox-") // not t.TempDir, because Firefox's children end after it
	tool.Require(t, err)
	defer os.RemoveAll(profile)
	tool.Require(t, os.WriteFile(filepath.Join(profile, "user.js"), fmt.Appendf(nil, firefoxSettings, address.Port()), 0o600))
	cmd := exec.Command(firefox, "--headless", "--no-remote", "--profile", profile, server.URL+"/driver")
	cmd.Env = append(os.Environ(), "HOME="+profile, "MOZ_HEADLESS_WIDTH=1500", "MOZ_HEADLESS_HEIGHT=1100")
	tool.Require(t, cmd.Start())
	defer func() {
		_ = cmd.Process.Kill() // it has no other way to end
		_ = cmd.Wait()
	}()
	select {
	case faults := <-results:
		return faults
	case <-time.After(5 * time.Minute):
		return []string{"Firefox has not reported within 5 minutes"}
	}
}
