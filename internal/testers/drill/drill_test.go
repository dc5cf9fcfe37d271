package drill_test

import (
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/testers/drill"
	"github.com/kscope/kscope/message"
)

func TestDrillsAreCompleteAndHitNothingUnarmed(t *testing.T) {
	all, err := drill.All()
	if err != nil || len(all) != 14 {
		t.Fatal(len(all), err)
	}
	names, titles := drill.Titles()
	if len(names) != len(all) {
		t.Fatalf("the titles are those of %v", names)
	}
	for i, d := range all {
		if d.Name != names[i] || d.Title != titles[i] {
			t.Errorf("%s is listed as %s: %s", d.Name, names[i], titles[i])
		}
		if d.Title == "" || d.Remedy == "" || d.Required+d.Recommended == "" {
			t.Errorf("%s lacks a title, a remedy or a source", d.Name)
		}
	}
	c := message.New(catalog.Builtin(), "")
	s, err := drill.NewSeries(c, drill.Options{Drills: all, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	spec, _ := c.Spec("ProduceRequest", 9)
	frame, err := spec.Encode(nil, []byte(`{"acks":-1}`), message.Frame, message.Header{})
	if err != nil || s.Faults.Match(frame, nil) != nil {
		t.Errorf("a request is hit before the first drill: %v", err)
	}
}
