package guarantees

import (
	"cmp"
	"slices"
	"time"
)

// Spell is the records of a Damage whose trouble began at about the same time. For a write, that is its first
// attempt, however late the damage shows.
type Spell struct {
	Records  int64
	Exchange int   // the first one that shows them, or 0
	from, to int64 // in nanoseconds since 1970
}

// Began returns the time of the first record.
func (s Spell) Began() time.Time { return time.Unix(0, s.from) }

func (s Spell) distance(o Spell) time.Duration { return time.Duration(max(s.from-o.to, o.from-s.to)) }

func (s *Spell) absorb(o Spell) {
	s.Records += o.Records
	if o.Records > 0 {
		s.from, s.to = min(s.from, o.from), max(s.to, o.to)
		s.Exchange = min(cmp.Or(s.Exchange, o.Exchange), cmp.Or(o.Exchange, s.Exchange))
	}
}

const (
	// spellsApart is the least time between two spells.
	spellsApart = time.Second
	// maxSpells is the number of spells from which records join the nearest one.
	maxSpells = 16
)

// spells is a value: a change does not affect its copies.
type spells struct {
	last   Spell
	others []Spell
}

// add adds records at a time in nanoseconds. A negative number takes them back from the nearest spell.
func (all *spells) add(at, records int64) { all.put(Spell{Records: records, from: at, to: at}) }

func (all *spells) put(s Spell) {
	switch {
	case all.last == Spell{}:
		all.last = s
	case all.last.distance(s) < spellsApart:
		all.last.absorb(s)
	default:
		list := all.list()
		slices.SortFunc(list, func(a, b Spell) int { return cmp.Compare(a.distance(s), b.distance(s)) })
		if list[0].distance(s) < spellsApart || s.Records < 0 || len(list) == maxSpells {
			list[0].absorb(s)
			s, list = list[0], list[1:]
		}
		all.last, all.others = s, list
	}
}

func (all *spells) list() []Spell { return slices.Concat(all.others, []Spell{all.last}) }

func (all *spells) join(o *spells) { all.joinAt(o, 0) }

// joinAt is join with the exchange for the spells that have none.
func (all *spells) joinAt(o *spells, exchange int) {
	put := func(s Spell) {
		s.Exchange = cmp.Or(s.Exchange, exchange)
		all.put(s)
	}
	for _, s := range o.others {
		put(s)
	}
	if o.last.Records != 0 {
		put(o.last)
	}
}

// Spells divides the records by the time at which their trouble began, in ascending order.
func (d *Damage) Spells() (all []Spell) {
	list, rest := d.spells.list(), d.Records
	slices.SortFunc(list, func(a, b Spell) int { return cmp.Compare(a.from, b.from) })
	for _, s := range list {
		s.Records = min(s.Records, rest) // records that were taken back by their offsets have no time
		if s.Records > 0 {
			all, rest = append(all, s), rest-s.Records
		}
	}
	return all
}
