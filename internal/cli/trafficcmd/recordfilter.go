package trafficcmd

import (
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
)

// NoteRecords prints how many records there are. The filter may be nil.
func (a *App) NoteRecords(count, selected int, filter *row.Filter, c *row.Coverage) {
	switch all := prose.Count(count, "record"); {
	case filter == nil || count == 0:
		a.Note("%s", all)
		return
	case selected == 0:
		a.Note("nothing matches among %s%s", all, filter.Hint())
	default:
		a.Note("%s of %s", prose.Number(selected), all)
	}
	a.NoteFilter(filter, c, selected)
}

// NoteUndecoded prints how to decode n values that have the id of a schema.
func (a *App) NoteUndecoded(n int) {
	if n > 0 {
		a.Note("%s the id of a schema; --registry or --value-schema decodes them, also for filters", prose.CountOf(n, "value has", "values have"))
	}
}

// TakeFilter removes the filter from a pipeline, for a sink that applies it to records and needs
// all exchanges. It also returns the decoder of the filter, which may be nil itself.
func (p *Pipeline) TakeFilter(reveal bool) (*row.Filter, *content.Decoder) {
	filter, decoder := p.Options.Filter, content.NewDecoder(p.Options.Codec, p.Values, reveal)
	p.Options.Filter = nil
	if filter != nil {
		filter.Decoder = decoder
	}
	return filter, decoder
}

// NoteFilter prints why a filter, which may be nil, has selected nothing, or else calls NoteCoverage.
func (a *App) NoteFilter(filter *row.Filter, c *row.Coverage, selected int) {
	if filter == nil || selected > 0 {
		a.NoteCoverage(c)
		return
	}
	for _, text := range filter.Reasons(c) {
		a.Note("%s", text)
	}
}

// NoteCoverage prints the comparisons that no record has allowed. They also matter if some records are selected, because
// their negations select all.
func (a *App) NoteCoverage(c *row.Coverage) {
	for _, text := range c.NewNotes() {
		a.Note("%s", text)
	}
}
