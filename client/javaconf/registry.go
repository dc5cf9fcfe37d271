package javaconf

import (
	"cmp"
	"crypto/tls"
	"errors"
	"strings"

	"github.com/kscope/kscope/client/sasl"
)

// Registry contains the settings of a schema registry, as Confluent's serializers read them.
type Registry struct {
	URLs     []string
	UserInfo sasl.Secret // USER:PASSWORD for basic authentication; may be empty
	Token    sasl.Secret // for bearer authentication; may be empty
	TLS      *tls.Config
}

const registryPrefix = "schema.registry."

// IsForRegistry reports whether a setting is one of a schema registry.
func IsForRegistry(key string) bool {
	return strings.Contains(key, registryPrefix) || strings.Contains(key, "basic.auth.") || strings.Contains(key, "bearer.auth.")
}

// Registry returns the settings of a schema registry. Those of TLS begin with
// schema.registry.ssl; those of the brokers do not apply.
func (p *Properties) Registry() (Registry, error) {
	all, err := p.resolved()
	if err != nil {
		return Registry{}, err
	}
	s := &settings{Properties: &Properties{name: p.name, entries: map[string]entry{}}, used: map[string]bool{}}
	for key, e := range all.entries {
		name, prefixed := strings.CutPrefix(key, registryPrefix)
		if _, taken := s.entries[name]; prefixed || !taken && IsForRegistry(key) {
			s.entries[name] = e
		}
	}
	r := Registry{URLs: s.list("url"), TLS: s.tls(), Token: sasl.Hide(s.text("bearer.auth.token", ""))}
	const basic, bearer = "basic.auth.credentials.source", "bearer.auth.credentials.source"
	switch s.oneOf(basic, "USER_INFO", "URL", "USER_INFO", "SASL_INHERIT") {
	case "USER_INFO":
		r.UserInfo = sasl.Hide(s.text("basic.auth.user.info", ""))
	case "SASL_INHERIT":
		r.UserInfo = sasl.Hide(all.text("sasl.username", "") + ":" + all.text("sasl.password", ""))
		if r.UserInfo.Reveal() == ":" {
			s.refuse(basic, errors.New("SASL_INHERIT requires sasl.username and sasl.password; or use USER_INFO with basic.auth.user.info"))
		}
	}
	s.oneOf(bearer, "STATIC_TOKEN", "STATIC_TOKEN")
	return r, cmp.Or(s.err, all.err)
}
