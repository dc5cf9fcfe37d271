package javaconf

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/lazy"
)

var (
	errSign   = errors.New("this line can ask for TLS")
	errImport = errors.New("it can add configs that kscope does not read")
)

var (
	// tlsProtocol matches SSL and SASL_SSL as a value, a default, an option or a scheme.
	tlsProtocol = lazy.Compile(`(?i)(^|[\s=:,"'\[(]|:-)(sasl.?)?ssl($|[\s,;"'\])}\\]|://)`)
	plainValue  = lazy.Compile(`(?i)^(sasl_)?plaintext$`)
	addressKey  = lazy.Compile(`bootstrap(servers?)?$|brokerlist$|kafka.*(brokers?|brokerurls?|brokeraddress|servers?|hosts)$|kafkaurl$`)
	importKey   = lazy.Compile(`(^|\.)config\.(import|(additional.?)?location)|^spring\.(cloud\.(.+\.)?config\.|profiles\..*\[)|` +
		`^(%\w+\.)?(spring|quarkus|smallrye|micronaut)\.(config\.|application\.json$)`)
)

// isImport reports whether a line adds configs from elsewhere, or selects them in a way that is not supported.
func isImport(key, value string) bool {
	name := dotted(key)
	isOff := value == "" || strings.HasSuffix(name, ".enabled") && value == "false"
	return importKey().MatchString(name) && !isCondition(name) && !isOff || key == includeKey
}

// survey is the check before plain text. It does not depend on which sources and profiles an application uses.
type survey struct {
	*settings
	parts    []part
	isEntry  map[string]bool   // by the id of a line; doubtAbout judges the keys of those
	isSet    map[string]bool   // by the flat name: the named file or the environment has a value
	switches map[string]string // by the flat name: the switch for TLS that takes its value from it
}

func (s *settings) survey() (*survey, *Error) {
	parts, err := s.nearby()
	v := &survey{s, parts, map[string]bool{}, map[string]bool{}, map[string]string{}}
	for key, e := range s.entries {
		v.isEntry[e.where], v.isEntry[e.where+cmp.Or(e.written, key)] = true, true
	}
	sources := map[string][]string{}
	var left []string
	for _, l := range linesOf(parts) {
		name := flat(l.key)
		v.isSet[name] = v.isSet[name] || (l.isNamed || l.where == "$"+l.key) && !strings.Contains(l.value, "$")
		sources[name] = append(sources[name], l.references()...)
		if on := newLine(l.key, "true"); sources[name] != nil && on.isOwn() && on.mentionsTLS() && !v.isOfOther(l.key, on, serviceWords) &&
			on.asksForTLS() != newLine(l.key, "false").asksForTLS() && v.switches[name] == "" {
			v.switches[name], left = l.key, append(left, name)
		}
	}
	for ; len(left) > 0; left = left[1:] {
		for _, name := range sources[left[0]] {
			if v.switches[name] == "" {
				v.switches[name], left = v.switches[left[0]], append(left, name)
			}
		}
	}
	return v, err
}

// finding is what a part has about the transport.
type finding struct {
	sign       *Error // the first line that can ask for TLS
	isPlain    bool   // a line states a plain protocol
	isProfile  bool
	addresses  map[string][]string // by their key
	isVariable bool                // one of them is not literal
}

// firstSign returns the first line nearby that forbids plain text, or nil.
func (v *survey) firstSign() *Error {
	for _, l := range linesOf(v.parts) {
		if isImport(l.key, l.value) {
			return l.about(errImport)
		}
	}
	own, _ := v.Properties.Get(bootstrapKey)
	target := normalized(cmp.Or(v.target, own))
	var signed []finding
	plainKeys, isStated := map[string]bool{}, false // of the parts without a sign that have the target
	for _, p := range v.parts {
		f := v.examine(p)
		if f.sign != nil {
			signed = append(signed, f)
			continue
		}
		for key, addresses := range f.addresses {
			if target != nil && !slices.ContainsFunc(target, func(a string) bool { return !slices.Contains(addresses, a) }) {
				plainKeys[key], isStated = true, isStated || f.isPlain
			}
		}
	}
	for _, f := range signed {
		if !f.isElsewhere(target, plainKeys, isStated) {
			return f.sign
		}
	}
	return nil
}

// isElsewhere reports whether a part with a sign is about another cluster than the target. The part with the target could
// inherit TLS from it, unless that part states a plain protocol, or this one is a profile that replaces its addresses.
func (f finding) isElsewhere(target []string, plainKeys map[string]bool, isStated bool) (ok bool) {
	for key, addresses := range f.addresses {
		if f.isVariable || slices.ContainsFunc(addresses, func(a string) bool { return slices.Contains(target, a) }) {
			return false
		}
		ok = ok || isStated || f.isProfile && plainKeys[key]
	}
	return ok
}

func (v *survey) examine(p part) finding {
	f := finding{isProfile: p.isProfile, addresses: map[string][]string{}}
	var mention *Error
	for _, raw := range p.lines {
		l := v.lineOf(raw)
		isAddress := addressKey().MatchString(flat(raw.key))
		if isAddress {
			key, addresses := relaxed(raw.key), normalized(l.value)
			f.addresses[key] = append(f.addresses[key], addresses...)
			f.isVariable = f.isVariable || addresses == nil || strings.Contains(raw.value, "$")
		}
		switch isOff := plainValue().MatchString(l.value) || l.turnsOff() && l.isOnlySwitch(); {
		case tlsProtocol().MatchString(raw.value), isAddress && client.ListenerOf(l.value).TLS:
			f.sign = cmp.Or(f.sign, raw.about(errSign))
		case l.value == "" && (raw.value != "" || raw.id != raw.where+raw.key): // in YAML, an empty mapping can turn TLS on
		case !l.isOwn() && !raw.isNamed, !l.mentionsTLS(), v.isOfOther(l.key, l, serviceWords):
		case isOff:
			f.isPlain = f.isPlain || l.isOfKafka()
		case v.isEntry[raw.id] && l.key == raw.key:
		case l.asksForTLS():
			f.sign = cmp.Or(f.sign, raw.about(errSign))
		default:
			mention = cmp.Or(mention, raw.about(errSign))
		}
	}
	if !f.isPlain { // a certificate does not contradict a plain protocol beside it
		f.sign = cmp.Or(f.sign, mention)
	}
	return f
}

// lineOf returns a line with the defaults of its placeholders, under the key of the switch that it fills, if any. The
// other values of a placeholder are judged where they are set.
func (v *survey) lineOf(raw rawLine) line {
	value := shellDefault().ReplaceAllString(strings.Trim(raw.value, "\"' \t\n"), "$${$1:")
	for depth := 0; depth < maxPlaceholderDepth && strings.Contains(value, "${"); depth++ {
		value = placeholder().ReplaceAllStringFunc(value, func(ref string) string {
			m := placeholder().FindStringSubmatch(ref)
			if m[2] == "" && !v.isSet[flat(m[1])] {
				return "$"
			}
			return strings.TrimPrefix(m[2], ":")
		})
	}
	return newLine(cmp.Or(v.switches[flat(raw.key)], raw.key), value)
}

// normalized returns the addresses of a list in a form that can be compared, or nil if it is invalid.
func normalized(list string) []string {
	all, err := client.Addresses(strings.ToLower(list))
	if err != nil || strings.Contains(list, "$") {
		return nil
	}
	return all
}

// about returns an error at the line. Any line can be the rest of a secret, because it is not parsed.
func (l rawLine) about(err error) *Error {
	if l.where == "$"+l.key {
		return &Error{l.where, "", err}
	}
	return &Error{l.where, entry{value: sasl.Hide(l.value), followsSecret: true}.printable(l.key), err}
}
