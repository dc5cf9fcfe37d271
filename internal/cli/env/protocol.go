package env

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/client/javaconf"
)

func hasTLS(protocol string) bool { return strings.HasSuffix(protocol, "SSL") }

// decidesTLS reports whether a flag turns TLS on or off.
func (f *ConnectFlags) decidesTLS() bool { return f.plaintext || f.tlsFlag() != "" }

// protocolOf returns the security.protocol of a file as it is written, or "". Flags can decide what the file leaves
// unclear, but they do not repair an invalid value.
func (f *ConnectFlags) protocolOf(p *javaconf.Properties) (string, error) {
	p.SetMechanism(f.sasl)
	protocol, err := p.Protocol()
	if errors.Is(err, javaconf.ErrUnclear) && f.decidesTLS() {
		return protocol, nil
	}
	return protocol, withDecidingFlags(err)
}

func withDecidingFlags(err error) error {
	if errors.Is(err, javaconf.ErrUnclear) {
		return fmt.Errorf("%w, or add --tls or --plaintext", err)
	}
	return err
}

// overrideProtocol applies the flags to the protocol of the file.
func (f *ConnectFlags) overrideProtocol(p *javaconf.Properties, written string) error {
	l := client.Listener{TLS: hasTLS(written), SASL: strings.HasPrefix(written, "SASL_")}
	source := f.tlsFlag()
	switch {
	case f.plaintext && source != "":
		return fmt.Errorf("expected either --plaintext or %s", source)
	case f.plaintext:
		l.TLS, source = false, "--plaintext"
	case source != "":
		l.TLS = true
	}
	if f.sasl != "" { // it replaces the mechanism
		l.SASL, source = false, "--sasl"
	}
	if source != "" && !(hasTLS(written) && l.Protocol() == written) {
		p.Set("security.protocol", l.Protocol(), source)
	}
	return nil
}

// recorded is the value of a flag that also keeps those that it replaces.
type recorded struct {
	pflag.Value
	all *[]string
}

// Set implements pflag.Value.
func (r recorded) Set(text string) error {
	*r.all = append(*r.all, text)
	return r.Value.Set(text)
}

// KeepValues makes a flag append each of its values to a list.
func KeepValues(flag *pflag.Flag, all *[]string) { flag.Value = recorded{flag.Value, all} }

// single is the value of a flag that no other may replace.
type single struct {
	pflag.Value
	first *string
}

// Set implements pflag.Value.
func (s *single) Set(text string) error {
	if s.first != nil && *s.first != text {
		return fmt.Errorf("it already has the value %q, and one applies to the whole command", *s.first)
	}
	s.first = &text
	return s.Value.Set(text)
}

// Once makes it an error to repeat some flags with other values. Without it, only the last one counts.
func Once(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		flag := flags.Lookup(name)
		flag.Value = &single{Value: flag.Value}
	}
}

// checkLostFlags returns an error for plain text if a flag that can turn TLS on has no effect: it is repeated, or empty
// as with an unset variable of the shell.
func (f *ConnectFlags) checkLostFlags(cfg client.Config) error {
	if cfg.TLS != nil || f.plaintext {
		return nil
	}
	if slices.ContainsFunc(f.files, func(name string) bool { return name != f.files[0] }) {
		return withDecidingFlags(fmt.Errorf("only the last --command-config is read, %w; name one file", javaconf.ErrUnclear))
	}
	canHaveTLS := func(text string) bool {
		return text != f.servers[len(f.servers)-1] && (!strings.Contains(text, ":") || client.ListenerOf(text).TLS) // it can be a named cluster
	}
	if len(f.servers) > 1 && slices.ContainsFunc(f.servers[:len(f.servers)-1], canHaveTLS) {
		return withDecidingFlags(fmt.Errorf("only the last --bootstrap-server is used, %w; name one cluster", javaconf.ErrUnclear))
	}
	if f.cmd.Flags().Changed("plaintext") {
		return errors.New("--plaintext=false rules out plain text, but nothing turns TLS on; add --tls")
	}
	for _, name := range []string{"command-config", "ca", "cert", "key", "sni", "tls-key-log"} {
		if flag := f.cmd.Flags().Lookup(name); flag != nil && flag.Changed && flag.Value.String() == "" {
			return withDecidingFlags(fmt.Errorf("--%s is empty, %w; give it a value", name, javaconf.ErrUnclear))
		}
	}
	return nil
}

// checkLogin returns an error if --sasl would reveal a secret, and nothing has asked for a login without TLS. The
// protocol PLAINTEXT has not, because it is that of a connection without a login. It records a consent that is only
// in the address, because suggested commands have addresses without schemes.
func (f *ConnectFlags) checkLogin(cfg client.Config, written string) error {
	name := strings.ToUpper(f.sasl)
	switch {
	case cfg.TLS != nil, !slices.Contains(mechanisms(), name), name == "GSSAPI", strings.HasPrefix(name, "SCRAM-"):
	case f.plaintext, f.cmd.Flags().Changed("tls"), written == "SASL_PLAINTEXT":
	case client.ListenerOf(cmp.Or(f.Bootstrap, f.cmd.Flags().Arg(0))).Protocol() == "SASL_PLAINTEXT":
		f.schemeConsents = true
	default:
		return fmt.Errorf("--sasl %s would send the password or token without encryption; add --tls, or --plaintext to allow that", name)
	}
	return nil
}

// checkRegistry returns an error for a registry whose URL has no scheme, and so would get http, although it has
// credentials or certificates.
func checkRegistry(r javaconf.Registry) error {
	hasLogin := r.HasLogin() || strings.Contains(strings.Join(r.URLs, ","), "@")
	hasCertificates := r.TLS != nil && (r.TLS.RootCAs != nil || len(r.TLS.Certificates) > 0)
	if (hasLogin || hasCertificates) && slices.ContainsFunc(r.URLs, lacksScheme) {
		return errors.New("with a login or a certificate, the URL must begin with https://, or with http:// for no encryption")
	}
	return nil
}
