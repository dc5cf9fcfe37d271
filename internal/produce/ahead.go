package produce

import (
	"bytes"
	"slices"
)

// aheadBytes limits the text of the lines that wait in a lookahead.
const aheadBytes = 256 << 20

// entry is the text of a record, or the error at its place in the input.
type entry struct {
	text   []byte // of a line, unless the format is JSON
	object *line
	number int // of its first line
	err    error
}

// lookahead has the objects that were read before their turn.
type lookahead struct {
	queue   []entry
	bytes   int
	byPlace map[[2]int64]*line // by partition and offset
	highest map[int64]int64    // offset of each partition
}

// nextEntry returns the next record of the input.
func (in *Input) nextEntry() entry {
	a := &in.ahead
	if len(a.queue) == 0 {
		return in.readEntry()
	}
	e := a.queue[0]
	if a.queue[0], a.queue = (entry{}), a.queue[1:]; e.err == nil {
		a.bytes -= e.object.size()
		delete(a.byPlace, e.object.place())
	}
	return e
}

func (in *Input) readEntry() (e entry) {
	e.text, e.err = in.nextLine()
	if e.number = in.line; e.err == nil && in.Format == JSON {
		e.object, e.err = in.readObject(e.text)
		e.text = nil // its block can be used again
	}
	return e
}

// follows reports whether a later line is for the record at some offset, with the topic, the partition and the key of a line.
// It stops at a higher offset, so that it does not wait for an input without an end.
func (in *Input) follows(l *line, offset int64) bool {
	a, wanted := &in.ahead, [2]int64{l.place()[0], offset}
	if a.byPlace == nil {
		a.byPlace, a.highest = map[[2]int64]*line{}, map[int64]int64{}
	}
	hasEnded := func() bool { return len(a.queue) > 0 && a.queue[len(a.queue)-1].err != nil }
	for a.highest[wanted[0]] < offset && a.bytes < aheadBytes && !hasEnded() {
		e := in.readEntry()
		if a.queue = append(a.queue, e); e.err == nil && bytes.Equal(e.object.object["topic"], l.object["topic"]) {
			at := e.object.place()
			a.byPlace[at], a.highest[at[0]] = e.object, max(a.highest[at[0]], at[1])
		}
		if e.err == nil {
			a.bytes += e.object.size()
		}
	}
	later := a.byPlace[wanted]
	differs := func(name string) bool { return !bytes.Equal(later.object[name], l.object[name]) }
	return later != nil && !slices.ContainsFunc([]string{"key", "keyBase64", "keyRaw", "keySchemaId"}, differs)
}

// place returns the partition and the offset, each of which is -1 if it is missing.
func (o object) place() [2]int64 { return [2]int64{o.number("partition", 32), o.number("offset", 64)} }

// size returns about how much memory an object takes.
func (o object) size() (n int) {
	const memberBytes = 100
	for _, text := range o {
		n += memberBytes + len(text)
	}
	return n
}
