package env

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/base/lazy"
)

// The file of --command-config is often that of an application, and then has more than a way to connect.

// pipedConfig is a file of --command-config that can be read only once.
type pipedConfig struct {
	name string
	*javaconf.Properties
}

// loadConfig reads a file of --command-config. The connection and the registry both need it, so it keeps the contents of a pipe.
func (a *Env) loadConfig(name string) (*javaconf.Properties, error) {
	if name == a.piped.name {
		return a.piped.Properties, nil
	}
	p, err := javaconf.Load(name)
	if info, _ := os.Stat(name); err == nil && info != nil && !info.Mode().IsRegular() {
		a.piped = pipedConfig{name, p}
	}
	return p, err
}

// load reads the settings of the connection, and sets Group.
func (f *ConnectFlags) load() (*javaconf.Properties, error) {
	if f.File == "" {
		return &javaconf.Properties{}, nil
	}
	p, err := f.app.loadConfig(f.File)
	if err != nil {
		return nil, fmt.Errorf("--command-config: %w", err)
	}
	if f.Name == "" {
		f.Group, f.application = groupIn(p), p
	}
	if f.fallback == nil {
		return p, nil
	}
	protocol, err := f.protocolOf(p)
	if _, ok := p.Translate().Get("security.protocol"); !ok {
		protocol = "" // it only shows a login
	}
	switch {
	case err != nil:
		return nil, err
	case protocol != "" && !hasTLS(protocol) && f.fallbackTLS && !f.decidesTLS():
		return nil, fmt.Errorf("%s has the protocol %s, but the cluster %s has TLS; add --tls or --plaintext", f.File, protocol, f.fallback.Name)
	case protocol != "":
		return p, nil
	}
	// Applications often take their credentials from elsewhere. The cluster must not be asked without its TLS.
	f.app.NoteOnFailure("%s has no security.protocol, so the connection has the configs of the cluster %s", f.File, f.fallback.Name)
	f.Name, f.File, f.fallback = f.fallback.Name, f.fallback.File, nil
	return f.load()
}

// Application returns the configs in the file of --command-config, or nil without one. It reads the file unless Config has.
func (f *ConnectFlags) Application() (*javaconf.Properties, error) {
	if f.application != nil || f.File == "" || f.Name != "" {
		return f.application, nil
	}
	p, err := f.app.loadConfig(f.File)
	if err != nil {
		return nil, fmt.Errorf("--command-config: %w", err)
	}
	return p, nil
}

// groupSetting matches the settings with the consumer group of Kafka's clients, Streams, Spring, Quarkus and .env.
var groupSetting = lazy.Compile(`^((%prod\.)?kafka\.|spring\.kafka\.((consumer|streams)\.)?(properties\.)?)?` +
	`(group|application)([.-]id|Id)$|KAFKA_(CONSUMER_)?GROUP(_ID)?$`)

// groupIn returns the only consumer group in some settings, or "".
func groupIn(p *javaconf.Properties) (group string) {
	for _, key := range p.Keys() {
		value, _ := p.Get(key)
		value = strings.TrimSpace(value)
		switch {
		case !groupSetting().MatchString(key) || value == "":
		case strings.Contains(value, "${"), group != "" && group != value:
			return "" // only the application knows which name it uses
		default:
			group = value
		}
	}
	return group
}

// chooseClientID returns the client id of requests, given that of the file. With the id of an application, an observer
// would use up its quota, and its reads would look like those of the application.
func (f *ConnectFlags) chooseClientID(configured string) string {
	const own = "kscope"
	if f.Observes && f.Name == "" {
		configured = ""
	}
	return cmp.Or(f.clientID, configured, own)
}
