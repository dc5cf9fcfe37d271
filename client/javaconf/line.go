package javaconf

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/lazy"
)

// line is a line whose key is no known config. Its methods estimate what it is about.
type line struct {
	key, value string
	words      []string // of the key
}

func newLine(key, value string) line { return line{key, value, wordsOf(key)} }

var word = lazy.Compile(`[A-Z]+[a-z]*|[a-z]+`)

// wordsOf returns the words of a name in any style, in lower case.
func wordsOf(name string) []string {
	return strings.Fields(strings.ToLower(strings.Join(word().FindAllString(name, -1), " ")))
}

// vocabulary is a list of words, each between spaces.
type vocabulary string

// has reports whether the list has a word or its singular.
func (v vocabulary) has(word string) bool {
	return strings.Contains(string(v), " "+word+" ") || strings.Contains(string(v), " "+strings.TrimSuffix(word, "s")+" ")
}

// These lists have what is known to be harmless. A word that they lack causes a refusal, and never plain text.
const (
	// subjectWords show that a config of a client is about something other than its transport.
	subjectWords vocabulary = " ack acknowledgement assignment assignor avro backoff backpressure batch binding buffer byte cache class classes commit" +
		" compression concurrency count crcs create creation debug delay delivery deserializer dlq dlt dns eof event factor fail fetch flight gapless" +
		" group guarantee header heartbeat id idempotence interceptor interval isolation jmx json keepalive latest level linger log max" +
		" message metadata metric min ms nagle name observation offset partition partitioner poll prefix queue rack random replica" +
		" replication report retries retry schema serde serializer size signal startup state statistic subject telemetry template thread" +
		" timeout topic topology transaction version "
	// fillerWords say nothing by themselves.
	fillerWords vocabulary = " admin app application auto bootstrap broker cleanup client cloud cluster consumer dev enable enabled" +
		" health host image kafka listener on port prod producer properties quarkus server shutdown spring stream test type use "
	// serviceWords are the parts of applications that have a TLS of their own.
	serviceWords vocabulary = " cookie database datasource db http jwt logging mail management mongo mongodb mysql node postgres redis" +
		" registry session smtp "
	// switchWords make up the name of a switch for security.
	switchWords  vocabulary = " auth authentication disable disabled encrypted encryption mode no require required sasl secure security ssl tls "
	addressWords vocabulary = " addr address addresses dsn endpoint host uri url "
)

var (
	// protocolValue matches a protocol with TLS in Kafka's spelling, and the name of its config.
	protocolValue = lazy.Compile(`(?i:sasl.?ssl|security.?protocol|=\s*ssl($|[\s"',;}]))|\bSSL($|[\s"',}])`)
	// These match any mention of TLS, in the words of a key and in a value.
	tlsKey   = lazy.Compile(`\b(m?(ssl|tls)|\w*(ssl|tls)\b|(ca|pem)\b|(ca|client)?cert(s|ificates?|file|path)?\b|(trust|key) ?store|security ?protocol)`)
	tlsValue = lazy.Compile(`(?i)^\W*(m?tls|ssl|secure|encrypted)(v[\d.]+)?($|[\s"',])|(ssl|tls)[\w"]*\s*(=|:\D)|\.(pem|crt|cer|jks|p12|pfx)\b|-----BEGIN`)
	// securityStem matches words that also have other meanings, such as the encryption of a database.
	securityStem = lazy.Compile(`(?i)secur|encrypt|plain.?text`)

	onValue  = lazy.Compile(`(?i)^(true|t|yes|y|on|1|enabled?|required?|always)$`)
	offValue = lazy.Compile(`(?i)^(false|no|off|0|none|disabled?|(sasl_?)?plaintext)$`)
	negation = lazy.Compile(`\b(no|non|not|without|skip|disabled?|off|insecure|unencrypted|plain ?(text)?)\b|^no|disable`)
	// quantity matches a number, or addresses with ports.
	quantity = lazy.Compile(`^(\d[\d.]*[a-zA-Z]{0,2}|([\w.-]+:\d+[, ]*)+)$`)
)

func (l line) hasWord(v vocabulary) bool { return slices.ContainsFunc(l.words, v.has) }
func (l line) phrase() string            { return strings.Join(l.words, " ") }
func (l line) isOfKafka() bool           { return strings.Contains(strings.ToLower(l.key), "kafka") }
func (l line) hasProtocol() bool         { return protocolValue().MatchString(l.value) }
func (l line) mentionsLogin() bool       { return l.hasWord(" sasl jaas ") }

// isSwitch reports whether the value turns something on or off. A comment or quotes can surround it.
func (l line) isSwitch() bool {
	first, _, _ := strings.Cut(l.value, " ")
	first = strings.Trim(first, `"';,`)
	return onValue().MatchString(first) || offValue().MatchString(first)
}

// turnsOff reports whether the line turns off what its key mentions.
func (l line) turnsOff() bool {
	if negation().MatchString(l.phrase()) {
		return onValue().MatchString(l.value)
	}
	return offValue().MatchString(l.value)
}

// isOnlySwitch reports whether the key only names a switch. One that turns a part of TLS off, such as the verification,
// shows that TLS is on.
func (l line) isOnlySwitch() bool {
	if l.hasWord(" enable enabled ") && !l.mentionsTLS() {
		return true
	}
	words := l.words
	if len(words) > 1 && words[0] != "verify" && l.hasWord(" ssl tls ") {
		words = words[1:] // the prefix
	}
	return !slices.ContainsFunc(words, func(word string) bool { return !switchWords.has(word) && !fillerWords.has(word) })
}

// isName reports whether the value is the name of a topic or a group, which can have any word, as can its key.
func (l line) isName() bool { return l.hasWord(" topic group ") && !l.isSwitch() }

func (l line) mentionsTLS() bool {
	if tlsValue().MatchString(l.value) {
		return true
	}
	return !l.isName() && (tlsKey().MatchString(l.phrase()) || l.isSwitch() && securityStem().MatchString(l.key))
}

func (l line) mentionsSecurity() bool {
	return !l.isName() && securityStem().MatchString(l.key)
}

// isHarmless reports whether the line is about something other than the transport.
func (l line) isHarmless() bool {
	if l.hasWord(subjectWords) || quantity().MatchString(l.value) && !l.isSwitch() {
		return true
	}
	isOther := func(word string) bool { return !fillerWords.has(word) }
	return !slices.ContainsFunc(l.words, isOther) && !securityStem().MatchString(l.value) && !strings.Contains(l.value, "://")
}

// belongsTo reports whether the line is about a service other than Kafka: a well-known one, or one of those given.
func (l line) belongsTo(services [][]string) bool {
	if l.isOfKafka() {
		return l.hasWord(" registry logging management ")
	}
	if strings.Contains(strings.ToLower(l.value), "kafka") || strings.Contains(l.phrase(), "security protocol") {
		return false
	}
	isOfSpring := strings.HasPrefix(l.key, "server.ssl.") || strings.HasPrefix(l.key, "spring.ssl.bundle.")
	return isOfSpring || l.hasWord(serviceWords) || slices.ContainsFunc(services, func(first []string) bool {
		return len(first) < len(l.words) && slices.Equal(first, l.words[:len(first)])
	})
}
