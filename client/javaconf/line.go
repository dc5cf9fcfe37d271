package javaconf

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/text/prose/near"
)

// line is a line whose key is no known config. Its methods estimate what it is about.
type line struct {
	key, value string
	words      []string // of the key
	own        []string // those after the last mention of Kafka; the others can be any name
}

func newLine(key, value string) line {
	l := line{key: key, value: strings.TrimSpace(value), words: wordsOf(key)}
	l.own = l.words
	for i, word := range l.words {
		if strings.Contains(word, "kafka") && i+1 < len(l.words) {
			l.own = l.words[i+1:]
		}
	}
	return l
}

// wordsOf returns the words of a name in any style, in lower case. A word is S3, or capitals with the small letters after them.
func wordsOf(name string) []string {
	all := make([]string, 0, len(name)/2) // so that it rarely grows
	for start, end := 0, 0; start < len(name); start = max(end, start+1) {
		for end = start; end < len(name) && 'A' <= name[end] && name[end] <= 'Z'; {
			end++
		}
		for end < len(name) && 'a' <= name[end] && name[end] <= 'z' {
			end++
		}
		if strings.HasPrefix(name[start:], "s3") || strings.HasPrefix(name[start:], "S3") {
			end = start + len("s3")
		}
		if end > start {
			all = append(all, strings.ToLower(name[start:end]))
		}
	}
	return all
}

// vocabulary is a list of words, each between spaces.
type vocabulary string

// has reports whether the list has a word or its singular.
func (v vocabulary) has(word string) bool {
	return strings.Contains(string(v), " "+word+" ") || strings.Contains(string(v), " "+strings.TrimSuffix(word, "s")+" ")
}

// covers reports whether the list has all words.
func (v vocabulary) covers(words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !v.has(word) })
}

// These lists have what is known to be harmless. A word that they lack causes a refusal, and never plain text.
const (
	// subjectWords show that a config of a client is about something other than its transport.
	subjectWords vocabulary = " ack acknowledgement assignment assignor avro backoff backpressure batch beginning binding buffer byte cache class classes commit" +
		" compression concurrency count crcs create creation debug delay delivery deserializer dlq dlt dns earliest eof event factor fail fetch flight gapless" +
		" group guarantee header heartbeat id idempotence interceptor interval isolation jmx json keepalive latest level linger log max" +
		" message metadata metric min ms nagle name observation offset partition partitioner payload pii poll prefix queue rack random replica" +
		" replication report retention retries retry schema serde serializer size signal startup state statistic subject suffix telemetry template thread" +
		" timeout topic topology transaction version "
	// fillerWords say nothing by themselves.
	fillerWords vocabulary = " admin app application auto bootstrap broker cleanup client cloud cluster consumer dev enable enabled env environment" +
		" health host image kafka listener namespace on port prod producer properties quarkus server shutdown spring stage stream test type use "
	// nameWords end a key whose value is a name within Kafka.
	nameWords vocabulary = " topic group id "
	// checkWords show that a switch only says how TLS would check the broker.
	checkWords vocabulary = " check hostname insecure reject skip validate validation verification verify "
	// A switch for security has one of the securityWords, and otherwise switchWords.
	securityWords vocabulary = " auth authentication encrypted encryption sasl secure security ssl tls "
	switchWords   vocabulary = " disable disabled enable enabled mode no on protocol require required use "
	// transportWords name the connection itself.
	transportWords vocabulary = " conn connection net network socket transport "
)

var (
	// protocolValue matches a protocol with TLS that only Kafka has, and the name of its config.
	protocolValue = lazy.Compile(`(?i)sasl.?ssl|security.?protocol`)
	// These match any mention of TLS or a login, in the words of a name and in a value.
	tlsName   = lazy.Compile(`\b(m?(ssl|tls)|\w*(ssl|tls)\b|(ca|pem)\b|(ca|client)?cert(s|ificates?|file|path)?\b|(trust|key) ?store|security ?protocol)`)
	tlsValue  = lazy.Compile(`(?i)^\W*(m?tls|ssl|secure|encrypted)([v_][\d._]+)?($|[\s"',;])|(ssl|tls)[\w"]*\s*(=|:\D)|[=:\s]ssl($|[\s"',;}])`)
	certValue = lazy.Compile(`(?i)\.(pem|crt|cer|jks|p12|pfx)\b|-----BEGIN`)
	loginName = lazy.Compile(`\b(sasl|jaas|iam|user ?name|user$|pass(word|wd)?|secret|credentials?|(api|access|private) ?key|connection ?string|token$)\b`)
	// vendorName matches the other names under which applications know Kafka.
	vendorName = lazy.Compile(`\b(msk|confluent|redpanda)\b`)
	// securityStem matches words that also have other meanings, such as the encryption of a database.
	securityStem = lazy.Compile(`(?i)secur|encrypt|(plain|clear).?text`)
	modeName     = lazy.Compile(`(ssl|tls) ?mode`)
	plainStem    = lazy.Compile(`(?i)un(secur|encrypt)|(plain|clear).?text`)

	onValue       = lazy.Compile(`(?i)^(true|t|yes|y|on|1|enabled?|required?|always)$`)
	offValue      = lazy.Compile(`(?i)^(false|no|off|0|none|disabled?|(sasl_?)?plaintext)$`)
	negation      = lazy.Compile(`\b(no|not|without|skip)\b|\bno(ssl|tls|secur)|disable`)
	variableValue = lazy.Compile(`^[A-Z]+(_[A-Z\d]+)+(=|$)`)
	versionedName = lazy.Compile(`^[\w.-]+[._-]v\d+$`)
	// quantity matches a number, or addresses with ports.
	quantity = lazy.Compile(`^(\d[\d.]*[a-zA-Z]{0,2}|([\w.-]+:\d+[, ]*)+)$`)
	// ownOfFramework matches configs for Kafka that a framework does not pass to its clients.
	ownOfFramework = lazy.Compile(`^(spring\.kafka\.listener|(%\w+\.)?quarkus\.kafka\.devservices)\.`)
)

func mentionsKafka(text string) bool { return strings.Contains(strings.ToLower(text), "kafka") }

func phrase(words []string) string { return strings.Join(words, " ") }

func (l line) hasWord(v vocabulary) bool { return slices.ContainsFunc(l.words, v.has) }
func (l line) hasProtocol() bool         { return protocolValue().MatchString(l.value) }

func (l line) endsWith(v vocabulary) bool { return len(l.words) > 0 && v.has(l.words[len(l.words)-1]) }

// isOfKafka reports whether the key or the value mentions Kafka, or a config that only Kafka has.
func (l line) isOfKafka() bool {
	return mentionsKafka(l.key) || mentionsKafka(l.value) || l.hasProtocol() || protocolValue().MatchString(l.key)
}

// isOwn reports whether the line is about Kafka or a role of its clients, or is a switch that names nothing else.
func (l line) isOwn() bool {
	return l.isOfKafka() || l.mentions(vendorName, false) || l.hasWord(roleWords) || l.isOnlySwitch() || strings.Contains(l.key, "mp.messaging.")
}

// isSwitch reports whether the value turns something on or off. A comment or quotes can surround it.
func (l line) isSwitch() bool {
	first, _, _ := strings.Cut(l.value, " ")
	first = strings.Trim(first, `"';,`)
	return onValue().MatchString(first) || offValue().MatchString(first)
}

// turnsOff reports whether the line turns off what its key mentions. A negation before the word kafka can also be a name.
func (l line) turnsOff() bool {
	if negation().MatchString(phrase(l.own)) {
		return onValue().MatchString(l.value)
	}
	return offValue().MatchString(l.value) && !negation().MatchString(phrase(l.words))
}

// isOnlySwitch reports whether the key only names a switch. One that turns a part of TLS off, such as the verification,
// shows that TLS is on.
func (l line) isOnlySwitch() bool {
	i := slices.IndexFunc(l.own, securityWords.has)
	return i >= 0 && (fillerWords + switchWords + transportWords).covers(l.own[:i]) && switchWords.covers(l.own[i+1:])
}

// namesVariable reports whether the value begins with the name of a variable, as in a list of them.
func (l line) namesVariable() bool { return variableValue().MatchString(l.value) }

// mentions reports whether an expression matches the words of the key, or with hasValue those of the value. The name of
// a topic or a group can have any word.
func (l line) mentions(words lazy.Regexp, hasValue bool) bool {
	return words().MatchString(phrase(l.words)) || hasValue && !l.endsWith(nameWords) && words().MatchString(phrase(wordsOf(l.value)))
}

func (l line) mentionsLogin() bool { return l.mentions(loginName, l.namesVariable()) }

func (l line) mentionsTLS() bool {
	isTypo := func(word string) bool { return len(word) > 2 && near.Best(word, []string{"ssl", "tls"}) != "" }
	return l.hasProtocol() || tlsValue().MatchString(l.value) || certValue().MatchString(l.value) ||
		l.mentions(tlsName, l.isOfKafka() || l.namesVariable()) ||
		l.isSwitch() && (securityStem().MatchString(l.key) || slices.ContainsFunc(l.words, isTypo))
}

// namesTransport is mentionsTLS without the word security, which is more often about the users of an application.
func (l line) namesTransport() bool {
	return newLine(strings.Replace(dotted(l.key), "security", "", 1), l.value).mentionsTLS() || l.hasWord(" protocol transport ")
}

// asksForTLS reports whether the line turns TLS on, and does not only say how it would work.
func (l line) asksForTLS() bool {
	namesConfig := strings.HasSuffix(l.key, ".tls-configuration-name") && l.value != "" // of Quarkus
	if l.hasProtocol() || tlsValue().MatchString(l.value) || namesConfig {
		return true
	}
	if l.hasWord(" ssl tls ") && onValue().MatchString(l.value) && !l.turnsOff() && !l.hasWord(checkWords) {
		return true
	}
	if l.switchesEncryptionOn() {
		return true
	}
	words := l.words
	if mentionsKafka(l.value) && l.namesVariable() { // its value is on another line
		words = wordsOf(l.value)
	}
	for len(words) > 1 && switchWords.has(words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	last := phrase(words[max(len(words)-1, 0):])
	return (strings.HasSuffix(last, "ssl") || strings.HasSuffix(last, "tls") || securityWords.has(last) && securityStem().MatchString(last)) && !l.turnsOff()
}

// switchesEncryptionOn reports whether the line is a switch that turns encryption on, or plain text off. It does so whatever
// else its key has, unless that is known to be another subject.
func (l line) switchesEncryptionOn() bool {
	name := phrase(l.own)
	isAbout := securityStem().MatchString(name) || modeName().MatchString(name)
	if !l.isSwitch() || !isAbout || l.hasWord(checkWords) || slices.ContainsFunc(l.own, subjectWords.has) {
		return false
	}
	return l.turnsOff() == plainStem().MatchString(name)
}

// isHarmless reports whether a line about Kafka is about something other than the transport.
func (l line) isHarmless() bool {
	if slices.ContainsFunc(l.own, subjectWords.has) || ownOfFramework().MatchString(l.key) || quantity().MatchString(l.value) && !l.isSwitch() {
		return true
	}
	hasMore := strings.HasSuffix(phrase(l.words), "properties") // its value has further configs, or names their file
	return (fillerWords.covers(l.words) || l.namesTopic()) && !hasMore && !securityStem().MatchString(l.value) && !strings.Contains(l.value, "://")
}

// namesTopic reports whether the value is a name with a version, or only repeats the key, as in orders: orders.
func (l line) namesTopic() bool {
	return versionedName().MatchString(l.value) || l.value != "" && slices.Equal(wordsOf(l.value), l.own)
}

// isOfRegistry reports whether the line is a config for the connection to a schema registry.
func (l line) isOfRegistry() bool {
	_, rest, ok := strings.Cut(phrase(l.own), "schema registry ")
	return ok && !l.hasProtocol() && !slices.ContainsFunc(strings.Fields(rest), (roleWords+"bootstrap broker ").has)
}
