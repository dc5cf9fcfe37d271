package dashboard_test

import (
	"bytes"
	"encoding/xml"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/diagnosis/cause/risk"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/ui/dashboard"
	"github.com/kscope/kscope/message"
)

var codec = message.New(catalog.Builtin(), "")

func render(t *testing.T, r *synth.Recorder) string {
	t.Helper()
	report := report.New(codec, "4.4")
	page, err := dashboard.New(codec, "<trace>.pcap", "4.4", func() dashboard.Problems { return dashboard.ProblemsOf(report) })
	if err != nil {
		t.Fatal(err)
	}
	feed.Packets(t, codec, r.Packets, report, page)
	var b bytes.Buffer
	if err := page.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// TestPage checks that the page answers the questions that it is for, and that its charts are
// well-formed.
func TestPage(t *testing.T) {
	r := &synth.Recorder{}
	writer := r.App(t, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
	writer.Call("ApiVersions", 3, `{"clientSoftwareName":"lib<b>","clientSoftwareVersion":"1"}`, `{}`)
	writer.Call("Produce", 2, `{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"records":[{"records":[{"value":"QUJD"}]}]}]}]}`,
		`{"responses":[{"name":"orders","partitionResponses":[{"errorCode":6}]}]}`)
	r.Now = r.Now.Add(time.Minute)
	reader := r.App(t, codec, "mail", "10.0.0.6:50001", "10.0.0.9:9092")
	reader.Call("Fetch", 12, `{"topics":[{"topic":"orders","partitions":[{"partition":0}]}]}`,
		`{"responses":[{"topic":"orders","partitions":[{"records":[{"records":[{"value":"QUJD"}]}]}]}]}`)
	page := render(t, r)
	for _, want := range []string{
		"<title>&lt;trace&gt;.pcap", "1 client wrote 1 record (", ") to 1 topic and 1 client read 1 record (",
		"shop → orders: 1 record", "orders → mail: 1 record", "NOT_LEADER_OR_FOLLOWER", "lib&lt;b&gt; 1",
		`<span class="chip old" title="1 request; Kafka 4.4 supports 3-13">Produce <b>2</b></span>`, "12:01:00",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	for _, bad := range []string{"<b>lib", "NaN", "Inf", "ZgotmplZ", "http://", "https://"} {
		if strings.Contains(page, bad) {
			t.Errorf("the page contains %s", bad)
		}
	}
	for rest, n := page, 0; ; n++ {
		_, after, ok := strings.Cut(rest, "<svg")
		if !ok {
			if n < 4 {
				t.Errorf("%d charts", n)
			}
			break
		}
		chart, _, _ := strings.Cut(after, "</svg>")
		chart += strings.Repeat("</svg>", strings.Count(chart, "<svg")) // a picture has another one inside
		for d := xml.NewDecoder(strings.NewReader("<svg" + chart + "</svg>")); ; {
			if _, err := d.Token(); err == io.EOF {
				break
			} else if err != nil {
				t.Fatalf("chart %d: %v", n, err)
			}
		}
		rest = after
	}
}

func TestEmptyPage(t *testing.T) {
	if page := render(t, &synth.Recorder{}); !strings.Contains(page, "no Kafka requests") {
		t.Error(page)
	}
}

// All pages have the same template.
func TestRiskyStepsHaveTheirRisk(t *testing.T) {
	f := finding.Finding{Steps: finding.Steps{Remedy: "Wait.", Risky: []risk.Step{{Risks: []risk.Kind{risk.Loss}, Text: "Skip it."}}}}
	problems := dashboard.Problems{Incidents: finding.Apart(f)}
	var b bytes.Buffer
	const want = "<dt>Fix</dt><dd>Wait.</dd>\n<dt>Risky</dt><dd>Can lose data: Skip it.</dd>"
	if err := dashboard.NewTemplate(nil).ExecuteTemplate(&b, "problems", problems); err != nil || !strings.Contains(b.String(), want) {
		t.Errorf("got %s, %v", &b, err)
	}
}
