package metrics

import (
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kscope/kscope/internal/traffic/row"
)

// Metrics are the metrics of captured exchanges. Add is not safe for concurrent use.
type Metrics struct {
	registry                 *prometheus.Registry
	requests, sent, received *prometheus.CounterVec
	errors                   *prometheus.CounterVec
	latency                  *prometheus.HistogramVec
	missing                  prometheus.Counter
	apis                     map[string]*api
}

// api has the metrics of an API. Finding them by their labels takes longer than counting.
type api struct {
	requests, sent, received prometheus.Counter
	errors                   map[string]prometheus.Counter
	latency                  prometheus.Observer
}

// buckets are the limits of latencies in seconds: each one is twice the last.
var buckets = prometheus.ExponentialBuckets(0.00025, 2, 16)

// New returns Metrics without exchanges.
func New() *Metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	m := &Metrics{
		registry: prometheus.NewRegistry(), apis: map[string]*api{},
		requests: counter("kscope_requests_total", "Requests, also those without a response.", "api"),
		sent:     counter("kscope_request_bytes_total", "Size of requests.", "api"),
		received: counter("kscope_response_bytes_total", "Size of responses.", "api"),
		errors:   counter("kscope_errors_total", "Responses that contain an error.", "api", "error"),
		latency: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "kscope_latency_seconds", Help: "Time until the response, without those that were delayed on purpose.", Buckets: buckets,
		}, []string{"api"}),
		missing: prometheus.NewCounter(prometheus.CounterOpts{Name: "kscope_missing_bytes_total", Help: "Bytes of messages that were not captured."}),
	}
	m.registry.MustRegister(m.requests, m.sent, m.received, m.errors, m.latency, m.missing,
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), collectors.NewGoCollector())
	return m
}

// Count adds a counter whose value comes from a function, which can be called concurrently.
func (m *Metrics) Count(name, help string, value func() float64) {
	m.registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, value))
}

// Gauge is like Count for a value that can decrease.
func (m *Metrics) Gauge(name, help string, value func() float64) {
	m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, value))
}

// Handler returns the page that Prometheus reads.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{})
}

// Limits on labels, because invalid messages can have any key and error code.
const (
	maxAPIs   = 128
	maxErrors = 32 // of each API
)

// bounded returns a label, or "other" if it is new and there are too many.
func bounded[V any](known map[string]V, label string, most int) string {
	if _, ok := known[label]; !ok && len(known) >= most {
		return "other"
	}
	return label
}

// Add adds an exchange that represents a number of them.
func (m *Metrics) Add(r *row.Row, weight int64) {
	label := bounded(m.apis, r.API, maxAPIs)
	a := m.apis[label]
	if a == nil {
		a = &api{
			requests: m.requests.WithLabelValues(label), sent: m.sent.WithLabelValues(label), received: m.received.WithLabelValues(label),
			errors: map[string]prometheus.Counter{}, latency: m.latency.WithLabelValues(label),
		}
		m.apis[label] = a
	}
	n := float64(weight)
	a.requests.Add(n)
	a.sent.Add(n * float64(r.Sent))
	a.received.Add(n * float64(r.Received))
	if r.Missing > 0 {
		m.missing.Add(n * float64(r.Missing))
	}
	for _, name := range r.Error {
		name = bounded(a.errors, name, maxErrors)
		counter := a.errors[name]
		if counter == nil {
			counter = m.errors.WithLabelValues(label, name)
			a.errors[name] = counter
		}
		counter.Add(n)
	}
	if r.Wait == "" && r.Time > 0 {
		for range weight {
			a.latency.Observe(r.Time.Seconds())
		}
	}
}
