package cause

import (
	"strings"

	"github.com/kscope/kscope/internal/lazy"
)

// Library is a client library, or a family of them with the same settings.
type Library string

// The libraries whose settings are known. Texts for Unknown have the settings of Java.
const (
	Unknown     Library = ""
	Java        Library = "java"
	Spring      Library = "spring"
	Librdkafka  Library = "librdkafka"
	KafkaJS     Library = "kafkajs"
	Sarama      Library = "sarama"
	KafkaGo     Library = "kafka-go"
	FranzGo     Library = "franz-go"
	KafkaPython Library = "kafka-python"
	Aiokafka    Library = "aiokafka"
)

// Libraries returns all libraries except Unknown.
func Libraries() []Library {
	return []Library{Java, Spring, Librdkafka, KafkaJS, Sarama, KafkaGo, FranzGo, KafkaPython, Aiokafka}
}

// Name returns the name of the library as its authors write it.
func (l Library) Name() string {
	switch l {
	case Java:
		return "Java"
	case Spring:
		return "Spring"
	}
	return string(l)
}

// Detect returns the library of a client from the name of its software in ApiVersions, or
// else from a client id that the library sets by default. Either can be empty. Spring
// cannot be told from Java in this way.
func (c *Catalog) Detect(software, clientID string) Library {
	for _, s := range c.data().signs {
		if s.software.MatchString(software) {
			return s.library
		}
	}
	for _, s := range c.data().signs {
		if s.clientID.MatchString(clientID) {
			return s.library
		}
	}
	return Unknown
}

// DetectAssignor returns the library that alone has an assignor with a name. Some libraries do not
// send the name of their software.
func (c *Catalog) DetectAssignor(name string) Library {
	for _, s := range c.data().signs {
		if name != "" && s.assignor == name {
			return s.library
		}
	}
	return Unknown
}

// Setting returns the library's form of a setting of the Java client, which is a name or
// NAME=VALUE. It reports false if the library has no such setting. A setting that the
// table lacks is returned unchanged.
func (c *Catalog) Setting(l Library, java string) (string, bool) {
	return c.data().settings.of(l, java)
}

// IsSetting reports whether a name is that of a setting of the Java client that the texts can mark.
func (c *Catalog) IsSetting(name string) bool { return c.data().settings[name] != nil }

// settings has the forms of each setting by its form in Java.
type settings map[string]map[Library]string

func (s settings) of(l Library, java string) (string, bool) {
	own, ok := s[java][l]
	if name, value, hasValue := strings.Cut(java, "="); !ok && hasValue {
		own, ok = s.of(l, name)
		return own + "=" + value, ok
	}
	if !ok {
		return java, true
	}
	return own, own != "-"
}

var marks = lazy.Compile(`\{([a-z][a-z0-9]*(?:\.[a-z0-9]+)*(?:=[^{} ]+)?)\}`)

// Translate replaces the marked settings in a remedy, such as {linger.ms}, with those of
// a library. It leaves out sentences with a setting that the library lacks. The text must
// not contain input, in which braces would be taken for marks.
func (c *Catalog) Translate(text string, l Library) string {
	return c.data().settings.translate(text, l)
}

func (s settings) translate(text string, l Library) string {
	var kept []string
	for _, sentence := range strings.SplitAfter(text, ". ") {
		if s.has(sentence, l) {
			kept = append(kept, sentence)
		}
	}
	return s.replace(strings.TrimSpace(strings.Join(kept, "")), l, true)
}

func (s settings) has(sentence string, l Library) bool {
	for _, mark := range marks().FindAllStringSubmatch(sentence, -1) {
		if _, ok := s.of(l, mark[1]); !ok {
			return false
		}
	}
	return true
}

// replace replaces marks. With both, the first use of a setting also has its Java name.
func (s settings) replace(text string, l Library, both bool) string {
	seen := map[string]bool{}
	return marks().ReplaceAllStringFunc(text, func(mark string) string {
		java := mark[1 : len(mark)-1]
		name, _, _ := strings.Cut(java, "=")
		own, ok := s.of(l, java)
		first := !seen[name]
		seen[name] = true
		switch {
		case !ok:
			return java
		case both && first && !strings.Contains(own, name):
			return own + " (Java: " + name + ")"
		}
		return own
	})
}
