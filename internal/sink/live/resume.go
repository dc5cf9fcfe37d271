package live

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net/http"
)

// A bookmark has the token of an earlier run. The page of a cluster stores its present path in the browser, which keeps that
// apart for each port. resumeScript leads from the bookmark to that path, as soon as the user has opened the printed address once.
// So each run has a new token, and the server never reveals it.
const resumeScript = `const resume = () => {
  const path = localStorage.getItem('kscope-page');
  if (/^\/\w+\/$/.test(path) && path !== location.pathname) location.replace(path + location.hash);
};
addEventListener('storage', resume);
resume();`

// refuse responds to a request without the token.
func (v *Server) refuse(w http.ResponseWriter, r *http.Request) {
	site := r.Header.Get("Sec-Fetch-Site")
	isBookmark := r.Header.Get("Sec-Fetch-Dest") == "document" && (site == "none" || site == "same-origin") // no other site has led here
	if v.store.Cluster == nil || !isBookmark {
		http.Error(w, "use the whole address that kscope printed, with the token at its end", http.StatusForbidden)
		return
	}
	sum := sha256.Sum256([]byte(resumeScript))
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; script-src 'sha256-"+base64.StdEncoding.EncodeToString(sum[:])+"'")
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(http.StatusForbidden)
	fmt.Fprintf(w, `<!doctype html><html lang="en"><title>kscope</title>
<p>Open the address that kscope has printed in this browser. This page then continues by itself.</p><script>%s</script></html>`, resumeScript)
}

// Port returns the port that the page of a source prefers, so that it has the same one in each run. It is below the ports that
// systems assign.
func Port(source string) int {
	const first, count = 20_000, 12_000
	sum := sha256.Sum256([]byte(source))
	return first + int(binary.BigEndian.Uint32(sum[:])%count)
}
