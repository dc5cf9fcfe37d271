package jsonform

import (
	"encoding/base64"
	"unicode/utf8"
)

// piece is the size in bytes above which output is spilled, and of the parts of long values. It is
// a multiple of 3, so that parts in base64 have no padding.
const piece = 3 << 14

// spill passes the output so far to Options.Spill if it is large.
func (a *appender) spill() {
	if a.opt.Spill != nil && len(a.out) > piece {
		_, _ = a.opt.Spill.Write(a.out) // see Options
		a.out = a.out[:0]
	}
}

// base64 appends bytes as a string in base64.
func (a *appender) base64(b []byte) {
	a.out = append(a.out, '"')
	for ; a.opt.Spill != nil && len(b) > piece; b = b[piece:] {
		a.out = base64.StdEncoding.AppendEncode(a.out, b[:piece])
		a.spill()
	}
	a.out = append(base64.StdEncoding.AppendEncode(a.out, b), '"')
}

// quoted appends text as a string.
func (a *appender) quoted(b []byte) {
	if a.opt.Spill == nil || len(b) <= piece {
		a.out = AppendString(a.out, b)
		return
	}
	a.out = append(a.out, '"')
	var part []byte
	for len(b) > 0 {
		n := min(piece, len(b))
		for n < min(len(b), piece+utf8.UTFMax) && !utf8.RuneStart(b[n]) {
			n++
		}
		part = AppendString(part[:0], b[:n])
		a.out, b = append(a.out, part[1:len(part)-1]...), b[n:]
		a.spill()
	}
	a.out = append(a.out, '"')
}
