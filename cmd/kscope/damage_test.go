package main

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/decodecmd"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	markers "github.com/kscope/kscope/internal/dev/testkit/marked"
	"github.com/kscope/kscope/internal/dev/testkit/synth"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/message"
)

// TestDamageRevealsNothing puts markers into secrets and records, damages the traffic at random,
// and searches all outputs for them.
func TestDamageRevealsNothing(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	packets := markers.Packets(markers.Sessions(t, c), testsize.Of(60, 300), rand.New(rand.NewPCG(5, 6)))
	in, dir := writeCapture(t, packets, "in.pcapng"), t.TempDir()
	written, shared, tables := filepath.Join(dir, "w"), filepath.Join(dir, "r"), filepath.Join(dir, "t")
	check := func(what, output string, all ...markers.Marker) {
		for _, m := range all {
			if found := m.Find(output); found != "" || len(output) < 50 {
				t.Errorf("%s: %d bytes with %s", what, len(output), found)
			}
		}
	}
	for _, args := range [][]string{
		{"capture", in, "-w", written}, {"redact", in, shared}, {"capture", in, "-o", "json"}, {"capture", in, "-o", "parquet:" + tables},
		{"capture", tables, "-o", "json"}, {"stats", in, "--by", "details,user", "-o", "json"}, {"stats", in, "-o", "html"},
		{"report", in, "-o", "json"}, {"diff", in, shared}, {"capture", shared, "-o", "json", "--full", "--reveal"},
	} {
		check(strings.Join(args, " "), execute(t, args...), markers.Secret, markers.Record)
	}
	for _, output := range []string{"json", "nodes"} {
		check(output, execute(t, "capture", in, "--full", "-o", output), markers.Secret)
	}
	for name, all := range map[string][]markers.Marker{written: {markers.Secret}, shared: {markers.Secret, markers.Record}} {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		check(name, string(data), all...)
	}
	if markers.Secret.Find(execute(t, "capture", in, "--full", "-o", "json", "--reveal")) == "" {
		t.Error("--reveal shows no secret")
	}

	e, formats := env.New(nil, os.Stdout, os.Stderr), decodecmd.ReadingFormats()
	feed.Packets(t, c, packets[:len(packets)/2], traffic.Func{Need: traffic.Bodies | traffic.Messages | traffic.Records, Do: func(x *traffic.Event) {
		format := formats[x.Number%len(formats)]
		if found := markers.Secret.Find(decodecmd.ExchangeText(e, c, nil, &x.Exchange.Exchange, nil, x.Number, format, false)); found != "" {
			t.Errorf("exchange %d as %s: %s", x.Number, format, found)
		}
	}})
}

// TestRedactBeforeDamage checks that redact writes the exchanges before an invalid packet header.
func TestRedactBeforeDamage(t *testing.T) {
	r := &synth.Recorder{}
	r.App(t, message.New(catalog.Builtin(), ""), "app", "10.0.0.5:50001", "10.0.0.9:9092").Call("Heartbeat", 4, `{"groupId":"a\nb"}`, `{}`)
	in, out := writeCapture(t, r.Packets, "in.pcapng"), filepath.Join(t.TempDir(), "out")
	data, err := os.ReadFile(in)
	if err != nil || os.WriteFile(in, append(data, strings.Repeat("\xff", 16)...), 0o600) != nil {
		t.Fatal(err)
	}
	if text := execute(t, "redact", in, out); !strings.Contains(text, "invalid block size") || !strings.Contains(execute(t, "capture", out), "Heartbeat") {
		t.Error(text)
	}
	// Names stay on their line in a comparison.
	if text := execute(t, "diff", out, writeCapture(t, nil, "empty.pcapng")); !strings.Contains(text, `- Heartbeat a\nb`) {
		t.Error(text)
	}
}
