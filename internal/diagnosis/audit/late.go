package audit

import (
	"slices"
	"time"

	"github.com/kscope/kscope/record"
)

// A record is prompt if a consumer gets it within Prompt of its timestamp, and late after LateAfter.
const (
	Prompt    = time.Second
	LateAfter = 5 * time.Second
)

// Late is records that a consumer has got late, although it got an earlier one promptly. That shows that
// it is no batch job, and that the timestamps are not copied from older records.
type Late struct {
	Damage
	Longest time.Duration
}

// age adds a batch that the consumer gets for the first time.
func (r *Reading) age(h *record.Batch, got Range, x *exchange) {
	made := time.UnixMilli(h.MaxTimestamp)
	switch age := x.end.At.Sub(made); {
	case age.Abs() < Prompt:
		r.wasPrompt = true
	case age >= LateAfter && r.wasPrompt && made.After(r.FirstReceived.At):
		late := &r.own().Late
		late.add(Ranges{got}, x.client, x.end)
		late.Longest = max(late.Longest, age)
		late.First = slices.MinFunc([]time.Time{late.First, made.In(x.At.Location())}, time.Time.Compare)
	}
}
