package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/row"
)

// leastPassed is the number of batches that show what is usual in a partition.
const leastPassed = 3

// contrastBatch adds what is different in the first batch that the group of a finding has not passed.
func (q *inquiry) contrastBatch(f *entry) {
	isMoving := f.rule == lagGrowing || f.rule == lagRemains || f.rule == recordsLate
	if f.Kind != finding.Harm || isMoving {
		return
	}
	all := where(groupReadings.of(q)[q.Group(f.Subject.Group)], func(r *audit.Reading) bool { return readingPlace(r).Topic == f.Subject.Topic })
	isUnread := func(r *audit.Reading) bool { return r.Reached() <= r.Commits.Offset.V }
	got := where(all, func(r *audit.Reading) bool { return !isUnread(r) })
	for _, r := range slices.Concat(got, where(all, isUnread)) {
		isUnusual := f.contrastAt(r, max(r.Commits.Offset.V, 0), "The first batch that the group does not pass")
		if isUnusual {
			return
		}
	}
	// A consumer that crashes has not committed the batches before the fatal one.
	for _, r := range where(got, func(r *audit.Reading) bool { return !r.IsConnected() }) {
		isUnusual := f.contrastAt(r, r.Reached()-1, "The last batch that the group has received")
		if isUnusual {
			return
		}
	}
}

// contrastAt adds what is different in the batch with an offset, and reports whether anything is.
func (f *entry) contrastAt(r *audit.Reading, offset int64, name string) bool {
	before, b := r.Log.Around(offset)
	if b == nil || len(before) < leastPassed {
		return false
	}
	list := differences(before, b)
	if len(list) == 0 {
		return false
	}
	f.say("%s, at %s, is the first one %s", name, record{readingPlace(r), b.From}, some(list))
	f.blameCodec(before, b)
	if isGone := f.rule == noMembers || f.rule == recordsWaiting; isGone && r.Reached() > offset {
		f.Severity = max(f.Severity, warning) // a consumer that is stopped on purpose does not end at just such a batch
	}
	return true
}

// contrastRefused adds what is different in all batches that a partition has refused while it accepted others.
func (f *entry) contrastRefused(d damaged) {
	refused, accepted := d.log.Contrast()
	if len(accepted) < leastPassed {
		return
	}
	smallest := slices.MinFunc(refused, func(a, b audit.Batch) int { return cmp.Compare(a.Size, b.Size) })
	common := differences(accepted, &smallest)
	for _, b := range refused {
		b.Size = smallest.Size
		own := differences(accepted, &b)
		common = where(common, func(text string) bool { return slices.Contains(own, text) })
	}
	if len(common) > 0 {
		f.say("Meanwhile %s accepted at least %s, but none of these %s", d.place(), batches(int64(len(accepted))), strings.Join(common, " or "))
	}
}

// blameCodec replaces the cause of a consumer that fails, if it does so at the first batch with a codec.
func (f *entry) blameCodec(before []audit.Batch, b *audit.Batch) {
	isKnown := slices.ContainsFunc(before, func(o audit.Batch) bool { return o.Codec == b.Codec })
	mayHaveFailed := slices.Contains([]string{stuck.cause, stalled.cause, noMembers.cause, recordsWaiting.cause}, f.Cause)
	if isKnown || b.Codec == 0 || !mayHaveFailed {
		return
	}
	f.Cause = "missing-codec"
	f.doubt()
	if b.Recoded {
		f.say("Its producer did not use that codec, so the setting compression.type of the topic or the broker has chosen it")
	}
}

// differences returns what a batch has that none of the earlier ones has.
func differences(before []audit.Batch, b *audit.Batch) (all []string) {
	none := func(like func(audit.Batch) bool) bool { return !slices.ContainsFunc(before, like) }
	if none(func(o audit.Batch) bool { return o.Codec == b.Codec }) {
		all = append(all, "with the compression "+b.Codec.String())
	}
	if none(func(o audit.Batch) bool { return int64(o.Size)*leastStep > int64(b.Size) }) {
		all = append(all, "as large as "+row.SizeText(int64(b.Size)))
	}
	if none(func(o audit.Batch) bool { return o.Magic == b.Magic }) {
		all = append(all, fmt.Sprint("with the message format v", b.Magic))
	}
	if b.Transactional && none(func(o audit.Batch) bool { return o.Transactional }) {
		all = append(all, "in a transaction")
	}
	if b.Writer != nil && none(func(o audit.Batch) bool { return o.Writer == nil || o.Writer.ID == b.Writer.ID }) {
		all = append(all, "from "+clientName(b.Writer))
	}
	return all
}
