package live

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// The page for a bookmark has no token, and other sites cannot lead to it.
func TestOnlyBookmarksResume(t *testing.T) {
	v := &Server{store: &Store{Cluster: &Cluster{}}, token: "PRESENT"}
	for site, resumes := range map[string]bool{"none": true, "same-origin": true, "same-site": false, "cross-site": false, "": false} {
		r := httptest.NewRequest(http.MethodGet, "http://127.0.0.1:20000/FORMER/", nil)
		r.Header.Set("Sec-Fetch-Dest", "document")
		r.Header.Set("Sec-Fetch-Site", site)
		w := httptest.NewRecorder()
		v.ServeHTTP(w, r)
		if body := w.Body.String(); w.Code != http.StatusForbidden || strings.Contains(body, "<script>") != resumes || strings.Contains(body, v.token) {
			t.Errorf("from %q: got %d, %s", site, w.Code, body)
		}
	}
}
