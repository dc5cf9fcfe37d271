package javaconf

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/prose/near"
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
	if protocol = strings.ToUpper(protocol); ok && !slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, protocol) {
		s.refuse(protocolKey, fmt.Errorf("%q is not one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL", protocol))
	}
	switch e := s.entries[protocolKey]; {
	case s.err != nil:
		return "", s.err
	case strings.HasSuffix(protocol, "SSL"), ok && e.line == 0:
		return protocol, nil
	}
	if d := s.firstDoubt(ok); d != nil {
		return protocol, &Error{d.Where, d.Key, fmt.Errorf("%w, %w", d.Err, ErrUnclear)}
	}
	return protocol, nil
}

// firstDoubt returns the first reason against plain text, or nil. If the file states a plain protocol, only a line that
// contradicts it is such a reason. Otherwise every line is one that can concern the connection and is not understood.
func (s *settings) firstDoubt(isStated bool) *Error {
	if len(s.doubts) > 0 {
		return s.doubts[0]
	}
	others := s.otherServices()
	for _, key := range s.keysInOrder() {
		if e := s.entries[key]; e.line > 0 && key != protocolKey {
			if err := s.doubtAbout(key, isStated, others); err != nil {
				return &Error{e.where, s.printable(key), err}
			}
		}
	}
	return nil
}

var (
	errNotUnderstood = errors.New("kscope does not understand this line")
	errNoProtocol    = errors.New("the file has a login or a certificate, but no security protocol")
)

// doubtAbout returns the reason why a line rules out plain text, or nil.
func (s *settings) doubtAbout(key string, isStated bool, others [][]string) error {
	value, _ := s.Properties.Get(key)
	l := newLine(cmp.Or(s.entries[key].written, key), value)
	isUnresolved := s.entries[key].err != nil
	switch {
	case key == bootstrapKey:
		return s.doubtAboutSchemes(value, isStated)
	case l.hasProtocol() && key != "ssl.protocol":
		return errNotUnderstood // also the rest of a line that a stray quote or backslash has joined to this one
	case isSecuritySetting(key):
		// Java and librdkafka ignore these without a protocol. An application can derive the protocol from them.
		if s.hasSections && !isStated && (value != "" || isUnresolved) {
			return errNoProtocol
		}
		return nil
	case IsForRegistry(key), l.belongsTo(others), s.hasVariables && value == "" && !isUnresolved:
		return nil
	case !isUnresolved && l.turnsOff() && (isStated || l.isOnlySwitch()):
		return nil
	case l.mentionsTLS(), l.isOfKafka() && l.mentionsSecurity() && !isStated:
		return errNotUnderstood
	case isStated:
		return nil
	case l.mentionsLogin():
		return errNotUnderstood
	case (l.isOfKafka() || !s.hasSections && l.isSwitch()) && !l.isHarmless():
		return errNotUnderstood
	}
	return nil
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
		if s.hasSections || near.Best(scheme, []string{"SSL", "SASL_SSL"}) != "" {
			return errors.New("its scheme is no protocol of Kafka")
		}
	}
	return nil
}

func isSecuritySetting(key string) bool {
	return slices.Contains(securitySettings(), key) || slices.Contains(librdkafkaSettings(), key) && securityWord().MatchString(key)
}

// otherServices returns the words with which the names of other services begin: those that have an address of their
// own, such as SEARCH_URL. If the file has no address for Kafka, any of them can be Kafka.
func (s *settings) otherServices() (all [][]string) {
	brokers, _ := s.Properties.Get(bootstrapKey)
	for key := range s.entries {
		value, _ := s.Properties.Get(key)
		words := wordsOf(key)
		if n := len(words) - 1; n > 0 && addressWords.has(words[n]) && brokers != "" && !strings.Contains(brokers, value) {
			all = append(all, words[:n])
		}
	}
	return all
}

// doubt records a reason against plain text that the entries do not show.
func (p *Properties) doubt(where, key string, err error) {
	p.doubts = append(p.doubts, &Error{where, key, err})
}

// skip records a part of the file that is not read, and so can be the one that turns TLS on.
func (p *Properties) skip(where, key, reason string) {
	p.doubt(where, key, errors.New(reason))
	p.skipped = append(p.skipped, &Error{where, key, errors.New("ignored: " + reason)})
}

// doubtReplaced records a line that another one replaces, if it may ask for TLS.
func (p *Properties) doubtReplaced(name string, old, by entry) {
	value := strings.TrimSpace(old.value.Reveal())
	l := newLine(cmp.Or(old.written, name), value)
	var mayAsk bool
	switch {
	case by.written == "%prod."+old.written: // Quarkus defines this order
	case name == bootstrapKey:
		mayAsk = client.ListenerOf(value).TLS
	case isSecuritySetting(name) && name != protocolKey, l.belongsTo(nil):
	default:
		mayAsk = l.mentionsTLS() && (old.err != nil || !l.turnsOff())
	}
	if mayAsk {
		p.doubt(old.where, printableName(l.key, value), fmt.Errorf("%s has another value for it", strings.TrimPrefix(by.where, p.name+": ")))
	}
}
