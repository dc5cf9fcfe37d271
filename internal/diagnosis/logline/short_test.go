package logline

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// shortForm returns the titles and the lines that users see without --explain.
func shortForm(r *Report) string {
	var all []string
	for _, in := range r.Incidents() {
		b := in.Short(true)
		all = append(all, b.Severity+": "+b.Title)
		for _, line := range b.Lines {
			all = append(all, "  "+line.Label+" "+line.Text)
		}
	}
	return strings.Join(all, "\n")
}

// TestShortFormHasAllSituations runs all cases in the short form.
func TestShortFormHasAllSituations(t *testing.T) {
	explain := explainer()
	files, _ := filepath.Glob("testdata/*.txt") // the pattern is valid
	checked := 0
	for _, name := range files {
		cases(t, name, func(_, text string) {
			r := explain(text)
			short := shortForm(r)
			for i, p := range r.Problems {
				if r.causeOf(i) > 0 || p.Harmless || p.State == finding.Over {
					continue
				}
				checked++
				remedy, _, _ := strings.Cut(p.Remedy, " These are the configs of the Java client")
				if !strings.Contains(short, p.Meaning) || !strings.Contains(short, remedy) {
					t.Errorf("%s:\n%s\nlacks a part of %q or of %q", text, short, p.Meaning, remedy)
				}
			}
		})
	}
	if checked == 0 {
		t.Error("no case has a problem")
	}
}

func TestNetworkErrorsBlameNoBrokerWithoutEvidence(t *testing.T) {
	explain := explainer()
	blame := regexp.MustCompile(`bootstrap\.servers|advertised|Start the broker|ssl\.truststore|security\.protocol`)
	cases(t, "testdata/strangers.txt", func(want, text string) {
		short := shortForm(explain(text))
		if !strings.Contains(short, "warning: "+want) || !strings.Contains(short, notBroker) || blame.MatchString(short) {
			t.Errorf("%s:\n%s\nwant %q", text, short, want)
		}
	})
}

func TestOtherLinesCanShowABroker(t *testing.T) {
	const refused = "ERROR sending failed: dial tcp 10.0.0.5:31090: connect: connection refused\n"
	const config = "INFO ProducerConfig values:\n\tbootstrap.servers = [a:31089, b:31090]\n"
	explain := explainer()
	for text, want := range map[string]string{
		refused:          "other-service?",
		config + refused: "connection-refused",
		refused + config: "connection-refused",
		"INFO starting with KAFKA_BOOTSTRAP_SERVERS=a:31089,b:31090\n" + refused: "connection-refused",
	} {
		if got := ids(explain(text)); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestOneFindingForOneAddress(t *testing.T) {
	const advertised = `{"level":"warn","msg":"unable to open connection to broker","addr":"127.0.0.1:9092","broker":"1",` +
		`"err":"dial tcp 127.0.0.1:9092: connect: connection refused"}` + "\n"
	refused := func(addr string) string {
		return `{"level":"error","remote":"192.0.2.1:63908","error":"unable to dial: dial tcp ` + addr + `: connect: connection refused"}` + "\n"
	}
	explain := explainer()
	for text, want := range map[string]string{
		advertised + refused("127.0.0.1:9092"): "advertised-listener?",
		refused("localhost:9092") + advertised: "advertised-listener?",
		advertised + refused("10.0.0.2:9092"):  "connection-refused advertised-listener?",
	} {
		r := explain(text)
		if got := ids(r); got != want || r.Problems[0].Severity() != finding.Error {
			t.Errorf("%s: got %q, want the error %q", text, got, want)
		}
	}
}

func TestTitleAndSeverityFitTheLine(t *testing.T) {
	const underflow = "|PROTOUFLOW|rdkafka#consumer-1| b:9092/1: expected 8116 bytes > 1372 remaining bytes"
	explain := explainer()
	for text, want := range map[string]string{
		"ValueError: Unrecognized SCRAM mechanism x": "error: The client has no SASL mechanism that its library knows",
		"%7|1568636238.206" + underflow:              "notice: ",
		"%4|1568636238.206" + underflow:              "error: ",
	} {
		if got := shortForm(explain(text)); !strings.HasPrefix(got, want) {
			t.Errorf("%s:\n%s\nwant %q", text, got, want)
		}
	}
}
