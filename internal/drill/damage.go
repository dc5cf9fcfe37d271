package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/text/prose"
)

// The fates of records.
const (
	lost       = "lost"
	duplicated = "duplicated"
	reordered  = "reordered"
	inDoubt    = "in doubt"
)

// Damage is the records of a topic with one fate in a drill.
type Damage struct {
	Topic, Fate string
	Records     int64
	AtLeast     bool

	kind    kind
	finding *finding.Finding // nil if no rule reports the records
	trail   []string
}

func (d *Damage) amount() string {
	if d.AtLeast {
		return "at least " + prose.Count(int(d.Records), "record")
	}
	return prose.Count(int(d.Records), "record")
}

// kind is a part of the account that can fail a drill.
type kind struct {
	rule, fate string
	// why explains damage that is certain. Without it, the records only count if the rule warns of them.
	why     string
	atLeast bool
	// isOfOneRun reports that a program can cause it by starting again.
	isOfOneRun bool
}

// item is damage in the account.
type item struct {
	kind
	log *guarantees.Log
	guarantees.Damage
}

// items collects the damage of an account.
type items []item

func (all *items) add(l *guarantees.Log, d guarantees.Damage, k kind) {
	if d.Records > 0 {
		*all = append(*all, item{k, l, d})
	}
}

// itemsOf returns the damage in an account. Records that are delivered again before their commit are none.
func itemsOf(book *guarantees.Book, relays []*guarantees.Relay) (all items) {
	relays = slices.DeleteFunc(slices.Clone(relays), func(r *guarantees.Relay) bool { return r.IsDoubtful })
	for _, r := range relays {
		all.addRelay(r, book.RelaysSampled)
	}
	for _, l := range book.Logs() {
		all.addWrites(l, relays)
		all.addAborts(l, relays)
	}
	for _, r := range slices.DeleteFunc(slices.Clone(book.Readings()), isShared) {
		all.add(r.Log, r.Reread, kind{
			rule: "records-reread", fate: "read again", why: "Their group had committed them, and went back.",
		})
		skipped := r.Skipped()
		for _, d := range append(skipped[:], r.Discarded()) {
			all.add(r.Log, d, kind{rule: "records-skipped", fate: "skipped"})
		}
	}
	slices.SortStableFunc(all, func(a, b item) int {
		return cmp.Or(strings.Compare(a.rule, b.rule), strings.Compare(a.log.Topic.Name, b.log.Topic.Name))
	})
	return all
}

func (all *items) addWrites(l *guarantees.Log, relays []*guarantees.Relay) {
	unstored := guarantees.UnstoredIn([]*guarantees.Log{l}, guarantees.Refused, guarantees.Unanswered, guarantees.Unconfirmed)
	all.add(l, unstored.Damage, kind{
		rule: "records-not-stored", fate: lost, why: "Their writes failed, and were not repeated.",
		atLeast: true, // a producer that gives up can also drop records that it has not sent
	})
	all.add(l, l.InDoubt(), kind{fate: inDoubt})
	all.add(l, l.MayBeDuplicated(), kind{fate: inDoubt})
	truncated := l.AllLost()
	all.add(l, truncated.Damage, kind{rule: "records-lost", fate: lost, atLeast: truncated.AtLeast})
	all.add(l, l.Corrupt, kind{rule: "records-corrupt", fate: "corrupt"})
	all.add(l, l.Deleted, kind{rule: "records-deleted", fate: "deleted"})
	all.add(l, l.Duplicated, kind{rule: "records-duplicated", fate: duplicated, why: "The log has them twice."})
	all.add(l, l.Reordered, kind{
		rule: "records-reordered", fate: reordered, why: "Newer records were stored before their retries.",
	})
	if !slices.ContainsFunc(relays, func(r *guarantees.Relay) bool { return r.Repeated[l] != nil }) {
		all.add(l, l.Rewritten.Damage, kind{rule: "records-rewritten", fate: duplicated, isOfOneRun: true})
	}
}

// addAborts adds the aborted records of a log, unless a relay shows better what has become of their input.
func (all *items) addAborts(l *guarantees.Log, relays []*guarantees.Relay) {
	const rule = "records-aborted"
	all.add(l, l.Forced, kind{rule: rule, fate: lost})
	i := slices.IndexFunc(relays, func(r *guarantees.Relay) bool { return r.Only[l.Topic] > 0 })
	if i < 0 || relays[i].Drop != guarantees.Aborted {
		all.add(l, l.Dropped, kind{rule: rule, fate: lost, atLeast: true})
	}
	if i < 0 {
		all.add(l, l.Failed, kind{rule: rule, fate: "aborted"})
		all.add(l, l.Orphaned(), kind{rule: rule, fate: "aborted", isOfOneRun: true})
	}
}

// addUncommitted adds the records of the transactions that a program has left open at its end, given its start.
func (all *items) addUncommitted(book *guarantees.Book, since time.Time) {
	open := book.Uncommitted()
	for _, l := range book.Logs() {
		if d := open[l]; d.First.After(since) {
			all.add(l, d, kind{rule: "records-aborted", fate: "aborted", why: "The program ended inside their transaction."})
		}
	}
}

func (all *items) addRelay(r *guarantees.Relay, isSampled bool) {
	dropped := kind{rule: "records-dropped", fate: lost, atLeast: isSampled || r.Open+r.Filtered > 0}
	if r.Drop == guarantees.Aborted {
		dropped.why = "The program aborted their transaction, and committed later offsets without going back."
	}
	for l, d := range r.Dropped {
		all.add(l, *d, dropped)
	}
	for l, d := range r.Repeated {
		all.add(l, *d, kind{
			rule: "records-rewritten", fate: duplicated, atLeast: isSampled,
			why: "The program received their input again, and wrote another output for it.",
		})
	}
	for l, d := range r.Reordered {
		all.add(l, *d, kind{rule: "records-reordered", fate: reordered, atLeast: isSampled})
	}
}

// unjudged returns notes on the input of some relays that can be lost without counting as damage.
func unjudged(relays []*guarantees.Relay) (all []string) {
	for _, r := range relays {
		if r.IsDoubtful {
			all = append(all, fmt.Sprintf("not checked for dropped records: %q, which the program also writes", r.Input.Name))
		} else if r.Filtered > 0 {
			all = append(all, fmt.Sprintf("%q has no output for %s of %q; that is a loss unless the program filters them",
				r.Output.Name, prose.Count(int(r.Filtered), "committed record"), r.Input.Name))
		}
	}
	return all
}

// findingIn returns the finding about the records of an item, or nil.
func (it *item) findingIn(all finding.Incidents) *finding.Finding {
	isAmong := func(r finding.Range) bool {
		offsets := guarantees.Range{From: r.First, To: r.Last + 1}
		return r.Partition == it.log.Partition.Index && len(it.Offsets.Within(offsets)) > 0
	}
	for f := range all.Findings() {
		isAlike := f.Rule == it.rule && f.Subject.Topic == it.log.Topic.Name
		if isAlike && (len(it.Offsets) == 0 || slices.ContainsFunc(f.Offsets, isAmong)) {
			return f
		}
	}
	return nil
}
