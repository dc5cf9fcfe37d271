package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/row"
)

func producerRules() []*rule {
	return []*rule{
		{
			name: "message-too-large", severity: failure, cause: "message-too-large", find: messageTooLarge, rows: true,
			errors: []string{"MESSAGE_TOO_LARGE", "RECORD_LIST_TOO_LARGE"}, about: "A broker refuses a batch because of its size.",
		},
		{
			name: "producer-fenced", severity: failure, cause: "producer-fenced", find: producerFenced, errors: model.StaleEpochErrors(),
			about: "A transactional producer is refused for its epoch after another one started with its id, or for no visible reason.",
		},
		{
			name: "transaction-timeout", severity: failure, cause: "transaction-timeout", find: transactionTimeout, follows: []string{nodeDown},
			about: "A transactional producer is refused for its epoch, no other one started, and its transaction was open for longer than its timeout.",
		},
		{
			name: "open-transaction", severity: warning, cause: "open-transaction", find: openTransaction, follows: []string{"transaction-timeout", nodeDown},
			about: "The last stable offset stays below the high watermark for 10 s, or for all the time in which the partition is seen. " +
				"It is a notice if no consumer reads only committed records.",
		},
		{
			name: "sequence-gap", severity: warning, cause: "sequence-gap", find: sequenceGap, follows: []string{"message-too-large", nodeDown},
			about: "The sequence numbers of an idempotent producer skip some on one connection.",
		},
		{
			name: "mixed-formats", severity: warning, cause: "mixed-formats", find: mixedFormats,
			about: "Most values in the sample of a topic have the prefix of a schema registry, but some are JSON or text, or the other way round. " +
				"A value of any rare format, or null, is an error if a group has stopped before it.",
		},
		{
			name: "partitioner-mismatch", severity: warning, cause: "partitioner-mismatch", find: partitionerMismatch,
			about: "Two clients write two or more of the same keys to different partitions. Their hash functions are named if the partitions fit one.",
		},
		{
			name: "hot-key", severity: warning, cause: "hot-key", find: hotKey,
			about: "One key has 60 % of 100 or more keys in the sample of a topic with several partitions. It is a notice if there is no other key.",
		},
	}
}

func messageTooLarge(q *inquiry) {
	for _, x := range q.failures() {
		f := q.failed(x, "%s sends batches that are too large for %s (%s)", describe(x.Client), target(x), x.Error)
		if x.Largest > 0 {
			f.say("The largest has %s. The refused batches have %s", row.SizeText(int64(x.Largest)), count(x.Records, "record"))
		}
	}
}

// timedOut reports whether the coordinator has aborted a transaction because it took too long.
func timedOut(t *model.Transaction, r *model.Refusal) bool {
	if t.Timeout.Known() {
		return !r.By.Known() && r.Open >= t.Timeout.V
	}
	return !r.By.Known() && r.Open >= 2*time.Second
}

func producerFenced(q *inquiry) {
	for _, x := range q.failures() {
		q.missed[x] = x.Transaction == ""
	}
	for _, t := range q.Transactions() {
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return !timedOut(t, r) }) {
			f := q.add(&r.Evidence, r.Client, "%s was fenced, and cannot write with the transactional id %s any more (%s)", describe(r.Client), t.ID, r.Error)
			switch f.Subject.Transaction = t.ID; {
			case !r.By.Known():
				f.say("Another producer has started with the same transactional id, or its transaction timed out. The capture does not show which")
			case r.By.Client == r.Client:
				f.say("Another producer with the same client id and the same transactional id started %s", moment(r.By.Seen))
			default:
				f.say("%s started with the same transactional id %s", capital(describe(r.By.Client)), moment(r.By.Seen))
			}
		}
	}
}

func transactionTimeout(q *inquiry) {
	for _, t := range q.Transactions() {
		for _, r := range where(t.Refusals, func(r *model.Refusal) bool { return timedOut(t, r) }) {
			f := q.add(&r.Evidence, r.Client, "a transaction of %s timed out, and the coordinator aborted it (%s)", describe(r.Client), r.Error)
			f.Subject.Transaction = t.ID
			if t.Timeout.Known() {
				f.say("It was open for %s, longer than the timeout of %s for %s", duration(r.Open), duration(t.Timeout.V), t.ID)
			} else {
				f.say("It was open for %s. The capture has neither the timeout of %s nor another producer with that id", duration(r.Open), t.ID)
			}
		}
	}
}

// blocks reports whether the current hold of a partition is longer than a normal transaction.
func blocks(h *model.Hold) bool {
	length := h.Until().Sub(h.First)
	return h.Count > 0 && (length >= 10*time.Second || h.FromStart && length >= 3*time.Second)
}

// holder returns the transaction that holds a partition, or nil.
func (q *inquiry) holder(p *model.Partition, offset int64) *model.Transaction {
	for _, t := range q.Transactions() {
		if first, ok := t.First[p.Place]; ok && first == offset {
			return t
		}
	}
	return nil
}

func openTransaction(q *inquiry) {
	all := q.partitions(func(p *model.Partition) bool {
		return blocks(&p.Held) || q.heldThroughout(p) || p.Longest.Span() >= 30*time.Second
	})
	described := q.holders()
	for i, p := range all {
		h, verb := p.Held, "holds"
		if !blocks(&h) && !q.heldThroughout(p) {
			h, verb = p.Longest, "held"
		}
		h.Last = h.Until()
		f := q.add(&h.Evidence, nil, "an open transaction %s the last stable offset of %s at %s for %s", verb, p.Place, number(h.Offset), duration(h.Span())).at(p.Place)
		if h.Reader != nil && h.Reader.Client != nil {
			f.say("%s reads only committed records, so it gets none of the %s up to the high watermark", capital(describe(h.Reader.Client)), count(h.End-h.Offset, "record"))
			f.Severity = failure
		} else if f.say("Consumers that read only committed records cannot get the %s after it", count(h.End-h.Offset, "record")); verb == "holds" && !q.Asked {
			f.Severity = notice
		}
		const most = 100 // each search looks at all transactions
		var t *model.Transaction
		if i < most {
			t = q.holder(p, h.Offset)
		}
		if t != nil {
			f.Subject.Transaction, f.client = t.ID, t.Client
			f.say("%s began it %s, with the transactional id %s", capital(describe(t.Client)), moment(t.Began), t.ID)
		} else if !f.describeHolder(p, &h, described[p.Place]) && h.FromStart {
			f.say("It began before the partition was first seen")
		}
		if f.Last.Sub(f.First) < 3*time.Second {
			f.Severity = notice
		}
	}
}

// byTopic returns the writers with evidence together for each client and topic.
func (q *inquiry) byTopic(has func(*model.Writer) bool) [][]*model.Writer {
	type key struct {
		client *model.Client
		topic  string
	}
	return groupBy(where(q.Writers(), has), func(w *model.Writer) key { return key{w.Client, w.Partition.Topic} })
}

func writerPlace(w *model.Writer) model.Place { return w.Partition.Place }

func sequenceGap(q *inquiry) {
	for _, all := range q.byTopic(func(w *model.Writer) bool { return w.Gaps.Count > 0 }) {
		v := &model.Evidence{}
		for _, w := range all {
			v.Merge(&w.Gaps)
		}
		where := each(all, writerPlace)
		q.add(v, all[0].Client, "producer %d of %s skipped sequence numbers %s, in %s", all[0].ProducerID, describe(all[0].Client), count(v.Count, "time"), places(where)).about(where)
	}
}

func resentBatches(q *inquiry) {
	for _, all := range q.byTopic(func(w *model.Writer) bool { return w.Resent.Count > 0 }) {
		v, records, stored := &model.Evidence{}, int64(0), int64(0)
		for _, w := range all {
			v.Merge(&w.Resent)
			records, stored = records+w.ResentRecords, stored+w.Stored
		}
		where := each(all, writerPlace)
		f := q.add(v, all[0].Client, "%s sent %s again without idempotence, so %s can have duplicates", describe(all[0].Client), batches(v.Count), places(where))
		if f.about(slices.Clone(where)); stored == v.Count {
			f.say("The broker acknowledged both copies, so it has stored %s twice", count(records, "record"))
		} else {
			f.say("The first attempts got no acknowledgement. If the broker had received them, it has stored %s twice", count(records, "record"))
		}
	}
}
