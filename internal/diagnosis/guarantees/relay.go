package guarantees

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Relay is the account of a Reader whose program writes a record for those that it receives from a topic.
type Relay struct {
	Reader
	Input, Output *Topic          // Output is the topic of the first record that the program wrote
	Writers       []*model.Client // of the output
	// Only has the number of deliveries with their only output in each topic.
	Only map[*Topic]int64
	// Passed are the records with an output, and Filtered the committed ones without one, if they look like the work of a filter.
	Passed, Filtered int64
	// Dropped are the other committed records without an output.
	Dropped Damages
	Drop    Drop
	// Failure is the one at the first record without an output, if the program was working on each such record at a failure.
	Failure Failure
	// Unclear has a time for each record in the last journal that is either filtered or lost. It needs Book.IsOfOneProgram.
	Unclear []time.Time
	// Open are the committed records whose outputs are not due yet, or can be missing from the capture.
	Open int64
	// Repeated are the outputs for a record that had one already, from a delivery to Former.
	Repeated Damages
	Former   Reader
	// Reordered are the outputs that follow that of a later record with the same key.
	Reordered Damages
	// Detour is the topic through which another program has passed on one of them, or nil.
	Detour *Topic
	// IsDoubtful reports that the outputs can also be those of the source of the input. The other fields then prove nothing.
	IsDoubtful bool
	// Altered is the first output with another value than its input, after at least LeastPassed exact copies.
	Altered model.Seen
}

// Damages is one kind of damage in several logs.
type Damages map[*Log]*Damage

func (all Damages) in(l *Log) *Damage {
	if all[l] == nil {
		all[l] = &Damage{}
	}
	return all[l]
}

func (all Damages) add(l *Log, p *passage) {
	all.in(l).add(Ranges{{p.offset, p.offset + 1}}, p.client, p.Seen)
}

func (all Damages) join(others Damages) {
	for l, d := range others {
		all.in(l).Join(d)
	}
}

// LeastPassed is the number of records with an output from which a Reader is a relay.
const LeastPassed = 30

// noise is the number of records of which one can be traced wrongly, because numbers are equal by chance.
const noise = 20

type relayKey struct {
	Reader
	input *Topic
}

// Relays returns the relays, which the caller must not change. It traces the whole journal.
func (b *Book) Relays() []*Relay {
	return b.findRelays(b.journal.trace(b.IsOfOneProgram), b.leastPassed())
}

func (b *Book) leastPassed() int64 {
	if b.IsOfOneProgram {
		return leastPassedInProgram
	}
	return LeastPassed
}

// leastPassedInProgram replaces LeastPassed for the traffic of one program. No other one can have the same records by
// chance then, so fewer outputs suffice, and all of them can be late, as with a backlog.
const leastPassedInProgram = 5

func (b *Book) findRelays(lineage lineage, least int64) []*Relay {
	var found []*tally
	tallies, firsts := map[relayKey]*tally{}, map[origin]*tally{}
	for _, t := range lineage.inputs {
		r := t.reading()
		if t.At.Before(r.Log.Topic.Replaced.At) {
			continue // other records have its offset
		}
		key := relayKey{r.Reader(), r.Log.Topic}
		if tallies[key] == nil {
			tallies[key] = newTally(key, len(found))
			found = append(found, tallies[key])
		}
		tallies[key].add(t, firsts)
	}
	all := slices.Clone(b.relays)
	for _, t := range found {
		if t.Passed < least || t.surplus*noise > t.Passed {
			continue
		}
		t.IsDoubtful = !b.isOneProgram(t)
		b.findDrops(t, lineage.strays)
		t.findDisorder(lineage.onward)
		if i := slices.IndexFunc(all, t.continues); i >= 0 {
			t.join(all[i])
			all = slices.Delete(all, i, i+1)
		}
		all = append(all, t.Relay)
	}
	return all
}

// continues reports whether the results of an earlier journal belong to a relay.
func (r *Relay) continues(o *Relay) bool {
	return r.Reader == o.Reader && r.Input == o.Input && r.IsDoubtful == o.IsDoubtful
}

// join adds the results of earlier journals.
func (r *Relay) join(o *Relay) {
	r.Passed, r.Filtered, r.Open = r.Passed+o.Passed, r.Filtered+o.Filtered, r.Open+o.Open
	r.Detour = cmp.Or(r.Detour, o.Detour)
	if o.Drop.isFault() && !r.Drop.isFault() {
		clear(r.Dropped)
	}
	if o.Drop.isFault() || !r.Drop.isFault() { // what can be a filter neither hides a fault nor adds to it
		r.Drop = cmp.Or(o.Drop, r.Drop)
		if o.Drop == AtFailures {
			r.Failure = o.Failure
		}
		r.Dropped.join(o.Dropped)
	}
	r.Former = cmp.Or(r.Former, o.Former)
	for topic, n := range o.Only {
		r.Only[topic] += n
	}
	r.Altered = cmp.Or(o.Altered, r.Altered)
	r.Repeated.join(o.Repeated)
	r.Reordered.join(o.Reordered)
}

// tally is a Relay that is being counted.
type tally struct {
	*Relay
	serial  int
	records []*traced // in the order of their first deliveries; the first delivery with an output, or else the last one
	index   map[position]int
	copies  int                 // outputs with the value of their input, before any other one; negative after that
	surplus int64               // outputs beyond one in each topic for a delivery
	longest time.Duration       // from a delivery to its output
	blamed  map[*traced]Failure // see blameFailures
	isSplit bool                // a consumer has another client id than its producer
}

// position is the place of a record.
type position struct {
	log    *Log
	offset int64
}

// origin is the result for a record in a topic.
type origin struct {
	position
	topic   *Topic
	wording uint32
}

func newTally(key relayKey, serial int) *tally {
	r := &Relay{Reader: key.Reader, Input: key.input, Only: map[*Topic]int64{}, Dropped: Damages{}, Repeated: Damages{}, Reordered: Damages{}}
	return &tally{Relay: r, serial: serial, index: map[position]int{}}
}

// add adds a delivery. The map has the relay that has first written each result.
func (t *tally) add(in *traced, firsts map[origin]*tally) {
	at := position{in.reading().Log, in.offset}
	i, isKnown := t.index[at]
	if !isKnown {
		i, t.index[at], t.records = len(t.records), len(t.records), append(t.records, in)
	}
	if !isKnown || t.records[i].outputs == nil {
		in.aborted = in.aborted || t.records[i].aborted // a program can take the second delivery for a duplicate
		t.records[i] = in
		t.Passed += int64(min(len(in.outputs), 1))
	}
	var topics []*Topic
	for _, o := range in.outputs {
		t.wrote(in, o)
		result := origin{at, o.log.Topic, o.wording}
		isSecond := slices.Contains(topics, result.topic)
		isOwnCopy := (isSecond || firsts[result] == t) && o.log.Duplicated.Offsets.Has(o.offset)
		switch {
		case !o.isFinal(), isOwnCopy, o.log.Lost.Offsets.Has(o.offset):
			continue // the account of its log has it
		case isSecond:
			t.surplus++
			continue
		case firsts[result] == nil:
			firsts[result] = t
		case !in.unclear:
			t.repeats(firsts[result], o)
		}
		topics = append(topics, result.topic)
	}
}

// repeats adds the second output for a record. Two groups overtake each other, so the one that began later gets all of them.
func (t *tally) repeats(other *tally, o *output) {
	if other != t && (t.Group == nil || other.Group == nil) {
		return // each instance of a program can read all records by design
	}
	if other.serial > t.serial {
		t, other = other, t
	}
	t.Repeated.add(o.log, &o.passage)
	t.Repeated[o.log].Client, t.Former = t.Writers[0], other.Reader
}

func (t *tally) wrote(in *traced, o *output) {
	if len(in.outputs) == 1 {
		t.Only[o.log.Topic]++
	}
	t.Output, t.longest = cmp.Or(t.Output, o.log.Topic), max(t.longest, o.At.Sub(in.At))
	switch {
	case t.copies < 0, o.log.Topic != t.Output:
	case in.value == o.value:
		t.copies++
	case t.copies >= LeastPassed:
		t.copies, t.Altered = -1, o.Seen
	default:
		t.copies = -1
	}
	t.isSplit = t.isSplit || in.client != o.client
	t.Writers = lists.AppendNew(t.Writers, o.client)
}

// isOneProgram reports whether the outputs of a relay can only come from its consumers. The source of its input can
// also write such records to a second topic, and programs on one host can share a client id.
func (b *Book) isOneProgram(t *tally) bool {
	return !slices.ContainsFunc(b.Productions(), func(f *Production) bool {
		mayBeSource := func(c *model.Client) bool { return c == f.Client || t.isSplit && c.Host == f.Client.Host }
		return f.Topic == t.Input && slices.ContainsFunc(t.Writers, mayBeSource)
	})
}

// findDisorder compares the order of the records of each key with that of their outputs.
func (t *tally) findDisorder(onward map[position]*output) {
	type lane struct {
		from, to *Log
		key      uint32
	}
	type step struct{ from, to int64 }
	lowest := map[lane]step{} // the offsets of the later record whose output is first
	for _, in := range slices.Backward(t.records) {
		if in.unclear || len(in.outputs) != 1 || in.key == 0 {
			continue // retries have their own account
		}
		o := t.follow(in.outputs[0], onward)
		key := lane{in.reading().Log, o.log, in.key}
		switch later, hasLater := lowest[key]; {
		case !o.isFinal(), o.key != in.key, o.log.writes.epoch > 0:
		case hasLater && later.from > in.offset && later.to < o.offset:
			t.Reordered.add(o.log, &o.passage)
			if o != in.outputs[0] {
				t.Detour = in.outputs[0].log.Topic
			}
		default:
			lowest[key] = step{in.offset, o.offset}
		}
	}
}

// maxDetour is the number of topics for retries through which a record is followed.
const maxDetour = 4

// follow returns the record that other programs have made from an output, if that is in a topic to which the relay writes more
// often. Otherwise it returns the output itself.
func (t *tally) follow(first *output, onward map[position]*output) *output {
	o := first
	for range maxDetour {
		o = onward[position{o.log, o.offset}]
		if o == nil {
			break
		}
		if t.Only[o.log.Topic] > t.Only[first.log.Topic] {
			return o
		}
	}
	return first
}
