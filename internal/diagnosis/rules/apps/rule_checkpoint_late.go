package apps

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	firstNoticeTime                   = 20 * time.Second
	firstCheckpointTime               = 2 * time.Minute
	silentSinkTime                    = 5 * time.Minute
	checkpointShare     check.Percent = 80 // of the timeout
)

var CheckpointLate = &check.Rule{
	Name:     "checkpoint-late",
	Title:    "A checkpoint of Flink is late",
	Severity: check.Warning,
	Cause:    "flink-checkpoints",
	Needs:    check.Commits | check.Offsets,
	State:    check.OfClients,
	Doc: check.Doc("A transaction of Flink has been open for %v of its timeout. The first transaction of a job is "+
		"reported after %v, or as a notice after %v. Or its producer has closed its connections %v ago, or doctor "+
		"sees no new record in a transaction that is %v old.",
		checkpointShare, firstCheckpointTime, firstNoticeTime, signs.EndedHoldTime, silentSinkTime),
	Cases: []*check.Case{caseFirstCheckpoint},
	Find:  findCheckpointLate,
}

var caseFirstCheckpoint = &check.Case{
	Title:    "A sink of Flink waits for its first checkpoint",
	Severity: check.Notice, Role: check.RoleExpected,
	When: check.Doc("The first transaction of a sink is not overdue yet."),
}

func findCheckpointLate(q *check.Pass) {
	ageOf := func(t *model.Transaction) time.Duration { return signs.OpenPeriod(q, t).Length(q.Now) }
	all := lists.Where(q.Transactions(), func(t *model.Transaction) bool {
		if !signs.Roles.Of(q).Transaction(t).Is("flink") || len(t.Refusals) > 0 {
			return false // a refusal has a finding of its own
		}
		return isOverdue(q, t, ageOf(t)) || isFirstOfSink(t) && ageOf(t) >= firstNoticeTime
	})
	for _, same := range lists.GroupBy(all, signs.Roles.Of(q).Transaction) {
		t := slices.MaxFunc(same, func(a, b *model.Transaction) int { return cmp.Compare(ageOf(a), ageOf(b)) })
		open := signs.OpenPeriod(q, t)
		v := check.SeenAt(model.Seen{At: open.From}, model.Seen{At: open.To})
		f := q.Report(v, t.Client, "no checkpoint of Flink {has committed|committed} transaction %s for %s",
			words.Quoted(t.ID), words.Duration(ageOf(t)))
		f.Subject.Transaction = t.ID
		if isLeftOpen(q, t, ageOf(t)) {
			q.Await("transaction "+words.Quoted(words.Short(t.ID)), q.Left) // its sink can still write
			f.Say("Its producer no longer writes, so the job may be down. " +
				"Flink commits or aborts the transaction when the job is restored")
		} else if isFirstOfSink(t) {
			f.Say("It is the first transaction of its sink, so checkpointing may be off, or the first checkpoint is still to come")
		}
		if t.Timeout.Known() {
			f.Say("The coordinator aborts it after %s, and its records can then be lost", words.Duration(t.Timeout.V))
		}
		if !isOverdue(q, t, ageOf(t)) {
			f.Is(caseFirstCheckpoint)
		}
	}
}

// isFirstOfSink reports whether a transaction of Flink is for the first checkpoint, with whose number its id ends.
func isFirstOfSink(t *model.Transaction) bool { return strings.HasSuffix(t.ID, "-1") }

// isOverdue reports whether a checkpoint should have committed a transaction with an age.
func isOverdue(q *check.Pass, t *model.Transaction, age time.Duration) bool {
	isNearTimeout := t.Timeout.V > 0 && checkpointShare.Reached(int64(age), int64(t.Timeout.V))
	isNeverCommitted := isFirstOfSink(t) && age >= firstCheckpointTime
	return isNearTimeout || isNeverCommitted || isLeftOpen(q, t, age)
}

// isLeftOpen reports whether the producer of a transaction with an age seems to be gone.
func isLeftOpen(q *check.Pass, t *model.Transaction, age time.Duration) bool {
	if c := t.Client; t.Began.Known() {
		return c.Connections.Count > 0 && c.Open == 0 && q.Now.Sub(t.Used) >= signs.EndedHoldTime
	}
	isWritten := func(place model.Place) bool {
		p := q.Partition(place)
		return p == nil || len(p.Open) == 0 || slices.ContainsFunc(p.Open, func(w model.OpenWrite) bool {
			return !w.Wrote.IsZero()
		})
	}
	return age >= silentSinkTime && !slices.ContainsFunc(t.Status.Places, isWritten)
}
