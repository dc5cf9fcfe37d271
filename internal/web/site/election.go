package site

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/protocol/facts"
)

// readElection returns a recorded election of controllers. Its file, data/election.jsonl, is the
// output of kscope quorum lab -o json. It has no steps if the site lacks one of its APIs.
func (s *Site) readElection() (*recording, error) {
	e := &recording{Title: "A recorded KRaft election"}
	complete := true
	err := readFacts("election.jsonl", func(l facts.Line) error {
		var x step
		if err := json.Unmarshal([]byte(l.Text), &x); err != nil {
			return l.Errorf("%v", err)
		}
		if x.Request == "" {
			e.add(x)
			return nil
		}
		f, err := s.readFrames(x.Request, x.Response)
		if err != nil {
			return l.Errorf("%v", err)
		}
		api, err := s.codec.Catalog.APIByName(fmt.Sprint(f.request.spec.APIKey), s.codec.Release)
		complete = complete && err == nil
		x.API = api.Name
		x.version = f.request.spec.Version
		x.Dir = fmt.Sprintf("election/%d.html", len(e.Steps))
		x.Title = fmt.Sprintf("%s from controller %d to %d", x.Name, x.From, x.To)
		x.Sentence = fmt.Sprintf("Controller %d sent this %s request in epoch %d.", x.From, x.API, x.Epoch)
		if x.Result != "" {
			x.Sentence += " Result: " + x.Result + "."
		}
		e.add(x)
		return nil
	})
	if !complete {
		return &recording{}, err
	}
	return e, err
}

// Election returns the diagram of the election, or nil if it does not use the subject.
func (m *messagePage) Election(p *page) *diagram {
	e := m.site.election
	if !slices.ContainsFunc(e.Steps, func(x step) bool { return x.API == m.subject.name }) {
		return nil
	}
	return &diagram{recording: e, Page: p, Marked: m.subject.name}
}

func (s *Site) electionPages() []*page { return s.stepPages(s.election, "messages") }
