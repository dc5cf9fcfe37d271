package program_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// BenchmarkThroughput reports the share of its throughput that a producer with TLS keeps under kscope run,
// as the median of pairs of runs. Producers send records of 100 bytes
// as fast as they can.
func BenchmarkThroughput(b *testing.B) {
	const size = 100
	counts := map[string]int{"java": 3_000_000, "kafka-python": 60_000, "aiokafka": 200_000, "confluent-kafka": 1_000_000,
		"kcat": 2_000_000, "kafkajs": 200_000, "franz-go": 3_000_000, "sarama": 1_000_000}
	w := newWorld(b)
	for _, name := range clients() {
		b.Run(name, func(b *testing.B) {
			if testing.Short() {
				counts[name] /= 10
			}
			command := w.producer(b, name)("tls", counts[name], size)
			observed := append([]string{w.kscope, "run", "--"}, command...)
			w.seconds(b, observed) // warms up the broker, and compiles the agent
			var shares, rates []float64
			for b.Loop() {
				alone := w.seconds(b, command)
				shares, rates = append(shares, 100*alone/w.seconds(b, observed)), append(rates, float64(counts[name])/alone)
			}
			target := 80.0
			if name == "java" {
				target = 85
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(median(rates), "records/s")
			b.ReportMetric(median(shares), "%kept")
			b.ReportMetric(target, "%target")
		})
	}
}

func median(x []float64) float64 { return slices.Sorted(slices.Values(x))[len(x)/2] }

// seconds returns the time that a producer reports, or else the one that it has run.
func (w *world) seconds(b *testing.B, command []string) float64 {
	began := time.Now()
	stdout, stderr := w.output(b, w.command(b, command...))
	if strings.Contains(stderr, "not observed") || strings.Contains(stderr, "be decrypted") {
		b.Errorf("kscope has not seen everything:\n%s", stderr[max(len(stderr)-2000, 0):])
	}
	if seconds, err := strconv.ParseFloat(strings.TrimSpace(stdout), 64); err == nil {
		return seconds
	}
	return time.Since(began).Seconds()
}
