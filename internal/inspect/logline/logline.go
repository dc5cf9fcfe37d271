package logline

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/schema"
)

// Finding explains a part of a line.
type Finding struct {
	Found string // the part
	Cause string
	Next  string // what to do, often a command; may be empty
}

// Explain returns the findings for a text of one or more lines, the strongest first.
// Error codes and names in the text are returned by Errors.
func Explain(c *catalog.Catalog, text string) []Finding {
	found := append(numbers(text), versions(c, text)...)
	for _, f := range phrases(c, text) {
		// A number that is really something else explains the phrase around it too.
		if !slices.ContainsFunc(found, func(n Finding) bool { return strings.Contains(f.Found, n.Found) }) {
			found = append(found, f)
		}
	}
	return found
}

// phrases returns the phrases of the catalog that the text contains. Most lines match
// several, such as an exception and its message, and the first is the most specific.
func phrases(c *catalog.Catalog, text string) []Finding {
	for _, p := range c.LogPhrases() {
		m := p.Pattern.FindStringSubmatchIndex(text)
		if m == nil || p.Cause == "" {
			continue
		}
		expand := func(s string) string { return string(p.Pattern.ExpandString(nil, s, text, m)) }
		return []Finding{{Found: text[m[0]:m[1]], Cause: expand(p.Cause), Next: expand(p.Next)}}
	}
	return nil
}

// apiVersion matches an API, by key or name, and a version in broker logs.
var apiVersion = regexp.MustCompile(`(?i)(?:api(?: ?key)?(?: with key)?|\{key)[:= ]+(-?\d+|[A-Z][A-Z_]+)(?: \(\w+\))?(?:,| and| with)?(?: unsupported)?(?: ?api)? ?version[:= ]+(-?\d+)`)

// invalidVersion matches the error of a broker that knows the API, but not the version.
var invalidVersion = regexp.MustCompile(`(?i)(?:invalid|unsupported) version for API(?: key)? (\w+): (-?\d+)`)

// versions explains requests that a broker could not read, often because of their version.
func versions(c *catalog.Catalog, text string) []Finding {
	m := invalidVersion.FindStringSubmatch(text)
	isUnknown := m != nil
	if !isUnknown {
		m = apiVersion.FindStringSubmatch(text)
	}
	if m == nil {
		return nil
	}
	version, _ := strconv.Atoi(m[2])
	key, err := strconv.Atoi(m[1])
	if err != nil {
		key = keyOf(c, m[1])
	}
	api, err := c.API(key)
	if err != nil {
		return nil // numbers has looked at the bytes
	}
	name := fmt.Sprintf("%s@%d", api.Name, version)
	f := Finding{Found: m[0], Next: "kscope probe ADDR shows the versions that the broker supports"}
	has := releasesWith(c, key, int16(version))
	switch {
	case len(has) == 0:
		f.Cause = fmt.Sprintf("API key %d, version %d is %s, which no known release has: the client is newer than this program, or the bytes are not a request", key, version, name)
	case truncated.MatchString(text):
		f.Cause = fmt.Sprintf("The broker knows %s, but the request does not have the layout of this version: the client wrote a field wrong, or left one out", name)
		f.Next = fmt.Sprintf("kscope decode HEX, with the bytes of the request, names the field; kscope show %sRequest@%d has the layout", api.Name, version)
	case has[len(has)-1] != c.Latest():
		f.Cause = fmt.Sprintf("%s is in Kafka %s to %s, and newer releases do not have it: the client is too old for the broker, or the broker is older than %s", name, has[0], has[len(has)-1], has[0])
	case isUnknown:
		f.Cause = fmt.Sprintf("The broker does not support %s, which Kafka %s has: the broker is older than the client", name, has[0])
	case has[0] == c.Releases()[0].Release:
		f.Cause = fmt.Sprintf("%s is as old as Kafka %s, or older. Unless the broker is even older, the request does not have the layout of this version; the next line of the log has the reason", name, has[0])
	default:
		f.Cause = fmt.Sprintf("%s exists since Kafka %s. Either the broker is older, and the client did not ask for the supported versions, or the request is malformed; the next line of the log has the reason", name, has[0])
	}
	return []Finding{f}
}

// truncated matches the reasons for which a request cannot be read.
var truncated = regexp.MustCompile(`BufferUnderflow|SchemaException|Error reading|IndexOutOfBounds`)

// keyOf returns the key of an API with a name such as SYNC_GROUP, -1 if it is unknown.
func keyOf(c *catalog.Catalog, name string) int {
	for _, api := range c.APIs() {
		if strings.EqualFold(api.Name, strings.ReplaceAll(name, "_", "")) {
			return api.Key
		}
	}
	return -1
}

// releasesWith returns the releases that have a version of a request, the oldest first.
// The message may have had another name in older ones.
func releasesWith(c *catalog.Catalog, key int, version int16) (has []catalog.Release) {
	for _, r := range c.Releases() {
		for _, e := range c.Messages() {
			if e.Type != schema.Request || e.Key != key {
				continue
			}
			if span, ok := e.At(r.Release); ok && span.Versions.Has(version) {
				has = append(has, r.Release)
				break
			}
		}
	}
	return has
}

// Errors returns the error codes that a text names, by code, name or exception, and
// those of librdkafka.
func Errors(c *catalog.Catalog, text string) (codes []catalog.ErrorCode, local []catalog.ClientError) {
	add := func(e catalog.ErrorCode) {
		if !slices.ContainsFunc(codes, func(have catalog.ErrorCode) bool { return have.Code == e.Code }) {
			codes = append(codes, e)
		}
	}
	addLocal := func(e catalog.ClientError) {
		if !slices.Contains(local, e) {
			local = append(local, e)
		}
	}
	for _, m := range errorCode.FindAllStringSubmatch(text, -1) {
		n, err := strconv.ParseInt(m[1], 10, 16)
		if e, ok := c.Error(int16(n)); ok && err == nil {
			add(e)
		} else if e, ok := c.ClientError(m[1]); ok {
			addLocal(e)
		}
	}
	for _, p := range c.LogPhrases() {
		if e, ok := c.ErrorByName(p.Error); ok && p.Pattern.MatchString(text) {
			add(e)
		}
	}
	for _, e := range c.Errors() {
		if inWords(e.Name, text) {
			add(e)
		}
	}
	for _, name := range errorName.FindAllString(text, -1) {
		if e, ok := c.ClientError(name); ok {
			addLocal(e)
		} else if e, ok := c.ErrorByName(name[strings.LastIndexByte(name, '.')+1:]); ok {
			add(e)
		}
	}
	for _, e := range c.ClientErrors() {
		if strings.Contains(text, "Local: "+e.Text) {
			addLocal(e)
		}
	}
	return codes, local
}

// inWords reports whether a text has the name of an error as words, as in "Broker: Unknown
// topic or partition". Names of one or two words could be anything.
func inWords(name, text string) bool {
	return strings.Count(name, "_") > 1 && strings.Contains(strings.ToUpper(text), strings.ReplaceAll(name, "_", " "))
}

var (
	// errorCode matches numbers that a text calls an error code.
	errorCode = regexp.MustCompile(`(?i)(?:\berr(?:or)?|err(?:or)?[ _]?code|\bval)["'\]]*\s*(?:=>|[:=(]|is|was)?\s*(?:int\()?["']?(-?\d{1,5})\b`)
	// errorName matches names in upper case with an underscore, and exceptions.
	errorName = regexp.MustCompile(`\b(?:[A-Z]+(?:_[A-Z]+)+|[\w.$]*[a-z]Exception)\b|\b(?:RD_KAFKA_RESP_)?(?:ERR_)?_[A-Z][A-Z_]+\b`)
)
