package conform

import (
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/node/conform/conversation"
	"github.com/kscope/kscope/schema"
)

// An APIVerdict divides the versions of an API that the node supports. Each field has ranges, such as "0-3".
type APIVerdict struct {
	API string `json:"api"`
	// Right has the versions that work: they have served a request that Kafka accepts, and no response deviates.
	Right []string `json:"right,omitempty"`
	// Wrong has the versions of Differs and Broken.
	Wrong []string `json:"wrong,omitempty"`
	// Differs has the versions that deviate from Kafka, but not in their plain use.
	Differs []string `json:"differs,omitempty"`
	// Broken has the versions whose plain use fails.
	Broken []string `json:"broken,omitempty"`
	// NotExercised has the other versions. The checks of the group answers may have seen the form of their responses.
	NotExercised []string `json:"notExercised,omitempty"`
	// Unknown has the versions of NotExercised whose checks have ended at a time limit of the run.
	Unknown []string `json:"unknown,omitempty"`
}

// A grade is the verdict of one version. The highest one of all checks counts.
type grade int

const (
	notExercised grade = iota
	unknown
	works
	differs
	broken
)

// verdicts collects the grades of versions from results.
type verdicts map[apiVersion]grade

func (all verdicts) raise(at apiVersion, g grade) { all[at] = max(all[at], g) }

func (all verdicts) add(n *node, r Result) {
	if r.Words == interrupted {
		return
	}
	for _, c := range r.Cases {
		at := apiVersion{c.API, c.First}
		switch {
		case c.isBroken:
			all.raise(at, broken)
		case c.Verdict == Skipped:
			all.raise(at, unknown)
		case r.isPrerequisite: // it only explains why versions are avoided
		case c.Verdict == Failed, c.Differs:
			all.raise(at, differs)
		case c.Verdict == OK && r.talk != nil && serves(r.talk, at):
			all.raise(at, works)
		}
	}
	if len(r.Cases) > 0 || r.Verdict == Skipped || r.isPrerequisite {
		return
	}
	for _, x := range r.Exchanges {
		spec, err := x.spec(n.codec, schema.Request)
		if err != nil {
			continue
		}
		at := apiVersion{spec.Schema.APIName(), spec.Version}
		isPlainUse := slices.Contains(r.plainUse, at.api)
		switch {
		case isPlainUse && r.Verdict == Failed && x.isRefused():
			all.raise(at, broken)
		case x.Fault != nil:
			all.raise(at, differs)
		case r.Verdict == OK && (isPlainUse || r.ID == "versions.every"):
			all.raise(at, works)
		}
	}
}

// serves reports whether a conversation judges a request that Kafka accepts. A right refusal does not show that a version works.
func serves(c *conversation.Conversation, at apiVersion) bool {
	return slices.Contains(c.Plain, at.api) || slices.ContainsFunc(c.Steps, func(s conversation.Step) bool {
		return s.API == at.api && s.IsJudged() && !conversation.Kafka().Refuses(s, at.version)
	})
}

// isRefused reports whether the node has returned an unexpected error code, or has closed the connection.
func (x Exchange) isRefused() bool {
	return x.Fault != nil && strings.HasSuffix(x.Fault.Path, "ErrorCode") || x.Note != "" && !x.isSilent
}

// rows returns a row for each API of the node, in the order of their keys.
func (all verdicts) rows(n *node) (rows []APIVerdict) {
	for _, key := range slices.Sorted(maps.Keys(n.offer)) {
		api, err := n.codec.Catalog.API(int(key))
		if err != nil {
			continue
		}
		by := map[grade][]int16{}
		offered := n.offer[key]
		for v := int(max(0, offered.Lo)); v <= int(offered.Hi); v++ {
			verdict := all[apiVersion{api.Name, int16(v)}]
			by[verdict] = append(by[verdict], int16(v))
		}
		rows = append(rows, APIVerdict{API: api.Name, Right: spanTexts(by[works]), Wrong: spanTexts(slices.Concat(by[differs], by[broken])),
			Differs: spanTexts(by[differs]), Broken: spanTexts(by[broken]),
			NotExercised: spanTexts(slices.Concat(by[notExercised], by[unknown])), Unknown: spanTexts(by[unknown])})
	}
	return rows
}

func spanTexts(versions []int16) []string {
	return lists.Map(conversation.Spans(versions), schema.Versions.String)
}
