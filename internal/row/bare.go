package row

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/lazy"
)

var (
	// bareText matches a text in quotes or, outside of those, a field that is compared with a word.
	bareText = lazy.Compile(quoted + `|\b(\w+)(?:` + stepPattern + `)*(?:\s*[=!]=\s*|\s+(?:startsWith|endsWith|contains)\s+)` +
		`([\pL\pN_][\pL\pN_.@:/-]*)([(\[]?)`)
	// labelled matches a filter such as key:order-7.
	labelled = lazy.Compile(`^(key|value|topic|group|client|api):([^\s"'()&|]+)$`)
	// operand matches the beginning of a word that is a part of a record, a number with a unit, or arithmetic.
	operand = lazy.Compile(`^((key|value|headers|request|response)\.|offset\b|[\d.]+(us|µs|ms|s|m|h|[kMG]?i?B|KiB)$|[\d./-]+$|(nil|true|false)$)`)
)

// quoteBare adds the quotes that people leave out, as in key == order-7.
func quoteBare(text string) string {
	if m := labelled().FindStringSubmatch(strings.TrimSpace(text)); m != nil {
		return m[1] + " == " + strconv.Quote(m[2]) + " || " + strconv.Quote(m[0])
	}
	var b strings.Builder
	last := 0
	for _, m := range bareText().FindAllStringSubmatchIndex(text, -1) {
		if isCall := m[6] < m[7]; m[2] < 0 || isCall {
			continue
		}
		if field, word := text[m[2]:m[3]], text[m[4]:m[5]]; isText(field) && !isOperand(word, text) {
			b.WriteString(text[last:m[4]] + strconv.Quote(word))
			last = m[5]
		}
	}
	return b.String() + text[last:]
}

// isText reports whether a field has texts.
func isText(field string) bool {
	if d := find(field); d != nil {
		return strings.HasPrefix(d.Type, "text")
	}
	return isRecordField(field) && field != "offset"
}

// isOperand reports whether a word has a meaning in a filter.
func isOperand(word, filter string) bool {
	if _, err := netip.ParseAddr(word); err == nil {
		return false
	}
	_, err := strconv.ParseFloat(word, 64)
	_, notInteger := strconv.ParseInt(word, 0, 64)
	isName := find(word) != nil || isRecordField(word) || strings.Contains(filter, "let "+word)
	return err == nil || notInteger == nil || isName || operand().MatchString(word)
}
