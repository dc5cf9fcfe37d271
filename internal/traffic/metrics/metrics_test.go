package metrics_test

import (
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/traffic/metrics"
	"github.com/kscope/kscope/internal/traffic/row"
)

func TestMetrics(t *testing.T) {
	m := metrics.New()
	m.Count("kscope_dropped_packets_total", "Test.", func() float64 { return 7 })
	m.Add(&row.Row{API: "Fetch", Sent: 100, Received: 2000, Time: 3 * time.Millisecond}, 1)
	m.Add(&row.Row{API: "Fetch", Sent: 100, Time: time.Second, Wait: "waited for data"}, 1) // has no latency
	m.Add(&row.Row{API: "Produce", Sent: 10, Time: time.Millisecond, Error: row.Names{"NOT_LEADER_OR_FOLLOWER"}}, 4)
	page := httptest.NewRecorder()
	m.Handler().ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
	for _, want := range []string{
		`kscope_requests_total{api="Fetch"} 2`,
		`kscope_requests_total{api="Produce"} 4`,
		`kscope_request_bytes_total{api="Produce"} 40`,
		`kscope_response_bytes_total{api="Fetch"} 2000`,
		`kscope_errors_total{api="Produce",error="NOT_LEADER_OR_FOLLOWER"} 4`,
		`kscope_latency_seconds_count{api="Fetch"} 1`,
		`kscope_latency_seconds_bucket{api="Fetch",le="0.004"} 1`,
		`kscope_latency_seconds_bucket{api="Fetch",le="0.002"} 0`,
		`kscope_dropped_packets_total 7`,
	} {
		if !strings.Contains(page.Body.String(), "\n"+want+"\n") {
			t.Errorf("no line %s", want)
		}
	}
}
