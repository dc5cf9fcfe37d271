package guarantees

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Unstored is records that were sent, and are not in the log.
type Unstored struct {
	Damage
	Error string // of the last ones; "" if there was no response
	// Closed is the number of connections that the broker closed after them.
	Closed int64
	// AtLeast reports that more records can be missing.
	AtLeast bool
	// Open are further records, which their producer can have sent again unseen, or still can.
	Open int64
}

// Patience is the time after which a producer has sent a batch again, if it ever does.
const Patience = 3 * time.Second

// Unstored returns the records that were never stored, by what their producers know.
func (l *Log) Unstored() [fates]Unstored {
	all := l.settled
	for _, a := range l.writes.open {
		l.judge(a, &all)
	}
	return all
}

// Unverified returns the number of records with acks=0, among the last ones, that are neither known to be stored nor to be missing.
func (l *Log) Unverified() (n int64) {
	for _, a := range l.writes.open {
		isDue := a.Fate == Unconfirmed && a.open > 0 && l.book.cluster.Now.Sub(a.At) >= Patience
		if isDue && !a.dropped && !l.isAbsent(a) {
			n += int64(a.open)
		}
	}
	return n
}

// UnstoredIn returns the sum of the records with some fates in some logs. Error comes from the first log with such records.
func UnstoredIn(logs []*Log, fates ...Fate) (sum Unstored) {
	for _, l := range logs {
		all := l.Unstored()
		for _, fate := range fates {
			u := &all[fate]
			sum.Join(&u.Damage)
			sum.Error, sum.AtLeast = cmp.Or(sum.Error, u.Error), sum.AtLeast || u.AtLeast
			sum.Closed, sum.Open = sum.Closed+u.Closed, sum.Open+u.Open
		}
	}
	return sum
}

// Contrast returns the last batches that the broker has refused and that were not stored later, and those that it has
// acknowledged between the first and the last of these.
func (l *Log) Contrast() (refused, accepted []Batch) {
	for _, a := range l.writes.open {
		if a.Fate == Refused && a.open > 0 {
			refused = append(refused, a.batch)
			refused[len(refused)-1].Writer = a.client
		}
	}
	if len(refused) == 0 {
		return nil, nil
	}
	from, to := refused[0].known, refused[len(refused)-1].known
	return refused, slices.DeleteFunc(slices.Clone(l.batches), func(b Batch) bool { return b.Writer == nil || b.known < from || b.known > to })
}

// judge adds the records of an attempt if they are certainly missing.
func (l *Log) judge(a *attempt, to *[fates]Unstored) {
	u, records := &to[a.Fate], int64(a.open)
	if a.dropped && a.records == nil {
		records = a.batch.Len()
	}
	if records == 0 {
		return
	}
	absent := l.isAbsent(a)
	switch {
	case a.dropped:
		u.AtLeast = u.AtLeast || !absent
	case a.Fate != Refused && !absent, a.epoch == mayBeOld:
		return
	case !absent && l.mayBeElsewhere(a), a.Fate != Unconfirmed && !l.gaveUp(a):
		u.Open += records
		return
	}
	if a.closes {
		u.Closed++
	}
	if a.records == nil {
		u.count(records, a.client, a.Seen)
	} else {
		u.countIn(&a.began, records, a.client, a.Seen)
	}
	u.Error = a.error
}

// mayBeElsewhere reports whether the capture can lack the leader that has got the records of an attempt later.
func (l *Log) mayBeElsewhere(a *attempt) bool {
	if a.error != "NOT_LEADER_OR_FOLLOWER" || a.At.Before(l.book.ClientsEnded) {
		return false
	}
	return !l.book.hasEnded(a.client, a.At) || len(l.book.cluster.Nodes()) != 1
}

// InDoubt returns the records that the log may have or not, and whose producers have ended after the failure.
func (l *Log) InDoubt() (d Damage) {
	for _, a := range l.writes.open {
		hasFailed := a.error != "" || a.isCut // otherwise the producer has not waited for the response
		if !hasFailed || a.Fate != Unanswered || a.epoch == mayBeOld {
			continue
		}
		if l.book.hasEnded(a.client, a.At) && l.gaveUp(a) && !l.isAbsent(a) {
			d.countIn(&a.began, int64(a.open), a.client, a.Seen)
		}
	}
	return d
}

// MayBeDuplicated returns the records that were sent again without sequence numbers, after an attempt that the log may
// have or not.
func (l *Log) MayBeDuplicated() (d Damage) {
	for _, a := range l.writes.open {
		if a.Fate == Unanswered && !a.batch.IsIdempotent() && !l.isAbsent(a) {
			d.count(int64(len(a.records)-a.open), a.client, a.Seen)
		}
	}
	return d
}

// hasEnded reports whether a client has ended after a time.
func (b *Book) hasEnded(c *model.Client, after time.Time) bool {
	return after.Before(b.ClientsEnded) || b.IsFinal && c.HasLeft(after)
}

// gaveUp reports whether the producer of an attempt will not send it again.
func (l *Log) gaveUp(a *attempt) bool {
	now, last := l.book.cluster.Now, &l.writes.last
	if !l.book.sawAll(a.client, model.Period{From: a.At, To: now}) {
		return false
	}
	if l.book.hasEnded(a.client, a.At) {
		return true
	}
	if a.fatal {
		return a.batch.Len() == 1 || now.Sub(a.At) >= Patience // some libraries split a batch that is too large
	}
	// A later write shows that the capture has the broker to which it would have gone.
	return last.client == a.client && last.sent.Sub(a.At) >= Patience
}

// isAbsent reports whether all records that were stored in the time after an attempt are known.
func (l *Log) isAbsent(a *attempt) bool {
	w, v := &l.writes, l.visible
	end := int64(-1)
	isOver := w.last.sent.After(a.At) && a.Fate != Unconfirmed && l.book.hasEnded(a.client, a.At)
	if isOver || w.last.sent.Sub(a.At) >= Patience {
		end = w.last.end
	}
	if v.until().Sub(a.At) >= Patience {
		end = max(end, v.last)
	}
	from := a.floor
	if from == 0 && len(l.read) > 0 && l.read[0].From <= a.start { // the end was unknown, but the whole log was read
		from = l.read[0].From
	}
	return end >= 0 && a.epoch == w.epoch && len(Ranges{{from, end}}.without(l.read)) == 0
}
