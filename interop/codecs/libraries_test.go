package codecs

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/kscope/kscope/internal/inspect/vector"
	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
	"github.com/kscope/kscope/message"
)

// library is a release of a library.
type library struct {
	name, version string
	install       installer
	unit          message.Unit // that its codec gets; "" if it only has a consumer
	byHand        bool         // its codec is not generated, and need not restore its input
}

func libraries() []library {
	const typing, cramjam = "typing-extensions==4.16.0", "cramjam==2.16.0"
	return []library{
		{name: "kafka-clients", version: lab.Newest, install: java},
		{name: "confluent-kafka", version: "2.16.2", install: python("adapt_confluent.py", "confluent-kafka")},
		{name: "kafka-python", version: "3.0.13", unit: message.Frame,
			install: python("adapt_kafka_python.py", "kafka-python", cramjam, "python-snappy==0.7.3", "lz4==4.4.5", "xxhash==4.1.0", "zstandard==0.26.0")},
		{name: "aiokafka", version: "0.15.0", install: python("adapt_aiokafka.py", "aiokafka", typing, cramjam)},
		{name: "kio", version: "0.6.5", unit: message.Body, install: python("adapt_kio.py", "kio", typing, "crc32c==2.9.post0")},
		{name: "franz-go", version: "v1.22.6", unit: message.Body,
			install: golang("github.com/twmb/franz-go", []string{"franz.go"}, "github.com/twmb/franz-go/pkg/kmsg@v1.15.3")},
		{name: "sarama", version: "v1.63.0", unit: message.Frame, byHand: true, install: golang("github.com/IBM/sarama", []string{"sarama.go", "sarama_export.go"})},
		{name: "kafka-go", version: "v0.4.51", unit: message.Frame, byHand: true, install: golang("github.com/segmentio/kafka-go", []string{"kafkago.go"})},
		{name: "@platformatic/kafka", version: "2.20.0", unit: message.Body, install: javaScript("platformatic.mjs", "@platformatic/kafka")},
		{name: "kafkajs", version: "2.2.4", install: javaScript("kafkajs.mjs", "kafkajs")},
		{name: "kafka-protocol", version: "0.19.0", unit: message.Body, install: rust("messages")},
	}
}

func (s *setup) inputsOf(l *library) []*input {
	return slices.Concat(s.topics, s.keys, map[message.Unit][]*input{message.Body: s.bodies, message.Frame: s.frames}[l.unit])
}

// failure is a vector that a library has not passed.
type failure struct {
	*input
	differences []string
}

func (f failure) String() string { return f.name() + ": " + f.differences[0] }

// try returns the number of inputs that a library passes, and its failures, with the smallest first.
// Its adapter has declined the other inputs.
func (s *setup) try(t *testing.T, l *library, inputs []*input) (passed int, failures []failure) {
	adapter, err := l.install(t.Context(), filepath.Join(s.dir, "adapters"), l.version)
	tool.Require(t, err)
	outputs, err := s.run(t.Context(), adapter, inputs)
	check(t, err)
	differences, passed := s.verify(t, l, outputs)
	for i, in := range inputs {
		if found := differences[i+1]; len(found) > 0 {
			failures = append(failures, failure{in, found})
		}
	}
	slices.SortStableFunc(failures, func(a, b failure) int { return cmp.Compare(a.size, b.size) })
	return passed, failures
}

// verify returns the differences that kscope verify finds, by the number of their line, and how many lines pass.
func (s *setup) verify(t *testing.T, l *library, outputs [][]byte) (differences map[int][]string, passed int) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), s.kscope, "verify", "-", "-o", "json", fmt.Sprint("--lenient=", l.byHand))
	cmd.Stdin, cmd.Stderr = bytes.NewReader(slices.Concat(outputs...)), &stderr
	text, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		t.Fatalf("kscope verify: %v\n%s", err, &stderr)
	}
	differences = map[int][]string{}
	for line := range bytes.Lines(text) {
		var result struct {
			vector.Failure
			Passed int
		}
		check(t, json.Unmarshal(line, &result))
		switch result.Type {
		case vector.TypeSummary:
			passed = result.Passed
		case vector.TypeFailure:
			differences[result.Line] = append(differences[result.Line], describe(result.Failure))
		}
	}
	return differences, passed
}

// describe returns a failure in the form for the patterns of known.txt.
func describe(f vector.Failure) string {
	if text, err := strconv.Unquote(f.Found); f.Key == "error" && err == nil {
		return "error: " + text
	}
	return fmt.Sprintf("%s: expected %s, found %s", cmp.Or(f.Place, f.Key), f.Expected, f.Found)
}

func TestLibraries(t *testing.T) {
	s := newSetup(t)
	known := readKnown(t)
	for _, l := range libraries() {
		t.Run(l.name, func(t *testing.T) {
			t.Parallel()
			inputs := s.inputsOf(&l)
			passed, failures := s.try(t, &l, inputs)
			defective, problems := known[l.name].explain(passed, failures)
			for _, p := range problems[:min(len(problems), 30)] {
				t.Error(p)
			}
			t.Logf("%s %s: of %d vectors, %d pass, %d are unsupported, and %d show a defect",
				l.name, l.version, len(inputs), passed, len(inputs)-passed-defective, defective)
		})
	}
}
