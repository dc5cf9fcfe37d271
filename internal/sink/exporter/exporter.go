package exporter

import (
	"bufio"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/rules"
	"github.com/kscope/kscope/internal/traffic"
)

// Exporter is a traffic.RoundSink, which must follow its report, and an http.Handler.
type Exporter struct {
	report  *rules.Report
	overdue time.Duration
	process http.Handler
	rounds  int
	last    atomic.Pointer[snapshot]
}

// New returns an Exporter whose values expire at some time after the end of their round.
func New(report *rules.Report, overdue time.Duration) *Exporter {
	r := prometheus.NewRegistry()
	r.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), collectors.NewGoCollector())
	e := &Exporter{report: report, overdue: overdue, process: promhttp.HandlerFor(r, promhttp.HandlerOpts{})}
	e.last.Store(&snapshot{})
	return e
}

// Needs implements traffic.Sink.
func (*Exporter) Needs() traffic.Need { return traffic.Visits }

// Add implements traffic.Sink.
func (*Exporter) Add(*traffic.Event) error { return nil }

// Close implements traffic.Sink.
func (*Exporter) Close(*traffic.Summary) error { return nil }

// Round implements traffic.RoundSink.
func (e *Exporter) Round(r *traffic.Round, sum *traffic.Summary) error {
	s := &snapshot{began: r.Began, ended: r.Ended}
	for m, before := range &e.last.Load().series {
		s.series[m] = make([]sample, 0, len(before))
	}
	e.rounds++
	s.add(rounds, "", float64(e.rounds))
	s.addRound(r)
	s.addFindings(e.report.Findings())
	_, held := e.report.Changes()
	s.add(heldFindings, "", float64(held))
	e.report.Inspect(func(c *model.Cluster) { s.addCluster(c, sum.Topics) })
	e.last.Store(s)
	return nil
}

// ServeHTTP writes the metrics in the text format.
func (e *Exporter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r = r.Clone(r.Context())
	clear(r.Header) // so that the library chooses the same format, without compression
	e.process.ServeHTTP(w, r)
	s, out := e.last.Load(), bufio.NewWriterSize(w, 64<<10)
	all := s.series[:]
	if time.Since(s.ended) > e.overdue {
		all = append(all[:success:success], []sample{{value: 0}})
	}
	for m, series := range all {
		if len(series) > 0 {
			write(out, metric(m), series)
		}
	}
	_ = out.Flush() // the client has left
}

func write(out *bufio.Writer, m metric, all []sample) {
	name, help := m.describe()
	kind := "gauge"
	if strings.HasSuffix(name, "_total") {
		kind = "counter"
	}
	fmt.Fprintf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, kind)
	var line []byte
	for _, s := range all {
		line = append(line[:0], name...)
		if s.labels != "" {
			line = append(append(append(line, '{'), s.labels...), '}')
		}
		line = strconv.AppendFloat(append(line, ' '), s.value, 'f', -1, 64)
		line = append(line, '\n')
		_, _ = out.Write(line) // Flush has the error
	}
}

// labels returns the text for names and values, which alternate.
func labels(pairs ...string) string {
	text := make([]byte, 0, 128)
	for i := 0; i < len(pairs); i += 2 {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(append(text, pairs[i]...), `="`...)
		for _, c := range []byte(strings.ToValidUTF8(pairs[i+1], "\ufffd")) {
			switch c {
			case '\n':
				text = append(text, `\n`...)
			case '"', '\\':
				text = append(text, '\\', c)
			default:
				text = append(text, c)
			}
		}
		text = append(text, '"')
	}
	return string(text)
}
