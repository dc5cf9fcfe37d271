package input

import (
	"bytes"
	"encoding/base64"
)

// matchesBase64 requires more than the alphabet, because words have that too: a valid
// length, lines of equal width, and text that is not damaged hex.
func matchesBase64(text []byte) bool {
	body, _ := unwrap(text)
	n := len(bytes.TrimRight(body, "="))
	pad := len(body) - n
	width, line, chars := 0, 0, 0
	for i := 0; i < n; i++ {
		switch c := body[i]; {
		case c == '\n':
			if width == 0 {
				width = line
			}
			if line != width {
				return false
			}
			line = 0
		case isBlank(c):
			if line > 0 && c != '\r' {
				return false
			}
		case !isBase64(c):
			return false
		default:
			line++
			chars++
		}
	}
	if width > 0 && line > width || chars%4 == 1 || pad > 0 && (chars+pad)%4 != 0 {
		return false
	}
	return chars > 0 && pad <= 2 && (pad > 0 || chars >= 4 && !isWord(body)) && !intendedAsHex(body[:n], pad)
}

// isWord reports whether body has only letters and no adjacent capitals, as in the
// names of messages, which are more likely than base64.
func isWord(body []byte) bool {
	capital := false
	for _, c := range body {
		upper := 'A' <= c && c <= 'Z'
		if !isLetter(c) || upper && capital {
			return false
		}
		capital = upper
	}
	return true
}

// intendedAsHex reports whether body is hex, except for a few characters. In long text,
// 'A' does not count as a hex digit, because it is the base64 encoding of zeros.
func intendedAsHex(body []byte, pad int) bool {
	hex, other, digits, upper, lower := 0, 0, 0, 0, 0
	for _, c := range body {
		switch {
		case isBlank(c):
		case !isHex(c):
			other++
		case isDigit(c):
			digits++
			hex++
		case c == 'A':
			upper++
		case c < 'a':
			upper++
			hex++
		default:
			lower++
			hex++
		}
	}
	if other == 0 && pad == 0 {
		plain := digits > 0 && (upper == 0 || lower == 0)
		return plain || len(body)%4 != 0
	}
	if pad == 0 && matchesHex(body) {
		return true
	}
	return pad == 0 && digits > 0 && hex+other >= 16 && hex*10 >= (hex+other)*9
}

func isBase64(c byte) bool {
	return isLetter(c) || isDigit(c) || c == '+' || c == '/' || c == '-' || c == '_'
}

func parseBase64(text []byte) (reading, error) {
	body, at := unwrap(text)
	chars := make([]byte, 0, len(body))
	pad := 0
	var first byte // the first character that is not in both alphabets
	for i, c := range body {
		switch {
		case isBlank(c):
			continue
		case c == '=':
			pad++
			continue
		case !isBase64(c):
			return reading{}, failf(at+i, "%s is not a base64 character", quote(oneChar(body[i:])))
		case pad > 0:
			return reading{}, failf(at+i, "base64 continues after its padding")
		}
		if !isLetter(c) && !isDigit(c) {
			if first == 0 {
				first = c
			}
			if isURLChar(c) != isURLChar(first) {
				return reading{}, failf(at+i, "%q and %q belong to different base64 alphabets", first, c)
			}
		}
		chars = append(chars, toStandard(c))
	}
	if len(chars)%4 == 1 {
		return reading{}, failf(at+len(body), "base64 cannot have %d characters: one is extra or some are missing", len(chars))
	}
	if pad > 2 || pad > 0 && (len(chars)+pad)%4 != 0 {
		return reading{}, failf(at+len(body), "base64 of %d characters cannot have %d of padding", len(chars), pad)
	}
	return decodeBase64(chars)
}

func decodeBase64(chars []byte) (reading, error) {
	var got reading
	data := make([]byte, base64.RawStdEncoding.DecodedLen(len(chars)))
	if _, err := base64.RawStdEncoding.Strict().Decode(data, chars); err != nil {
		if _, err := base64.RawStdEncoding.Decode(data, chars); err != nil {
			return got, err
		}
		got.note = "the last base64 character has unused bits that are not zero"
	}
	got.data = data
	return got, nil
}

func isURLChar(c byte) bool { return c == '-' || c == '_' }

func toStandard(c byte) byte {
	switch c {
	case '-':
		return '+'
	case '_':
		return '/'
	}
	return c
}
