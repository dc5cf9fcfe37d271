package javaconf

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/text/prose/near"
)

// ErrUnclear is part of the error for a file that does not turn TLS on, but has a line that may be meant to.
// Setting security.protocol with [Properties.Set] decides it.
var ErrUnclear = errors.New("so it is unclear whether to use TLS")

// Protocol returns the security.protocol of the settings in upper case, or "" if they have none, which means PLAINTEXT.
// It opens no key store. With an error that is [ErrUnclear], the protocol only shows whether there is a login.
//
// A caller that replaces security.protocol must call Protocol first, because Config trusts a value from Set.
func (p *Properties) Protocol() (string, error) {
	s, err := p.resolved()
	if err != nil {
		return "", err
	}
	return s.protocol()
}

// protocol is the only function that allows a connection without TLS.
func (s *settings) protocol() (string, error) {
	protocol, ok := s.Get(protocolKey)
	valid := []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}
	if protocol = strings.ToUpper(protocol); ok && !slices.Contains(valid, protocol) {
		s.refuse(protocolKey, fmt.Errorf("%q is not one of %s", printableValue(protocol, valid...), strings.Join(valid, ", ")))
	}
	switch e := s.entries[protocolKey]; {
	case s.err != nil:
		return "", s.err
	case strings.HasSuffix(protocol, "SSL"), ok && e.line == 0:
		return protocol, nil
	}
	// The default of a placeholder yields to any source, and a switch does not ask for a login without TLS.
	e := s.entries[protocolKey]
	d := s.firstDoubt(ok && !e.isExpanded && !(e.isDerived && protocol == "SASL_PLAINTEXT"))
	if d == nil && protocol == "SASL_PLAINTEXT" && e.isDefault && !s.keepsSecret() {
		d = &Error{e.where, e.printable(protocolKey), errOnlyDefault}
	}
	if d == nil {
		return protocol, nil
	}
	advice, file := "correct that", s.name
	if file == "" || strings.HasPrefix(d.Where+":", file+":") {
		file = "the file"
	}
	switch {
	case isUnseen(d):
		advice = "use a file of the client alone"
	case errors.Is(d, errTwoValues):
	case errors.Is(d, errOnlyDefault):
		advice = "set its variable"
	case errors.Is(d, errSign) && ok:
		advice = "make it agree with " + e.where
	case errors.Is(d, errSign):
		advice = "set a protocol with TLS in " + cmp.Or(s.name, "the file")
	case !ok, errors.Is(d, errNoProtocol):
		advice = "set " + s.nameOfProtocol() + " in " + file
	}
	if !ok && !s.isOfClient() && s.login(false) != "" {
		protocol = "SASL_PLAINTEXT"
	}
	return protocol, &Error{d.Where, d.Key, fmt.Errorf("%w, %w; %s", d.Err, ErrUnclear, advice)}
}

// keepsSecret reports whether the mechanism in effect is known to send no password or token.
func (s *settings) keepsSecret() bool {
	mechanism, _ := s.Properties.Get("sasl.mechanism")
	_, hasKerberos := s.entries["sasl.kerberos.service.name"]
	mechanism = strings.ToUpper(cmp.Or(s.Properties.mechanism, mechanism))
	return strings.HasPrefix(mechanism, "SCRAM-") || mechanism == "GSSAPI" || mechanism == "" && hasKerberos
}

// nameOfProtocol returns the name of security.protocol in the format of the file.
func (s *settings) nameOfProtocol() string {
	if s.hasVariables {
		return ownerOf(s.entries[bootstrapKey].written) + "KAFKA_SECURITY_PROTOCOL"
	}
	if s.isOfSpring {
		return "spring.kafka." + protocolKey
	}
	if s.hasSections {
		return "kafka." + protocolKey
	}
	return protocolKey
}

// isOfClient reports whether the file has the properties of Java or librdkafka, whose default is known to be PLAINTEXT.
func (p *Properties) isOfClient() bool { return !p.hasSections && !p.isNested }

// unseen is a doubt about configs that kscope has not searched for signs of TLS. A stated protocol does not settle it,
// because they can replace that protocol.
type unseen struct{ error }

func isUnseen(err error) bool { return errors.As(err, new(unseen)) }

// firstDoubt returns the first reason against plain text, or nil. If the file states a plain protocol, it does not matter
// what kscope has searched without understanding it.
func (s *settings) firstDoubt(isStated bool) *Error {
	for _, d := range s.doubts {
		if !isStated || isUnseen(d) || errors.Is(d, errTwoValues) {
			return d
		}
	}
	v, unsurveyed := s.survey()
	for _, key := range s.keysInOrder() {
		if e := s.entries[key]; e.line > 0 && key != protocolKey {
			if err := s.doubtAbout(key, e, v.services); err != nil {
				return &Error{e.where, e.printable(key), err}
			}
		}
	}
	if d := s.signOfSecondCluster(v.services); d != nil {
		return d
	}
	if len(s.entries) > 0 && !slices.ContainsFunc(s.Keys(), settingName().MatchString) {
		return &Error{s.name, "", errNoConfig}
	}
	if unsurveyed != nil {
		return unsurveyed
	}
	return v.firstSign(isStated)
}

// signOfSecondCluster returns a line that asks for TLS, if the file has the target under another key than its own addresses.
// A plain protocol in the file is only that of those.
func (s *settings) signOfSecondCluster(services vocabulary) *Error {
	target := normalized(s.target)
	hasTarget := func(key string) bool { return hasAddress(s.entries[key].value.Reveal(), target) }
	if hasTarget(bootstrapKey) || !slices.ContainsFunc(s.keysInOrder(), hasTarget) {
		return nil
	}
	for _, key := range s.keysInOrder() {
		e := s.entries[key]
		if l := lineOf(key, e); !s.isOfOther(key, l, services) && (l.asksForTLS() || hasTarget(key) && l.mentionsTLS()) {
			return &Error{e.where, e.printable(key), errSign}
		}
	}
	return nil
}

var (
	errNotUnderstood = errors.New("kscope does not understand this line")
	errNoConfig      = unseen{errors.New("no line has the name of a config, as in an encrypted file")}
	errOnlyDefault   = errors.New("only the default of a placeholder sends the login without encryption")
	errTwoValues     = errors.New("the line has two values for it")
	errNoProtocol    = errors.New("the file has a login or a certificate, but no security protocol")
)

// lineOf returns an entry as it is written, with the name of its section.
func lineOf(name string, e entry) line {
	return newLine(e.section+cmp.Or(e.written, name), e.value.Reveal())
}

// doubtAbout returns the reason why a line rules out plain text, or nil. If the file states a plain protocol, only a line
// that contradicts it does. Otherwise every line does that can concern the connection and is not understood.
func (s *settings) doubtAbout(name string, e entry, services vocabulary) error {
	l := lineOf(name, e)
	isKnown := name == bootstrapKey || isSecuritySetting(name) && name != protocolKey
	protocol, isStated := s.entries[protocolKey]
	// A file can have several clusters, and the protocol of one says nothing about the others.
	isElsewhere := isStated && (e.section != protocol.section || s.hasVariables && ownerOf(l.key) != ownerOf(protocol.written))
	switch {
	case l.value == "" && e.err == nil && (isKnown || s.hasVariables):
		return nil
	case isKnown && isElsewhere:
		return fmt.Errorf("it has another prefix or section than the protocol in %s", strings.TrimPrefix(protocol.where, s.name+": "))
	case name == bootstrapKey:
		return s.doubtAboutSchemes(l.value, isStated)
	case isKnown && l.hasProtocol():
		return errNotUnderstood // also the rest of a line that a stray quote or backslash has joined to this one
	case isKnown && !isStated && !s.isOfClient():
		return errNoProtocol // Java and librdkafka ignore the line, but an application can derive the protocol from it
	case isKnown, s.isOfOther(name, l, services), e.err == nil && l.turnsOff() && l.isOnlySwitch():
		return nil
	case isStated && !(isElsewhere && l.isOfKafka()):
		if (l.isOwn() || s.isOfClient()) && (l.asksForTLS() || e.err != nil && l.isOnlySwitch()) {
			return errors.New("it contradicts the protocol")
		}
	case s.canConcern(l):
		return errNotUnderstood
	}
	return nil
}

// canConcern reports whether an unknown line can be about the security of the connection.
func (s *settings) canConcern(l line) bool {
	if _, ok := s.entries[bootstrapKey]; ok && s.isOfClient() {
		return l.mentionsTLS() || l.hasWord(" sasl jaas security ")
	}
	isOfKafka := l.isOfKafka() || l.hasWord(" sasl jaas cluster broker eventhub ") // other logins are never sent
	return l.mentionsTLS() || isOfKafka && l.mentionsLogin() || l.isOfKafka() && (l.hasWord(securityWords) || securityStem().MatchString(l.key)) ||
		(mentionsKafka(l.key) || l.mentions(vendorName, true)) && !l.isHarmless()
}

// doubtAboutSchemes is doubtAbout for the addresses. For Kafka, a scheme is the name of a listener, which can have any protocol.
func (s *settings) doubtAboutSchemes(addresses string, isStated bool) error {
	if client.ListenerOf(addresses).TLS {
		return errors.New("its scheme contradicts security.protocol")
	}
	if !isStated && strings.Contains(addresses, "$") {
		return errors.New("it has a variable that is not resolved")
	}
	for address := range strings.SplitSeq(strings.ToUpper(addresses), ",") {
		scheme, _, ok := strings.Cut(strings.TrimSpace(address), "://")
		if !ok || isStated || strings.Contains(scheme, "PLAINTEXT") || scheme == "KAFKA" || scheme == "TCP" {
			continue
		}
		if !s.isOfClient() || near.Best(scheme, []string{"SSL", "SASL_SSL"}) != "" {
			return errors.New("its scheme is no protocol of Kafka")
		}
	}
	return nil
}

func isSecuritySetting(key string) bool {
	return slices.Contains(securitySettings(), key) || slices.Contains(librdkafkaSettings(), key) && securityWord().MatchString(key)
}

// doubt records a reason against plain text that the entries do not show.
func (p *Properties) doubt(where, key string, err error) {
	p.doubts = append(p.doubts, &Error{where, key, err})
}

// skip records a part of the file that is not read, and so can be the one that turns TLS on.
func (p *Properties) skip(where, key string, reason error) {
	p.doubt(where, key, reason)
	p.skipped = append(p.skipped, &Error{where, key, fmt.Errorf("ignored: %w", reason)})
}
