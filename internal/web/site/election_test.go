package site

import (
	"slices"
	"strings"
	"testing"
)

// TestElection checks which pages have the election, and that its frames are valid.
func TestElection(t *testing.T) {
	s := newSite(t, "")
	var got []string
	for _, x := range s.subjects {
		if strings.Contains(s.get(t, addressFile(x.name)), `id="election"`) {
			got = append(got, x.name)
		}
	}
	if want := []string{"Fetch", "Vote", "BeginQuorumEpoch", "EndQuorumEpoch"}; !slices.Equal(got, want) {
		t.Errorf("the election is on the pages of %q, want %q", got, want)
	}
	for _, name := range got {
		before, _, _ := strings.Cut(s.get(t, addressFile(name)), "<article")
		if strings.Contains(before, `id="election"`) {
			t.Errorf("%s: the election is before the bytes", name)
		}
	}
	for _, p := range s.electionPages() {
		if text := s.get(t, p.dir); !strings.Contains(text, "raft-client") || strings.Contains(text, "k-error") {
			t.Errorf("%s has invalid frames", p.dir)
		}
	}
	if strings.Contains(newSite(t, "2.0").get(t, "Fetch/index.html"), `id="election"`) {
		t.Error("a release without KRaft has the election")
	}
}
