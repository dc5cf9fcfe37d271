package live_test

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/traffic/savefile"
)

// BenchmarkSave saves all exchanges from the page. It reports how many times as long that takes as for a tenth of them, and as
// reading the packets into a file, as capture -w does.
func BenchmarkSave(b *testing.B) {
	const exchanges = 50_000
	produce := func(count int) func(*synth.Recorder) {
		return func(r *synth.Recorder) {
			a := r.App(b, codec, "shop", "10.0.0.5:50001", "10.0.0.9:9092")
			for i := range count {
				a.Call("Produce", 8,
					`{"acks":-1,"topicData":[{"name":"orders","partitionData":[{"index":2,"records":[{"records":[{"value":"AAEC"}]}]}]}]}`,
					fmt.Sprintf(`{"responses":[{"name":"orders","partitionResponses":[{"index":2,"baseOffset":%d}]}]}`, i))
			}
		}
	}
	packets := &synth.Recorder{}
	small := open(b, nil, produce(exchanges/10))
	large := open(b, nil, func(r *synth.Recorder) {
		produce(exchanges)(r)
		packets = r
	})
	var tenth, all, command time.Duration
	for b.Loop() {
		tenth += small.timeSave()
		all += large.timeSave()
		start := time.Now()
		file, err := savefile.Create(filepath.Join(b.TempDir(), "copy.pcapng"), codec, savefile.Options{})
		if err != nil {
			b.Fatal(err)
		}
		feed.Packets(b, codec, packets.Packets, file)
		command += time.Since(start)
	}
	b.ReportMetric(float64(all)/float64(tenth), "x-tenth")
	b.ReportMetric(float64(all)/float64(command), "x-command")
}

func (p *page) timeSave() time.Duration {
	start := time.Now()
	r, err := http.Get(p.url + "save")
	if err != nil {
		p.t.Fatal(err)
	}
	defer r.Body.Close()
	if _, err := io.Copy(io.Discard, r.Body); err != nil || r.StatusCode != http.StatusOK {
		p.t.Fatal(r.Status, err)
	}
	return time.Since(start)
}
