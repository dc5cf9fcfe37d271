package codecs

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestDefects checks that the vectors reveal defects that the authors of libraries have found and corrected.
func TestDefects(t *testing.T) {
	s := newSetup(t)
	check(t, os.CopyFS(filepath.Join(s.dir, "adapters", "go"), os.DirFS("testdata/go")))
	installers := map[string]installer{
		"kafka-protocol": rust(""), // its messages take a minute to compile
		"franz-go":       golang("github.com/twmb/franz-go/pkg/kgo", []string{"kgo.go", "kgo_export.go"}),
	}
	for _, c := range []struct {
		name, library, faulty, corrected, vector, difference string
	}{
		{"Snappy in Java's framing", "@platformatic/kafka", "1.34.0", "2.2.3", "batch-snappy", "RuntimeError"},
		{"tagged fields are skipped wrongly", "@platformatic/kafka", "2.2.3", "2.4.0", "FetchResponse@17 full", "abortedTransactions: expected 2 elements"},
		{"null metadata", "sarama", "v1.46.1", "v1.48.0", "OffsetFetchResponse@6 edge:null", "invalid byteslice length"},
		{"a flexible header too early", "sarama", "v1.47.0", "v1.48.0", "ElectLeadersResponse@1 typical", "insufficient data"},
		{"a tagged struct without tagged fields", "sarama", "v1.50.3", "v1.60.0", "FetchResponse@12 full", "expected a varint that ends"},
		{"null records without tagged fields", "franz-go", "v1.21.5", "v1.21.6", "ProduceRequest@9 edge:null", "expected a varint that ends"},
		{"a field one version too early", "kafka-go", "v0.4.48", "v0.4.49", "OffsetCommitRequest@5 typical", "unexpected EOF"},
		{"a header without a value", "kafka-protocol", "0.15.1", "0.16.0", "batch-header-null", "Not enough bytes"},
		{"a delta above 32 bits", "kafka-protocol", "0.17.0", "0.18.0", "batch-delta-large", "Not enough bytes"},
		{"old records in a flexible Fetch", "confluent-kafka", "2.15.0", "2.15.1", "batch-magic1", "offsets: expected"},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := libraries()[slices.IndexFunc(libraries(), func(l library) bool { return l.name == c.library })]
			inputs := slices.DeleteFunc(s.inputsOf(&l), func(in *input) bool { return in.name() != c.vector })
			if install, ok := installers[c.library]; ok {
				l.install = install
			}
			l.version = c.faulty
			if _, failures := s.try(t, &l, inputs); len(failures) != 1 || !strings.Contains(failures[0].differences[0], c.difference) {
				t.Errorf("%s %s: expected that %s fails with %q, found %v", l.name, l.version, c.vector, c.difference, failures)
			} else {
				t.Logf("%s %s: %s", l.name, l.version, failures[0])
			}
			l.version = c.corrected
			if passed, failures := s.try(t, &l, inputs); passed != 1 {
				t.Errorf("%s %s: expected that %s passes, found %v", l.name, l.version, c.vector, failures)
			}
		})
	}
}
