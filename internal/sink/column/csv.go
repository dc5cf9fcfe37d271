package column

import (
	"encoding/json"
	"strings"
	"time"
	"unicode"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/value"
)

const utcLayout = "2006-01-02T15:04:05.000Z"

// AppendCSVTitles appends the first line of CSV, which has the names of the columns.
func (s *Set) AppendCSVTitles(dst []byte) []byte {
	for i := range s.Columns {
		dst = append(appendCSVText(dst, s.Columns[i].Name), ',')
	}
	return append(dst[:len(dst)-1], '\n')
}

// AppendCSV appends the line of a record, in which nothing is shortened. A missing value and null are an empty
// field, and an empty text is "".
func (s *Set) AppendCSV(dst []byte, of Record) []byte {
	start := len(dst)
	r := s.reader(of)
	defer s.release(r)
	for i := range s.Columns {
		switch v := s.valueOf(r, i).(type) {
		case nil:
		case json.Number:
			dst = append(dst, v...)
		case time.Time:
			dst = v.UTC().AppendFormat(dst, utcLayout)
		case *content.Field:
			dst = appendCSVField(dst, *v)
		default:
			dst = appendCSVText(dst, row.Text(v))
		}
		dst = append(dst, ',')
	}
	dst = dst[:len(dst)-1]
	if len(dst) == start {
		dst = append(dst, `""`...) // readers of CSV would skip an empty line
	}
	return append(dst, '\n')
}

func appendCSVField(dst []byte, f content.Field) []byte {
	switch {
	case f.Format == value.Null:
		return dst
	case f.Format == value.Text && len(f.JSON) == len(`""`):
		return appendCSVText(dst, "")
	case f.Format == value.Integer && f.JSON != nil && f.JSON[0] != '"':
		return append(dst, f.JSON...)
	case f.JSON == nil: // print all bytes, because guessed fields of Protobuf would leave some out
		return appendCSVText(dst, row.Text(content.Field{Bytes: f.Bytes}.Any()))
	}
	return appendCSVText(dst, f.Text())
}

// appendCSVText appends a field of text. An apostrophe before it keeps a spreadsheet from running or changing it.
func appendCSVText(dst []byte, text string) []byte {
	if isFormula(text) || losesDigits(text) {
		text = "'" + text
	}
	if text != "" && !strings.ContainsAny(text, ",\";\t\r\n") { // many spreadsheets also split at semicolons and tabs
		return append(dst, text...)
	}
	return append(append(append(dst, '"'), strings.ReplaceAll(text, `"`, `""`)...), '"')
}

var (
	negativeNumber = lazy.Compile(`^-\d+(\.\d+)?$`)
	// alteredNumber matches leading zeros, more digits than a spreadsheet keeps, and what it takes for an exponent.
	alteredNumber = lazy.Compile(`^-?(0\d+|\d{16,}|\d+[eE]\d+)$`)
)

// isFormula reports whether a spreadsheet can evaluate a text. Negative decimals are text in Avro, and are harmless.
func isFormula(text string) bool {
	if strings.HasPrefix(text, "\t") || strings.HasPrefix(text, "\r") {
		return true
	}
	rest := strings.TrimLeftFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) })
	for _, first := range rest {
		return strings.ContainsRune("=+-@＝＋－＠", first) && !negativeNumber().MatchString(text)
	}
	return false
}

// losesDigits reports whether a spreadsheet would turn a text, such as an id, into a number that is spelled differently.
func losesDigits(text string) bool {
	return text != "" && (text[0]-'0' < 10 || text[0] == '-') && alteredNumber().MatchString(text)
}
