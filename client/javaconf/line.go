package javaconf

import (
	"cmp"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

// line is a line of a file in a form that is the same for all styles of names. Applications choose their own names for
// the switches of Kafka, such as KAFKA_USE_TLS and kafka.ssl.enabled. One that is not recognized does little harm: a
// login gets TLS anyway, and so does a port that speaks it.
type line struct {
	candidate
	subject   string // the letters of the key in lower case, after those that name Kafka or a part of a client
	isOfKafka bool   // the key names Kafka
	text      string // the value
}

var (
	nonLetters  = lazy.Compile(`[^a-z]+`)
	kafkaPrefix = lazy.Compile(`^.*(kafka|confluent|redpanda)|^(aws)?msk`)
	clientParts = lazy.Compile(`^(admin|binder|brokers?|client|clusters?|config(uration)?|connection|consumer|net|producer|properties|streams?)+`)

	// The subjects of switches, whose groups capture a negation.
	tlsSwitch  = lazy.Compile(`^(?:security)?(?:use|enable|require|(disable|no))?(?:sasl)?(?:m?tls|ssl|secure)(?:enabled?|required?|mode|on|(disabled?))?$`)
	saslSwitch = lazy.Compile(`^(?:use|enable|(disable|no))?(?:sasl|auth|authentication)(?:enabled?|mode|(disabled?))?$`)
	onValue    = lazy.Compile(`(?i)^(true|yes|on|1)$`)
	offValue   = lazy.Compile(`(?i)^(false|no|off|0|none|disabled?|(sasl_?)?plaintext)$`)

	// tlsProtocol matches a protocol with TLS as the value of a subject, and anywhere after the name that only Kafka has.
	tlsProtocol     = lazy.Compile(`(?i)(^protocol=|security.?protocol\W+)(sasl.?)?(ssl|tls)\b|=sasl_ssl$`)
	certificateName = lazy.Compile(`^(ssl|tls)?(ca|(ca|trusted)?cert(ificates?)?|truststore|keystore)(file|path|location|pem)?$`)
)

func newLine(c candidate) line {
	letters := nonLetters().ReplaceAllString(strings.ToLower(c.section+cmp.Or(c.written, c.name)), "")
	own := kafkaPrefix().ReplaceAllString(letters, "")
	return line{c, clientParts().ReplaceAllString(own, ""), own != letters, strings.Trim(c.value.Reveal(), "\"' \t;,")}
}

func mentionsKafka(text string) bool { return strings.Contains(strings.ToLower(text), "kafka") }

// isSet reports whether the line has a value, even one that cannot be read.
func (l line) isSet() bool { return l.text != "" || l.err != nil }

// switches reports whether the line turns something on, or off. Any value that is not known to mean off turns it on.
func (l line) switches(subject lazy.Regexp) (isOn, isOff bool) {
	m := subject().FindStringSubmatch(l.subject)
	if m == nil || !l.isSet() {
		return false, false
	}
	first, _, _ := strings.Cut(l.text, " ") // a comment can follow
	off := offValue
	if m[1]+m[2] != "" {
		off = onValue
	}
	isOff = l.err == nil && off().MatchString(first)
	return !isOff, isOff
}

// namesTLS reports whether the line has a protocol of Kafka with TLS.
func (l line) namesTLS() bool {
	key := l.written
	if l.isOfKafka && l.subject == "protocol" {
		key = l.subject
	}
	return tlsProtocol().MatchString(key + "=" + l.text)
}
