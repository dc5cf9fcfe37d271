package input

import "bytes"

// decimals describes a list of decimal bytes.
type decimals struct {
	numbers, commas int
	brackets        bool
	sure            bool // a number cannot be hex: it has a sign, one digit, or three
}

// isDecimals reports whether text is a list of decimal bytes rather than hex: it is in
// brackets, or has a number that cannot be hex. The separator sep is ',' or ' '.
// Truncated and abbreviated lists count, so that they are reported as such.
func isDecimals(text []byte, sep byte) bool {
	d, ok := scanDecimals(text)
	if !ok || d.numbers == 0 && !d.brackets || !d.sure && !d.brackets {
		return false
	}
	if sep == ',' {
		return d.commas >= d.numbers-1 && (d.brackets || d.commas > 0)
	}
	return d.commas == 0 && (d.brackets || d.numbers > 1)
}

func scanDecimals(text []byte) (d decimals, ok bool) {
	body := bytes.TrimRight(bytes.TrimSpace(text), "; \t\r\n")
	if len(body) > 0 && (body[0] == '[' || body[0] == '(') {
		d.brackets = true
		body = bytes.TrimRight(body[1:], "])")
	}
	for i := blankRun(body); i < len(body); {
		if bytes.HasPrefix(body[i:], []byte("...")) {
			return d, d.numbers > 0
		}
		n := decimal(body[i:])
		if n == 0 {
			return d, false
		}
		d.sure = d.sure || n != 2 || body[i] == '-'
		d.numbers++
		i += n
		blanks := blankRun(body[i:])
		i += blanks
		switch {
		case i < len(body) && body[i] == ',':
			d.commas++
			i++
			i += blankRun(body[i:])
		case i < len(body) && blanks == 0:
			return d, false
		}
	}
	return d, true
}

// decimal returns the length of the number at the start of s, or 0. Numbers have up to
// three digits and no leading zeros.
func decimal(s []byte) int {
	sign := 0
	if s[0] == '-' {
		sign = 1
	}
	n := sign
	for n < len(s) && isDigit(s[n]) {
		n++
	}
	digits := n - sign
	if digits == 0 || digits > 3 || digits > 1 && s[sign] == '0' {
		return 0
	}
	return n
}

// isOpenList reports whether text is a list of decimals without brackets.
func isOpenList(text []byte) bool {
	i := blankRun(text)
	return i < len(text) && (isDigit(text[i]) || text[i] == '-') && (isDecimals(text, ',') || isDecimals(text, ' '))
}
