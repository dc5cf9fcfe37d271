package input

import "bytes"

// compare adds a note if the text column does not match the hex. It returns an error if
// that is because the bytes of each group are reversed.
func (d *dumpReader) compare(r row, data, text []byte) error {
	bare := bytes.TrimLeft(text, " \t")
	if len(bare) == 0 || agrees(data, text) || agreesAfterGap(data, bare) {
		return nil
	}
	text = bare
	if len(text) == len(data) {
		for _, group := range []int{2, 4, 8} {
			if d.group == 0 && len(data)%group == 0 && agreesReversed(data, text, group) {
				d.group = group
				return failf(r.bodyAt, "the bytes of each group are reversed")
			}
		}
	}
	if !d.mismatch {
		d.mismatch = true
		d.note("the text column at offset %s does not match the hex, which is used", r.offset)
	}
	return nil
}

// agreesAfterGap is agrees for a text column without its leading spaces, which look like
// a part of the gap before it. Their number results from data.
func agreesAfterGap(data, text []byte) bool {
	blanks := len(data) - len(bytes.TrimLeft(data, " "))
	if agrees(data, text) {
		return true
	}
	return agrees(data[blanks:], text) || agrees(data, append(bytes.Repeat([]byte(" "), blanks), text...))
}

// agrees reports whether text can be the text column for data: printable bytes as
// themselves, others as dots. Trailing spaces may be missing, and some programs insert a
// space in the middle.
func agrees(data, text []byte) bool {
	if agreesPlain(data, text) {
		return true
	}
	return len(data) > 8 && len(text) > 8 && text[8] == ' ' && agreesPlain(data[:8], text[:8]) && agreesPlain(data[8:], text[9:])
}

func agreesPlain(data, text []byte) bool {
	n := 0
	for _, c := range string(text) {
		if n == len(data) {
			return c == ' ' && len(bytes.TrimRight(text[n:], " \t")) == 0
		}
		if !standsFor(c, data[n]) {
			return false
		}
		n++
	}
	return len(bytes.TrimRight(data[n:], " ")) == 0
}

// standsFor reports whether c can represent b in a text column. tcpdump prints spaces as
// dots, too.
func standsFor(c rune, b byte) bool {
	if b > ' ' && b < 0x7f {
		return c == rune(b)
	}
	return c == '.' || c == ' ' || c >= 0x80
}

func agreesReversed(data, text []byte, group int) bool {
	for i := 0; i < len(data); i += group {
		for j := 0; j < group; j++ {
			if !standsFor(rune(text[i+j]), data[i+group-1-j]) {
				return false
			}
		}
	}
	return true
}
