package incident

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// contrastBatch adds evidence about the unusual traits of the first batch that the group of a finding has not passed.
func contrastBatch(q *check.Pass, f *item) {
	if f.Kind != finding.Harm || movingReaders.selects(f) {
		return
	}
	all := lists.Where(signs.GroupReadings.Of(q)[q.Group(f.Subject.Group)], func(r *guarantees.Reading) bool {
		return signs.ReadingPlace(r).Topic == f.Subject.Topic
	})
	isUnread := func(r *guarantees.Reading) bool { return r.Reached() <= r.Commits.Offset.V }
	unread, got := lists.Split(all, isUnread)
	for _, r := range slices.Concat(got, unread) {
		isUnusual := f.contrastAt(r, max(r.Commits.Offset.V, 0), "The group's next batch")
		if isUnusual {
			return
		}
	}
	// A consumer that crashes has not committed the batches before the fatal one.
	for _, r := range lists.Where(got, func(r *guarantees.Reading) bool { return !r.IsConnected() }) {
		isUnusual := f.contrastAt(r, r.Reached()-1, "The last batch that the group has received")
		if isUnusual {
			return
		}
	}
}

// contrastAt adds evidence on how the batch at an offset differs from earlier batches, and reports whether it differs.
func (f *item) contrastAt(r *guarantees.Reading, offset int64, name string) bool {
	before, b := r.Log.Around(offset)
	if b == nil || len(before) < signs.LeastPassed {
		return false
	}
	list := signs.Differences(before, b)
	if len(list) == 0 {
		return false
	}
	f.Say("%s, at %s, is the first one %s",
		name, signs.Record{Place: signs.ReadingPlace(r), Offset: b.From}, words.Some(list))
	f.blameCodec(before, b)
	if goneReaders.selects(f) && r.Reached() > offset {
		f.weigh(endsAtOddBatch)
	}
	return true
}

// blameCodec replaces the cause of a consumer that fails, if it does so at the first batch with a codec.
func (f *item) blameCodec(before []guarantees.Batch, b *guarantees.Batch) {
	isKnown := slices.ContainsFunc(before, func(o guarantees.Batch) bool { return o.Codec == b.Codec })
	if isKnown || b.Codec == 0 || !failingReaders.selects(f) {
		return
	}
	f.Cause = "missing-codec"
	f.doubt()
	if b.Recoded {
		f.Say("Its producer did not use that codec, so the config compression.type of the topic or the broker has chosen it")
	}
}
