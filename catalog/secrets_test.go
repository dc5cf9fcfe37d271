package catalog

import (
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/schema"
)

// TestSecretsAreFields checks that each line names a field, and that fields whose names
// sound secret have a line.
func TestSecretsAreFields(t *testing.T) {
	c := Builtin()
	left := c.secrets().fields
	for _, e := range c.Messages() {
		fields := map[string]bool{}
		for v := e.Versions().Lo; v <= e.Versions().Hi; v++ {
			m, _, err := c.Schema(e.Name, v, "")
			if err != nil {
				t.Fatal(err)
			}
			addFields(fields, m, m.Fields, "")
		}
		for path := range fields {
			name := path[strings.LastIndex(path, ".")+1:]
			listed := slices.ContainsFunc(left[e.Name], func(s Secret) bool { return s.Path == path })
			if !listed && (c.IsSecretName(name) || slices.Contains([]string{"Hmac", "Salt", "AuthBytes"}, name) || strings.HasSuffix(strings.ToLower(path), ".configs.value")) {
				t.Errorf("%s.%s is not in secrets.txt", e.Name, path)
			}
		}
		for _, s := range left[e.Name] {
			in := s.Path[:strings.LastIndex(s.Path, ".")+1]
			if !fields[s.Path] || s.Named != "" && !fields[in+s.Named] {
				t.Errorf("%s has no %s with a %s", e.Name, s.Path, s.Named)
			}
		}
		delete(left, e.Name)
	}
	for name := range left {
		t.Errorf("%s does not exist", name)
	}
}

// addFields adds the paths of the fields with text or bytes.
func addFields(all map[string]bool, m *schema.Message, fields []*schema.Field, in string) {
	for _, f := range fields {
		if f.Type.IsStruct() {
			addFields(all, m, m.FieldsOf(f), in+f.Name+".")
		} else if f.Type.Elem == "string" || f.Type.Elem == "bytes" || f.Type.Elem == "records" {
			all[in+f.Name] = true
		}
	}
}

func TestSecretSettings(t *testing.T) {
	c := Builtin()
	for name := range c.secrets().known() {
		if c.IsSecretName(name) {
			t.Errorf("%s is in settings.txt", name)
		}
	}
	for name, want := range map[string]bool{
		"ssl.keystore.password":                      true,
		"rsm.config.storage.azure.connection.string": true,
		"my.plugin.auth":                             true,
		"":                                           true,
		"plugin.retention.ms":                        true,
		"listener.name.external.ssl.key.password":                         true,
		"listener.name.external.plugin.retention.ms":                      true,
		"listener.name.external.plain.sasl.jaas.config":                   true,
		"listener.name.external.plain.sasl.server.callback.handler.class": false,
		"listener.name.external.ssl.keystore.location":                    false,
		"retention.ms":                      false,
		"leader.replication.throttled.rate": false,
		"consumer.session.timeout.ms":       false,
		"interval.ms":                       false,
	} {
		if c.IsSecretSetting(name) != want {
			t.Errorf("%q: not %v", name, want)
		}
	}
	if !c.IsHarmlessValue([]byte("DEBUG")) || c.IsHarmlessValue([]byte("DEBUG2")) {
		t.Error("levels of loggers")
	}
}

func TestSecretNames(t *testing.T) {
	c := Builtin()
	for name, want := range map[string]bool{
		"ssl.keystore.password":                                 true,
		"listener.name.external.scram-sha-256.sasl.jaas.config": true,
		"sasl.oauthbearer.assertion.private.key.passphrase":     true,
		"ssl.keystore.key":                                      true,
		"delegation.token.master.key":                           true,
		"ssl.keystore.location":                                 false,
		"retention.ms":                                          false,
		"cleanup.policy":                                        false,
		"sasl.mechanism.inter.broker.protocol":                  false,
	} {
		if c.IsSecretName(name) != want {
			t.Errorf("%s: not %v", name, want)
		}
	}
}
