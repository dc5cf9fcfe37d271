package javaconf

import (
	"fmt"
	"slices"

	"github.com/kscope/kscope/internal/base/lazy"
)

// foreignFormats are the config formats of other programs, with an expression for one of their names.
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
	return mentionsKafka(key) || !p.hasSections
}
