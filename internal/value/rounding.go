package value

import (
	"bytes"

	"github.com/kscope/kscope/internal/value/msgpack"
	"github.com/kscope/kscope/internal/value/walk"
	"github.com/kscope/kscope/tape"
)

// Decode returns the JSON of data that Encode has returned, or nil if that is too large.
func (e *Editor) Decode(data []byte) []byte {
	switch e.Format {
	case MessagePack:
		text, _ := msgpack.JSON(data)
		return text
	case Gzip:
		return Unpack(data)
	}
	var t tape.Tape
	p := e.plan
	t.Read(data, nil, p.read)
	return p.result(&t).JSON
}

// Rounding returns the first number of a text that has another value in the data that Encode has returned for it, as a float
// can. Both results are "" if there is none.
func (e *Editor) Rounding(text, data []byte) (before, after string) {
	const floatDigits = 6 // that a float always holds
	mayRound := false
	for _, number := range walk.Numbers(text) {
		mayRound = mayRound || len(number) > floatDigits || bytes.ContainsAny(number, "eE")
	}
	if !mayRound || e.Format == JSONSchema {
		return "", ""
	}
	stored := e.Decode(data)
	if stored == nil {
		return "", ""
	}
	return firstRounded(new(walk.Scan(text, 0)), new(walk.Scan(stored, 0)))
}

func firstRounded(given, stored *walk.Node) (before, after string) {
	if given.Kind() == "number" && stored.Kind() == "number" && !walk.IsSameNumber(given.Text, stored.Text) {
		return string(given.Text), string(stored.Text)
	}
	if given.Kind() != stored.Kind() {
		return "", ""
	}
	byName := map[string]int{}
	for i := 0; i < len(stored.Inner) && stored.Kind() == "object"; i++ {
		byName[stored.Inner[i].Name] = i
	}
	for i := 0; i < len(given.Inner) && before == ""; i++ {
		at, ok := i, i < len(stored.Inner)
		if given.Kind() == "object" {
			at, ok = byName[given.Inner[i].Name]
		}
		if ok {
			before, after = firstRounded(&given.Inner[i], &stored.Inner[at])
		}
	}
	return before, after
}
