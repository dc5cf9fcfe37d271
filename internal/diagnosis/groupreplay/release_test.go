package groupreplay

import (
	"reflect"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

func TestOnlyOneGroupIsInMemory(t *testing.T) {
	p := newHour().history()
	r, track := p.Replays[0], p.Replays[0].tracks[0]
	isLoaded := func() bool { return track.commits != nil || track.log.isDated() }
	if isLoaded() {
		t.Error("New has loaded the group")
	}
	for range r.Rounds(model.New(codec)) {
		if !isLoaded() {
			t.Fatal("a round lacks the group")
		}
	}
	r.Release()
	if isLoaded() {
		t.Error("Release has kept the group")
	}
}

func TestPackAndReleaseChangeNoResult(t *testing.T) {
	all := func(string) bool { return true }
	for name, result := range map[string]func(*History) any{
		"IsActive": func(p *History) any { return p.Replays[0].IsActive() },
		"Lags":     func(p *History) any { return p.Replays[0].Lags(p.From) },
		"LagCurve": func(p *History) any { return p.Replays[0].LagCurve() },
		"Inflows":  func(p *History) any { return p.Inflows() },
		"Lines":    func(p *History) any { return p.Lines(all).Partitions[0].Lines },
	} {
		h := newHour()
		h.silence(600, 1200)
		h.pause(2000, 2400)
		plain := h.history()
		plain.Replays[0].load()
		want := result(plain)
		h.cursor.Pack()
		packed := h.history()
		packed.Replays[0].load()
		packed.Replays[0].Release()
		if got := result(packed); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
