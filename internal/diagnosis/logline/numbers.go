package logline

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/protocol/foreign/misread"
)

// detail is an explanation that follows from the numbers in a line.
type detail struct {
	found, text string
	cause       string // id
	unsure      bool   // the number can look like that by chance
}

// role is what a line calls a number.
type role uint8

const (
	noRole role = iota
	frameSize
	arrayCount
	fieldLength
	apiKey
	version
	errorCode
	limit
)

// labels are the words before numbers, the longer ones first.
var labels = []struct {
	words string
	role  role
}{
	{"array of size", arrayCount}, {"collection of size", fieldLength}, {"byte array", fieldLength}, {"string of length", fieldLength},
	{"array size", fieldLength}, {"array length", fieldLength}, {"string size", fieldLength}, {"string length", fieldLength},
	{"bytes size", fieldLength}, {"bytes of size", fieldLength}, {"bytes length", fieldLength}, {"field length", fieldLength},
	{"larger than", limit}, {"> limit", limit}, {"maximum size", limit}, {"(0..", limit},
	{"size", frameSize}, {"length", frameSize}, {"minimumreadablebytes", frameSize}, {"allocate", frameSize},
	{"api key", apiKey}, {"apikey", apiKey}, {"api_key", apiKey}, {"apikeys id", apiKey}, {"api with key", apiKey}, {"request type", apiKey},
	{"version", version},
	{"error code", errorCode}, {"errorcode", errorCode}, {"error_code", errorCode}, {"errcode", errorCode}, {"err_code", errorCode},
	{"error", errorCode}, {",val", errorCode},
}

// number is an integer in a line.
type number struct {
	value int64
	role  role
}

// roleAfter returns the role that the end of a text in lower case gives to a number.
func roleAfter(before []byte) role {
	before = before[max(0, len(before)-48):]
	for n := -1; n != len(before); {
		n = len(before)
		before = bytes.TrimRight(before, " :=>()[]\"'`")
		for _, filler := range [...]string{" of", " is", " was", " int"} {
			before = bytes.TrimSuffix(before, []byte(filler))
		}
	}
	for _, l := range labels {
		if len(before) >= len(l.words) && string(before[len(before)-len(l.words):]) == l.words {
			return l.role
		}
	}
	return noRole
}

// maxNumbers is how many numbers of a line are examined.
const maxNumbers = 32

// appendNumbers appends the integers of a line in lower case that fit into 32 bits, except
// for parts of words, times, addresses and releases.
func appendNumbers(all []number, lower []byte) []number {
	for i := 0; i < len(lower) && len(all) < maxNumbers; i++ {
		if !isDigit(lower[i]) {
			continue
		}
		start := i
		i += digits(lower[i:])
		if start > 0 && lower[start-1] == '-' {
			start--
		}
		if !standsAlone(lower, start, i) || i-start > 11 {
			continue
		}
		if n, _ := strconv.ParseInt(string(lower[start:i]), 10, 64); n >= math.MinInt32 && n <= math.MaxUint32 {
			all = append(all, number{n, roleOf(lower, start, i)})
		}
	}
	return all
}

// standsAlone reports whether the number between two positions is not a part of a word, a time, an address or a release.
func standsAlone(text []byte, start, end int) bool {
	followsWord := start > 0 && isWord(text[start-1])
	precedesWord := end < len(text) && isWord(text[end])
	if followsWord || precedesWord {
		return false
	}
	continues := end+1 < len(text) && strings.IndexByte(".:-", text[end]) >= 0 && isDigit(text[end+1])
	followsNumber := start > 1 && isDigit(text[start-2]) && strings.IndexByte(":,.", text[start-1]) >= 0
	endsTime := followsNumber && end-start <= 3
	return !continues && !endsTime
}

// timeAndLevel matches the beginning of a line that has only a time and the level ERROR.
var timeAndLevel = lazy.Compile(`^\W*\d[\dtz\W]+error\W*$`)

// roleOf returns the role of the number between two positions. A number alone in its line is
// what users have copied from a message about a size or an error.
func roleOf(lower []byte, start, end int) role {
	switch {
	case hasPrefix(lower[end:], " ---"): // Spring Boot prints the id of the process after the level
		return noRole
	case timeAndLevel().Match(lower[:start]): // the number begins the message
		return noRole
	case start > 0 || end < len(lower):
		return roleAfter(lower[:start])
	case end > 5:
		return frameSize
	}
	return errorCode
}

// examineSizes explains the first number that cannot be what the line calls it. reading
// tells that a phrase reports a failure to read Kafka's protocol.
func examineSizes(numbers []number, lower []byte, reading bool) detail {
	for _, n := range numbers {
		d := detail{found: strconv.FormatInt(n.value, 10), cause: "malformed-message", unsure: !reading}
		// Small excesses are real, whatever their bytes look like.
		near := slices.IndexFunc(numbers, func(l number) bool { return l.role == limit && n.value > l.value && n.value-l.value <= l.value/100 })
		switch {
		case n.role == frameSize && near >= 0 && reading:
			d.cause, d.text = "frame-too-large", fmt.Sprintf(aboveLimit, n.value, n.value-numbers[near].value)
		case n.looksLikeProtocol() && (n.role == frameSize || containsAny(lower, "size", "length", "bytes")):
			d.text, d.unsure = misread.Size(n.value), n.role != frameSize && !reading
		case n.isHugeFrame() && near < 0 && mayBeFrame(lower, reading):
			d.text = misread.Size(n.value)
			mayBeReal := n.value > 0 && n.value < math.MaxInt32/4 && !strings.Contains(d.text, "MiB") // real frames can be that large
			d.unsure = d.unsure || mayBeReal
			hasLimit := slices.ContainsFunc(numbers, func(l number) bool { return l.role == limit })
			if mayBeReal && reading && hasLimit && strings.Contains(d.text, "more than any frame") { // its bytes have no pattern
				d.cause, d.text, d.unsure = "frame-too-large", fmt.Sprintf(farAboveLimit, n.value), false
			}
		default:
			d.text = explainField(n)
		}
		if d.text != "" {
			d.cause = causeOf(d.text, d.cause)
			return d
		}
	}
	return detail{}
}

// looksLikeProtocol reports whether the bytes of a number are those with which another protocol begins.
func (n number) looksLikeProtocol() bool {
	return n.role != limit && n.value>>24 != 0 && misread.IsProtocol(n.value)
}

// isHugeFrame reports whether a number is the size of a frame, and its first byte is not zero.
func (n number) isHugeFrame() bool { return n.role == frameSize && n.value>>24 != 0 }

func mayBeFrame(lower []byte, reading bool) bool { return reading || isAboutFrames(lower) }

const aboveLimit = "%d is a real size, only %d bytes larger than the limit of the reader. " +
	"A message is larger than the records in it, so that a limit on these is not enough"

const farAboveLimit = "A request or response of %d bytes is larger than the limit of its reader: socket.request.max.bytes in brokers, " +
	"receive.message.max.bytes in librdkafka. If no message is that large, the reader lost its position in the stream"

func explainField(n number) string {
	switch {
	case n.role == arrayCount:
		return misread.Count(n.value)
	case n.role == fieldLength:
		return misread.Length(n.value)
	case n.value < math.MinInt16 || n.value > math.MaxUint16:
		return ""
	case n.role == apiKey:
		return misread.Key(n.value)
	case n.role == version:
		return misread.Short(n.value)
	case n.role == errorCode:
		return misread.Code(n.value)
	}
	return ""
}

// isAboutFrames reports whether the size in a line can be that of a frame, or is all of it.
func isAboutFrames(lower []byte) bool {
	return isNumber(lower) || containsAny(lower, "frame", "packet", "response", "request", "message size", "receive", "allocat", "readable")
}

func isNumber(line []byte) bool {
	line = bytes.TrimPrefix(line, []byte("-"))
	return len(line) > 0 && digits(line) == len(line)
}

// reportsFailure reports whether a line says that something failed.
func reportsFailure(lower []byte) bool {
	return containsAny(lower, "err", "exception", "invalid", "unexpected", "unknown", "illegal", "negative", "too ", "exceed", "cannot",
		"fail", "unsupported", "out of range", "panic")
}

func containsAny(b []byte, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(b, []byte(w)) })
}

// causeOf returns the cause that the explanation of a number describes.
func causeOf(text, otherwise string) string {
	switch {
	case strings.Contains(text, "(alert)"):
		return "tls-required"
	case strings.Contains(text, "TLS") && !strings.Contains(text, "PostgreSQL"):
		return "tls-not-offered"
	case strings.Contains(text, "not a size"):
		return "not-kafka"
	case strings.Contains(text, "MiB"), strings.Contains(text, "GiB"):
		return "frame-too-large"
	case strings.Contains(text, "Vendors"):
		return "unsupported-version"
	}
	return otherwise
}
