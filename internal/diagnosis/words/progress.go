package words

import "github.com/kscope/kscope/internal/diagnosis/model"

// Progress has the words for how a kind of group stores its progress.
type Progress struct {
	Noun    string // "a commit"
	Plural  string // "commits"
	Verb    string // with its tenses: "{commits|committed}"
	Done    string // "committed"
	Next    string // what a group that stands still has not done: "committed"
	Any     string // what a group without offsets has not done: "committed an offset for"
	Present string // "commit"
	Offset  string // "committed offset"
}

// ProgressOf returns the words for a group, which may be nil. Share groups acknowledge records, and the others commit offsets.
func ProgressOf(g *model.Group) Progress {
	if g != nil && g.Protocol == model.ShareProtocol {
		return Progress{
			Noun: "an acknowledgement", Plural: "acknowledgements", Verb: "{acknowledges|acknowledged}", Done: "acknowledged",
			Next: "finished its oldest record", Any: "acknowledged a record of", Present: "acknowledge", Offset: "start offset",
		}
	}
	return Progress{
		Noun: "a commit", Plural: "commits", Verb: "{commits|committed}", Done: "committed",
		Next: "committed", Any: "committed an offset for", Present: "commit", Offset: "committed offset",
	}
}
