package javaconf_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/testkit/testsize"
)

// TestAnySyntaxWithAWordForTLSIsRefused draws a word for TLS, its spelling, the syntax around it, and the way to its file.
func TestAnySyntaxWithAWordForTLSIsRefused(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 8))
	pick := func(all ...string) string { return all[r.IntN(len(all))] }
	for range testsize.Of(60, 300) {
		words := strings.Fields(pick("", "use", "sasl", "mutual", "enable") + " " + pick("ssl", "tls", "mtls", "truststore", "key store", "ca cert", "certificate") +
			" " + pick("", "auth", "enabled", "client"))
		for i, word := range words {
			words[i] = pick(strings.ToUpper(word[:1])+word[1:], strings.ToUpper(word))
		}
		name := strings.Join(words, pick("_", "-", "."))
		if name = pick(name, strings.ToLower(name)); r.IntN(3) == 0 {
			name = ""
			for _, word := range words {
				name += word[:1] + strings.ToLower(word[1:])
			}
		}
		ending, syntax, _ := strings.Cut(pick(
			"xml <%s>true</%[1]s>", "xml <a>\n<value>%s</value>\n</a>", "xml <%s/>", `xml <add key="%s" value="true"/>`, "conf %s{\n}", "conf --%s", "conf a{b=%s}",
			"ini [a]\nmode = %s", "ini [%s]", "toml a = { b = [\"%s\"] }", "env BUS_MODE=%s", "env BUS=%s://a:1", "json {\"a\": [{\"name\": \"%s\", \"value\": true}]}",
			"yaml security: %s", "yaml params:\n- name: %s\n  value: true", "yaml a:\n- b\n- %s", "yaml a: !%s b", "yaml a: |\n  b\n  %s", "yaml %s:\n  a: b",
			"yaml mail.inbound.mode: %s", "yaml a: \"b # %s\"", "yaml redis: &a\n  mode: %s\nbus: *a",
		), " ")
		file := "== conf.d/k." + ending + "\n" + fmt.Sprintf(syntax, name) + "\n"
		way := pick("", dotenv+"A=conf.d/k."+ending, dotenv+"APP_CONFIG=conf.d/*", other+"include: conf.d/*."+ending, other+"include: conf.d",
			other+"a: {$ref: 'conf.d/k."+ending+"#/b'}", other+"imports: [{resource: 'conf.d/**/*'}]")
		archive := strings.TrimPrefix(way+"\n"+file, "\n")
		if got, printed := protocolOf(t, archive); got != "refused" && got != "SSL" {
			t.Errorf("%s\ngot %s: %s", archive, got, printed)
		}
	}
}

func TestWordsForTLSThatAreAccountedFor(t *testing.T) {
	const xml, yaml = dotenv + "A=a.xml\n== a.xml\n", dotenv + "A=a.yaml\n== a.yaml\n"
	expectProtocols(t, map[string][]string{"PLAINTEXT": {
		xml + "<!--\n<useSsl/>\n-->\n<classLoader>accessLog</classLoader>", yaml + "a: b # tls\n# ssl: true", yaml + "tls:\n  enabled: false",
		yaml + "redis:\n  tls:\n    mode: mutual_tls", yaml + "topics:\n- tls-events\n- certificates", dotenv + "JWKS_URL=https://b/openid-connect/certs",
		dotenv + "KAFKA_SSL=false\nBUS_MODE=sasl_tls", dotenv + "SECRET_KEY=a8Tls4kQzPw9XcVb2NmLkJhGfDsA", dotenv + "ADMIN_PASSWORD=my-tls",
		java + "input.topic=tls-events\ntransactional.id=tls-1", "== a.properties\nssl.truststore.location=a.jks\nclient.id=tls-test",
		dotenv + "A=a.conf\n== a.conf\n/* a\n  b = sasl_tls */\n// b = mutual-tls\na = b",
	}, "refused": {
		dotenv + "BROKER_URL=kafkas://a:1", xml + "<secure>true</secure>", xml + "<redis/><ssl>true</ssl>", yaml + "tls.mutual: false",
		dotenv + "== .env.local\nKAFKA_TOPIC=a\nBUS_MODE=sasl_tls", dotenv + "== compose.yaml\nservices.app.environment: [KAFKA_TOPIC=a, BUS_MODE=sasl_tls]",
	}})
	if _, printed := protocolOf(t, xml+"<a>\n<useSsl>true</useSsl>\n</a>"); !strings.Contains(printed, "a.xml: line 2: ") {
		t.Errorf("got %s", printed)
	}
}

func TestImportsAreReadOrRefused(t *testing.T) {
	const plain, stated = "\n== conf.d/k.yaml\na: b", "== a.yml\nbootstrap.servers: a:1\nsecurity.protocol: PLAINTEXT\n"
	for _, line := range []string{
		"include: conf.d/*.yaml", "include: [conf.d]", "include: conf.d/k", "a.$ref: conf.d/k.yaml#/a", "app.imports: conf.d/k.yaml", "imports: [{resource: conf.d/*}]",
	} {
		expectProtocols(t, map[string][]string{
			"PLAINTEXT": {nested + line + plain, stated + line},
			"refused":   {nested + line, stated + line + plain + "\nsecurity.protocol: SSL"},
		})
	}
	expectProtocols(t, map[string][]string{"PLAINTEXT": {
		yml + "management.endpoints.web.exposure.include: '*'", yml + "a.$ref: '#/b'", dotenv + "INPUT=data/*.json\n== data/a.json\n{\"ssl\": true}",
	}, "refused": {
		nested + "defaults: [b]\n== b.yaml\nssl: true", nested + "defaults: [{bus: b}]\n== bus/b.yaml\nssl: true",
		nested + "include: ${KSCOPE_UNSET}", nested + "include: conf.d/**/*.yaml" + plain, dotenv + "A=*.properties\n== a.properties" + clientTLS,
	}})
}

const nested = "== a.yml\nkafka.bootstrap.servers: a:1\n"
