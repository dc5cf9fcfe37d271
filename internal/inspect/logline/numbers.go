package logline

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/foreign/misread"
)

// number is a pattern for numbers that were read from the wire.
type number struct {
	pattern *regexp.Regexp
	explain func(n int64) string
}

// wireNumbers are the places of such numbers in logs. The first that explains one wins.
var wireNumbers = []number{
	{regexp.MustCompile(`array of size (\d+), only`), misread.Count},
	{regexp.MustCompile(`(?:byte array of|collection of size) (\d+)`), misread.Length},
	{regexp.MustCompile(`(?i)(?:array|bytes|string|buffer|field)[^\d]{0,40}(?:size|length)[ :=]+(-?\d+)`), misread.Length},
	{regexp.MustCompile(`(?i)(?:size|length|minimumReadableBytes|allocate|bytes)["')]*\s*(?:of|is|was)?\s*[ :=(]+\s*(-?\d+)`), misread.Size},
	{regexp.MustCompile(`(?i)(?:message|frame|response|request|packet|receive)[^\d\n]{0,30}?(-?\d{7,})`), misread.Size},
	{regexp.MustCompile(`(?i)(?:api ?_?keys?["']?(?: with key| id)?|request type)[ :=(\x60]*(-?\d+)`), misread.Key},
	{regexp.MustCompile(`(?i)(?:key |unknown )?version["']?[ :=(]*(-?\d{4,})`), misread.Short},
	{regexp.MustCompile(`(?i)err(?:or)?[ _]?code["'\]]*\s*(?:=>|[:=]|is|was)?\s*(?:int\()?["']?(-?\d+)`), misread.Code},
	{regexp.MustCompile(`(?i)correlation[ _]?id["']?[ :=(]*(-?\d{6,})`), misread.Text},
	{regexp.MustCompile(`(?:^|[^\d.:-])(-?\d{9,10})\b`), misread.Any},
	{regexp.MustCompile(`^(-?\d{6,})$`), misread.Size},
	{regexp.MustCompile(`(?i)(?:^|\berror:? )(\d{3,5})$`), misread.Code},
}

// numbers explains numbers that cannot be what the log calls them.
func numbers(text string) []Finding {
	limits := statedLimit.FindAllStringSubmatch(text, maxLimits)
	text = correlationIDs.ReplaceAllString(text, "")
	for _, w := range wireNumbers {
		for _, m := range w.pattern.FindAllStringSubmatch(text, -1) {
			n, err := strconv.ParseInt(m[1], 10, 64)
			if err != nil || n < math.MinInt32 || n > math.MaxUint32 {
				continue
			}
			if limit, ok := nearLimit(limits, n); ok && n > limit {
				return []Finding{{Found: m[1], Cause: fmt.Sprintf(aboveLimit, n, n-limit), Next: raiseLimit}}
			} else if ok {
				continue
			}
			if cause := w.explain(n); cause != "" {
				return []Finding{{Found: m[1], Cause: cause, Next: nextFor(cause)}}
			}
		}
	}
	return nil
}

// correlationIDs matches numbers that follow the words response and request, but are not sizes.
var correlationIDs = regexp.MustCompile(`Correlation id for response \(\d+\) does not match request \(\d+\)`)

// statedLimit matches the limit that a size exceeds.
var statedLimit = regexp.MustCompile(`(?:\(0\.\.|larger than |> limit |maximum size of )(\d+)`)

// maxLimits bounds the number of limits that each number is compared with.
const maxLimits = 10

// The explanation of a size that nearLimit accepts.
const (
	aboveLimit = "%d is a real size, only %d bytes larger than the limit of the reader. A message is larger than the records in it, so that a limit on these is not enough"
	raiseLimit = "raise the limit of the reader (receive.message.max.bytes, socket.request.max.bytes) above that of the writer (fetch.max.bytes, max.request.size)"
)

// nearLimit returns the match of statedLimit that n exceeds by at most 1 %. Such a size is
// real, whatever its bytes look like.
func nearLimit(limits [][]string, n int64) (limit int64, ok bool) {
	for _, m := range limits {
		if limit, _ = strconv.ParseInt(m[1], 10, 64); n >= limit && n-limit <= limit/100 {
			return limit, true
		}
	}
	return 0, false
}

func nextFor(cause string) string {
	switch {
	case strings.Contains(cause, "TLS"):
		return "kscope probe ADDR shows whether the port speaks plain Kafka; then set security.protocol alike on both sides"
	case strings.Contains(cause, "shifted"), strings.Contains(cause, "position"):
		return "kscope decode HEX --as MESSAGE@VERSION, with the bytes of the message, names the first field that does not fit"
	}
	return ""
}
