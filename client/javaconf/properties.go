package javaconf

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/textfile"
)

// Properties are the settings of a configuration file. Formatting them does not
// print their values.
type Properties struct {
	name    string // of the file
	entries map[string]entry
	skipped []*Error // parts of the file that are not among the entries
	isEnv   bool     // the file has environment variables
	// hasSections reports that the names of its settings for Kafka say so, because it also has those of other parts.
	hasSections bool
}

// entry is a value with its origin.
type entry struct {
	value   sasl.Secret // because any value can be a password
	where   string
	line    int    // 0 if it is not from the file
	written string // the key in the file, if Translate may have changed it
	err     error  // why the value cannot be used
}

// Error reports a setting that cannot be honored.
type Error struct {
	Where string // "client.properties: line 3", or a flag
	Key   string // "" for a syntax error
	Err   error
}

// Error returns the place, the key and the cause, without the value of secrets.
func (e *Error) Error() string {
	parts := slices.DeleteFunc([]string{e.Where, e.Key, e.Err.Error()}, func(s string) bool { return s == "" })
	return strings.Join(parts, ": ")
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Load reads a file of settings. See [Parse] for its format.
func Load(file string) (*Properties, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return Parse(file, text)
}

// Parse parses the text of a properties file. The name is used in errors.
//
// As in Java, the encoding is ISO 8859-1 with \u escapes for other characters, unless the text
// has a byte order mark or is UTF-16. A file for librdkafka is UTF-8 without escapes. If the
// name ends with .yml, .yaml or .json, or if its names are nested, the text can be YAML. It can also
// have environment variables, as .env does. The formats of other programs are errors.
func Parse(name string, data []byte) (*Properties, error) {
	text, err := textfile.Decode(name, data)
	if err != nil {
		return nil, err
	}
	p := &Properties{name: name}
	switch {
	case isStore(text):
		err = &Error{name, "", errStore}
	case jaasFile().Match(text):
		err = &Error{name, "", errJAASFile}
	case isYAML(text) && (slices.Contains([]string{".yml", ".yaml", ".json"}, strings.ToLower(filepath.Ext(name))) || isNested(text)):
		if err = p.parseYAML(text); err == nil {
			err = p.checkFormat()
		}
	case isEnvFile(name, text):
		p.parseEnvFile(string(text))
		err = p.checkFormat()
	case isForLibrdkafka(text):
		p.parseLiteral(text)
	default:
		err = p.parseJava(text, textfile.IsUnicode(data))
	}
	if err != nil {
		return nil, err
	}
	return p, nil
}

var errStore = errors.New("this is a binary or PEM file, not a config file; " +
	"name a key store in one with ssl.keystore.location=FILE, or a trust store with ssl.truststore.location=FILE")

// isStore reports whether a file begins like PEM, or with control characters as PKCS #12, JKS and DER do.
func isStore(text []byte) bool {
	isControl := func(b byte) bool { return b < ' ' && !unicode.IsSpace(rune(b)) }
	return bytes.HasPrefix(text, []byte("-----BEGIN ")) || slices.ContainsFunc(text[:min(len(text), 8)], isControl)
}

// parseJava adds the properties of a text in ISO 8859-1 or UTF-8.
func (p *Properties) parseJava(text []byte, isUTF8 bool) error {
	line := 0
	for len(text) > 0 {
		logical, rest, lines := logicalLine(text)
		text = rest
		line++
		first := line
		line += lines - 1
		if len(logical) == 0 {
			continue
		}
		key, value := splitProperty(logical)
		k, err := unescape(key, isUTF8)
		if err != nil {
			return &Error{p.place(first), "", err}
		}
		v, err := unescape(value, isUTF8)
		if err != nil {
			return &Error{p.place(first), k, err}
		}
		p.add(k, v, first)
		if !isUTF8 && utf8.Valid(value) && utf8.RuneCount(value) < len(value) && securityWord().MatchString(k) && settingName().MatchString(k) {
			p.skipped = append(p.skipped, &Error{p.place(first), k, errors.New(`the value looks like UTF-8, but is read as ISO 8859-1, as in Java; write other characters as \uXXXX`)})
		}
	}
	return nil
}

func (p *Properties) place(line int) string { return fmt.Sprintf("%s: line %d", p.name, line) }

// add adds a setting of the file. As in Java, it replaces an earlier one.
func (p *Properties) add(key, value string, line int) {
	if e, ok := p.entries[key]; ok && e.value.Reveal() != value && securityWord().MatchString(key) && settingName().MatchString(key) {
		p.skipped = append(p.skipped, &Error{e.where, key, fmt.Errorf("ignored, because line %d sets it again", line)})
	}
	if p.entries == nil {
		p.entries = map[string]entry{}
	}
	p.entries[key] = entry{value: sasl.Hide(value), where: p.place(line), line: line}
}

// Set changes a setting. Errors about it refer to where, such as the name of a flag.
func (p *Properties) Set(key, value, where string) {
	if p.entries == nil {
		p.entries = map[string]entry{}
	}
	p.entries[key] = entry{value: sasl.Hide(value), where: where}
}

// Keys returns the names of the settings, sorted.
func (p *Properties) Keys() []string { return slices.Sorted(maps.Keys(p.entries)) }

// Get returns the value of a setting without leading and trailing space, which
// Kafka ignores too.
func (p *Properties) Get(key string) (value string, ok bool) {
	e, ok := p.entries[key]
	if !ok {
		return "", false
	}
	return strings.TrimFunc(e.value.Reveal(), func(r rune) bool { return r <= ' ' }), true
}

const blank = " \t\f"

// logicalLine returns the first line of text with its continuation lines, and the
// rest. Backslashes at line ends and indentation are removed; comments are empty.
func logicalLine(text []byte) (line, rest []byte, lines int) {
	for {
		var natural []byte
		natural, text, _ = bytes.Cut(text, []byte("\n"))
		lines++
		natural = bytes.TrimLeft(natural, blank)
		if lines == 1 && len(natural) > 0 && (natural[0] == '#' || natural[0] == '!') {
			return nil, text, lines
		}
		slashes := len(natural) - len(bytes.TrimRight(natural, `\`))
		if slashes%2 == 0 {
			return append(line, natural...), text, lines
		}
		line = append(line, natural[:len(natural)-1]...)
		if len(text) == 0 {
			return line, nil, lines
		}
	}
}

// splitProperty splits a line at the first =, : or space that is not escaped.
func splitProperty(line []byte) (key, value []byte) {
	end := len(line)
	for i := 0; i < len(line); i++ {
		if line[i] == '\\' {
			i++
			continue
		}
		if strings.IndexByte("=:"+blank, line[i]) >= 0 {
			end = i
			break
		}
	}
	value = bytes.TrimLeft(line[end:], blank)
	if len(value) > 0 && (value[0] == '=' || value[0] == ':') {
		value = bytes.TrimLeft(value[1:], blank)
	}
	return line[:end], value
}

// unescape decodes ISO 8859-1 or UTF-8 with escapes.
func unescape(text []byte, isUTF8 bool) (string, error) {
	var b, units []rune
	if isUTF8 {
		b = bytes.Runes(text)
	} else {
		for _, c := range text {
			b = append(b, rune(c))
		}
	}
	for i := 0; i < len(b); i++ {
		if b[i] != '\\' || i+1 == len(b) {
			units = append(units, b[i])
			continue
		}
		i++
		if b[i] != 'u' {
			units = append(units, escaped(b[i]))
			continue
		}
		if len(b) < i+5 {
			return "", errors.New(`expected four hex digits after \u, found fewer`)
		}
		n, err := strconv.ParseUint(string(b[i+1:i+5]), 16, 16)
		if err != nil {
			return "", errors.New(`expected four hex digits after \u, found others`)
		}
		units = append(units, rune(n))
		i += 4
	}
	return joinSurrogates(units), nil
}

// escaped returns the character for a letter after a backslash.
func escaped(letter rune) rune {
	switch letter {
	case 't':
		return '\t'
	case 'n':
		return '\n'
	case 'r':
		return '\r'
	case 'f':
		return '\f'
	}
	return letter
}

// joinSurrogates converts surrogate pairs, which need two escapes, to single
// characters.
func joinSurrogates(units []rune) string {
	out := units[:0]
	for i := 0; i < len(units); i++ {
		r := units[i]
		if i+1 < len(units) && utf16.IsSurrogate(r) {
			if pair := utf16.DecodeRune(r, units[i+1]); pair != unicode.ReplacementChar {
				r = pair
				i++
			}
		}
		out = append(out, r)
	}
	return string(out)
}
