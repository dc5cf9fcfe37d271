package site

import (
	"html/template"
	"slices"
	"strings"
)

// ElectionStep is a row of the diagram of an election: a request of an API or, without one, an
// event on the node To.
type ElectionStep = electionStep

// DrawElection returns the diagram of the web reference for other steps. It needs ElectionStyle,
// and a parent with the class election. Steps to nodes with a negative id are left out.
func DrawElection(steps []ElectionStep) (template.HTML, error) {
	e := &election{}
	for _, step := range steps {
		if step.To < 0 {
			continue
		}
		if e.Nodes, e.Steps = append(e.Nodes, step.To), append(e.Steps, step); step.API != "" {
			e.Nodes = append(e.Nodes, step.From)
		}
	}
	if len(e.Steps) == 0 {
		return "", nil
	}
	slices.Sort(e.Nodes)
	e.Nodes = slices.Compact(e.Nodes)
	t, err := template.ParseFS(embedded, "templates/lanes.html")
	if err != nil {
		return "", err
	}
	var b strings.Builder
	err = t.Execute(&b, &diagram{election: e, Marked: "BeginQuorumEpoch"})
	return template.HTML(b.String()), err
}

// ElectionStyle returns the style sheet of the diagram.
func ElectionStyle() string {
	css, _ := embedded.ReadFile("static/election.css") // it is embedded
	return string(css)
}
