package javaconf

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/lazy"
)

// springKey matches a setting of Spring Boot or of its binder for Kafka: the kind of client, if
// any, and the rest of the name.
var springKey = lazy.Compile(`^spring\.(?:kafka|cloud\.stream\.kafka\.binder)\.(?:(admin|producer|consumer|streams)\.)?(.+)$`)

// springNames returns Kafka's names for Spring's, which are in lower case and without the dashes
// and underscores that Spring ignores.
func springNames() map[string]string {
	return map[string]string{
		"bootstrapservers":             bootstrapKey,
		"brokers":                      bootstrapKey,
		"clientid":                     "client.id",
		"security.protocol":            protocolKey,
		"ssl.keypassword":              "ssl.key.password",
		"ssl.keystorecertificatechain": "ssl.keystore.certificate.chain",
		"ssl.keystorekey":              "ssl.keystore.key",
		"ssl.keystorelocation":         "ssl.keystore.location",
		"ssl.keystorepassword":         "ssl.keystore.password",
		"ssl.keystoretype":             "ssl.keystore.type",
		"ssl.protocol":                 "ssl.protocol",
		"ssl.truststorecertificates":   "ssl.truststore.certificates",
		"ssl.truststorelocation":       "ssl.truststore.location",
		"ssl.truststorepassword":       "ssl.truststore.password",
		"ssl.truststoretype":           "ssl.truststore.type",
	}
}

// springName returns Kafka's name for a setting of Spring. A lower rank takes precedence. As for
// Spring's own admin client, that is admin, then the common settings; those of other clients
// fill the gaps. In each group, properties.* comes first.
func springName(key string) (name string, rank int, ok bool) {
	m := springKey().FindStringSubmatch(strings.NewReplacer(".[", ".", "[", ".", "]", "").Replace(key))
	if m == nil {
		return "", 0, false
	}
	rank = 2 * slices.Index([]string{"admin", "", "producer", "consumer", "streams"}, m[1])
	for _, prefix := range []string{"properties.", "configuration."} {
		if name, ok := strings.CutPrefix(m[2], prefix); ok {
			return name, rank, true
		}
	}
	name, ok = springNames()[relaxed(m[2])]
	return name, rank + 1, ok
}

// relaxed returns a name in the form in which Spring compares it.
func relaxed(name string) string {
	return strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))
}

// placeholder matches ${NAME} and ${NAME:default}, innermost first.
var placeholder = lazy.Compile(`\$\{([^{}:]+)(:[^{}]*)?\}`)

// Limits of placeholders, which can refer to each other.
const (
	maxPlaceholderDepth = 8
	maxExpanded         = 1 << 20 // bytes
)

// springValue returns the entry with Spring's placeholders and locations resolved.
func (p *Properties) springValue(name string, e entry) entry {
	value := e.value.Reveal()
	for range maxPlaceholderDepth {
		size := len(value)
		value = placeholder().ReplaceAllStringFunc(value, func(ref string) string {
			v, err := p.lookUp(placeholder().FindStringSubmatch(ref))
			if size += len(v); size > maxExpanded {
				v, err = "", fmt.Errorf("the placeholders expand to more than %d bytes", maxExpanded)
			}
			e.err = cmp.Or(e.err, err)
			return v
		})
	}
	if strings.HasSuffix(name, ".location") {
		if rest, ok := strings.CutPrefix(value, "classpath:"); ok { // the file of the settings is at its root
			value = filepath.Join(filepath.Dir(p.name), rest)
		}
		value = strings.TrimPrefix(strings.TrimPrefix(value, "file://"), "file:")
	}
	e.value = sasl.Hide(value)
	return e
}

// lookUp returns the value of a placeholder from the environment, the file or its default.
func (p *Properties) lookUp(match []string) (string, error) {
	name := match[1]
	for _, variable := range []string{name, strings.ToUpper(strings.NewReplacer(".", "_", "-", "_").Replace(name))} {
		if v, ok := os.LookupEnv(variable); ok {
			return v, nil
		}
	}
	if v, ok := p.Get(name); ok {
		return v, nil
	}
	if otherwise, ok := strings.CutPrefix(match[2], ":"); ok {
		return otherwise, nil
	}
	return "", fmt.Errorf("the placeholder %s is neither an environment variable nor a config", name)
}

// springLogin converts spring.kafka.jaas.* to sasl.jaas.config, unless that is set.
func (p *Properties) springLogin() {
	const prefix = "spring.kafka.jaas."
	enabled, _ := p.Get(prefix + "enabled")
	if _, ok := p.entries[jaasKey]; ok || enabled != "true" {
		return
	}
	login, text := p.entries[prefix+"enabled"], "LoginModule required"
	for _, key := range p.Keys() {
		if option, ok := strings.CutPrefix(key, prefix+"options."); ok {
			e := p.springValue(key, p.entries[key])
			login.err = cmp.Or(login.err, e.err)
			text += fmt.Sprintf(` %s="%s"`, option, strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(e.value.Reveal()))
		}
		if strings.HasPrefix(key, prefix) {
			delete(p.entries, key)
		}
	}
	login.value, login.written = sasl.Hide(text+";"), prefix+"options"
	p.entries[jaasKey] = login
}
