package recordcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/produce"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/text/term"
)

// writeRecords writes an input, and prints where its records are. After an error, it adds their lines.
func (a *app) writeRecords(ctx context.Context, in *produce.Input, o *produce.Options) error {
	receipt, err := produce.Write(ctx, in, o)
	name := in.Target.Topic
	text := fmt.Appendf(nil, "stored %s in %s\n", prose.Count(receipt.Count, "record"), name)
	for _, index := range slices.Sorted(maps.Keys(receipt.Partitions)) {
		switch p := receipt.Partitions[index]; {
		case min(p.First, p.Last) < 0:
			text = fmt.Appendf(text, "  %s/%d: %s\n", name, index, prose.Count(p.Count, "record"))
		case p.Count == 1:
			text = fmt.Appendf(text, "  %s/%d@%d\n", name, index, p.First)
		default:
			text = fmt.Appendf(text, "  %s/%d@%d to %d: %s\n", name, index, p.First, p.Last, prose.Count(p.Count, "record"))
		}
	}
	for _, line := range remarksOf(receipt) {
		text = fmt.Appendln(text, term.OneLine(line))
	}
	if err != nil {
		for _, line := range receipt.Lines() {
			text = fmt.Appendln(text, line)
		}
	}
	_, failure := a.Out.Write(text)
	return cmp.Or(err, failure)
}

func remarksOf(r *produce.Receipt) (lines []string) {
	if details := r.Details(); details != "" {
		lines = append(lines, details)
	}
	if outdated := r.Outdated(); outdated != "" {
		lines = append(lines, outdated)
	}
	if r.Skipped > 0 {
		lines = append(lines, "skipped "+prose.Count(r.Skipped, "record")+" that this command has written itself")
	}
	if r.MayRepeat {
		lines = append(lines, "the cluster allows no idempotent producer, so records that were sent again may be stored twice")
	} else if r.IsPlain {
		lines = append(lines, "the cluster allows no idempotent producer, but no retry can have stored a record twice")
	}
	return lines
}

// previewRecords checks an input, and prints its first records.
func (a *app) previewRecords(in *produce.Input) error {
	const cellWidth = 60
	cell := func(f content.Field) string { return prose.Cut(term.OneLine(f.Cell()), cellWidth) }
	rows := [][]string{{"LINE", "PARTITION", "HEADERS", "KEY", "VALUE"}}
	var tally produce.Tally
	var r produce.Record
	err := in.Next(&r)
	for ; err == nil; err = in.Next(&r) {
		if tally.Add(&r); tally.Count > defaultCount || r.IsOutdated {
			continue
		}
		partition := "any"
		if r.Partition >= 0 {
			partition = strconv.Itoa(int(r.Partition))
		}
		key, value := cell(in.Decoder.Key(&r.Record)), cell(in.Decoder.Value(&r.Record))
		if r.Value == nil {
			value = "(tombstone)"
		}
		rows = append(rows, []string{strconv.Itoa(r.Line), partition, strconv.Itoa(len(r.Headers)), key, value})
	}
	if err == io.EOF {
		err = nil
	}
	if tally.Count > 0 {
		err = cmp.Or(err, a.Table(rows))
	}
	if outdated := tally.Outdated(); outdated != "" {
		a.Note("%s", outdated)
	}
	summary := fmt.Sprintf("would write %s to %s", prose.Count(tally.Count, "record"), in.Target.Topic)
	if details := tally.Details(); details != "" {
		summary += ", " + term.OneLine(details)
	}
	a.Paragraph(summary + "; nothing is written without --write")
	return err
}
