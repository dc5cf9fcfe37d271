package javaconf

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/lazy"
)

// foreignFormats are those of other programs, with an expression for one of their names.
var foreignFormats = []struct {
	name string
	key  lazy.Regexp
}{
	{"a profile of kafkactl", lazy.Compile(`^contexts\.[^.]+\.brokers$`)},
	{"a profile of kaf", lazy.Compile(`^(current-cluster|clusters)$`)},
	{"a profile of rpk", lazy.Compile(`^((rpk\.)?kafka_api\.|current_profile$|RPK_(BROKERS$|TLS_))`)},
	{"a Compose file", lazy.Compile(`^services\.`)},
	{"a manifest of Kubernetes", lazy.Compile(`^apiVersion$`)},
	{"an appsettings.json of .NET", lazy.Compile(`(^|\.)BootstrapServers$`)},
}

// checkFormat returns an error for the file of another program, whose TLS and login would otherwise be ignored.
func (p *Properties) checkFormat() error {
	if _, ok := p.Translate().Get(bootstrapKey); ok {
		return nil
	}
	for _, format := range foreignFormats {
		if slices.ContainsFunc(p.Keys(), format.key().MatchString) {
			return &Error{p.name, "", fmt.Errorf("this is %s, and that format is not supported; "+
				"write bootstrap.servers, security.protocol and the login in a properties file", format.name)}
		}
	}
	return nil
}

// isAboutKafka reports whether an unknown setting can be meant for Kafka. The file of an application has many others.
func (p *Properties) isAboutKafka(key string) bool {
	mentions := func(key string) bool { return strings.Contains(strings.ToLower(key), "kafka") }
	return mentions(key) || !p.hasSections
}

var (
	// tlsSwitch matches the names that programs have for turning TLS on or off. It captures what precedes the words
	// about that, and a negation.
	tlsSwitch = lazy.Compile(`(?i)^(|.*?[._-])(?:(?:use|enable|require|(disable|no))[._-]?)?` +
		`(?:ssl|tls|secure|security[._-]?protocol)(?:[._-]?(?:enabled?|required?|mode|on|(disabled?)))?$`)
	offValue = lazy.Compile(`(?i)^(|false|no|off|0|none|disabled?|(sasl_?)?plaintext)$`)
)

// switchOfTLS returns a setting that turns TLS on or off, although Kafka has no such name. One that turns it on is
// preferred, and so is a value that is not known to mean off. The key is "" if there is none.
func (p *Properties) switchOfTLS() (key string, isOn bool) {
	for _, name := range p.Keys() {
		m := tlsSwitch().FindStringSubmatch(name)
		if name == protocolKey || m == nil || m[1] != "" && !p.isAboutKafka(name) {
			continue
		}
		value, _ := p.Get(name)
		if isNegated := m[2]+m[3] != ""; offValue().MatchString(value) == isNegated && value != "" {
			return name, true
		}
		key = name
	}
	return key, false
}

// checkSwitch refuses a connection without TLS if the file asks for it under a name that is not supported.
func (s *settings) checkSwitch() {
	if _, isStated := s.entries[protocolKey]; isStated {
		return
	}
	if key, isOn := s.switchOfTLS(); isOn {
		s.refuse(key, fmt.Errorf("it asks for TLS, but is no config of Kafka; set %s to SSL or SASL_SSL", protocolKey))
	}
}
