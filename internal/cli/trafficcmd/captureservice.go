package trafficcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/metrics"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/internal/traffic/sampling"
	"github.com/kscope/kscope/internal/traffic/spans"
)

// serviceFlags are the flags for captures that run all the time.
type serviceFlags struct {
	metrics string
	limit   float64
	otlp    string
}

func (f *serviceFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.metrics, "metrics", "", "serve metrics for Prometheus at this `address`, such as :9464")
	cmd.Flags().StringVar(&f.otlp, "otlp", "", "send spans for traced records to the OpenTelemetry collector at this `URL`, such as http://localhost:4318")
	cmd.Flags().Float64Var(&f.limit, "cpu-limit", 0, "with -i, use about this `percentage` of one processor at most, by leaving out connections")
}

// service applies the flags to the traffic, whose function add must be set. The caller must
// call stop.
func (t *traffic) service(f *serviceFlags) (stop func(), err error) {
	stops := []func(){}
	stop = func() {
		for _, s := range stops {
			s()
		}
	}
	if f.limit < 0 || f.limit > 0 && (!t.live || t.source == "-") {
		return stop, errors.New("--cpu-limit needs a positive percentage, and an interface (-i)")
	}
	t.sampler = sampling.New(f.limit / 100)
	if f.limit > 0 {
		stops = append(stops, every(time.Second, t.adjust()))
	}
	if f.otlp != "" {
		end, err := t.sendSpans(f.otlp)
		if err != nil {
			return stop, err
		}
		stops = append(stops, end)
	}
	if f.metrics != "" {
		end, err := t.serveMetrics(f.metrics)
		if err != nil {
			return stop, err
		}
		stops = append(stops, end)
	}
	return stop, nil
}

// adjust returns a function that adapts the number of connections to the load since its last
// call.
func (t *traffic) adjust() func() {
	at, used := time.Now(), processorTime()
	return func() {
		now, total := time.Now(), processorTime()
		t.sampler.Adjust(float64(total-used) / float64(now.Sub(at)))
		at, used = now, total
	}
}

// serveMetrics counts all exchanges that are added, and serves the result.
func (t *traffic) serveMetrics(address string) (stop func(), err error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	m := metrics.New()
	m.Count("kscope_dropped_packets_total", "Packets that were not captured, because kscope was too slow.", func() float64 {
		if device := t.device.Load(); device != nil {
			return float64(device.Dropped())
		}
		return 0
	})
	m.Gauge("kscope_sampled_ratio", "Share of connections that are captured.", func() float64 { return 1 / float64(t.sampler.Weight()) })
	add := t.add
	t.add = func(r *row.Row, x *capture.Exchange) {
		m.Add(r, t.sampler.Weight())
		add(r, x)
	}
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", m.Handler())
	server := env.NewServer(mux)
	go server.Serve(l)
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), env.Grace)
		defer cancel()
		_ = server.Shutdown(ctx)
	}, nil
}

// sendSpans sends all exchanges with traced records to a collector.
func (t *traffic) sendSpans(collector string) (stop func(), err error) {
	e, err := spans.New(collector, &t.codec.Records.Codecs)
	if err != nil {
		return nil, fmt.Errorf("--otlp: %w", err)
	}
	add := t.add
	t.add = func(r *row.Row, x *capture.Exchange) {
		e.Add(t.rows, r, x.Response.Last)
		add(r, x)
	}
	return func() {
		if err := e.Close(); err != nil {
			t.app.Note("%s not sent: %v", prose.CountOf(int(e.Dropped()), "span was", "spans were"), err)
		}
	}, nil
}
