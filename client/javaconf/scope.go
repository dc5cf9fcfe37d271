package javaconf

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/lazy"
)

// sectionHeader matches the line that begins a table of TOML or a section of an INI file, and captures its name.
var sectionHeader = lazy.Compile(`^\[\[?\s*([\w"'][^\[\]=,]*)\]\]?\s*([;#].*)?$`)

// sectionAfter returns the prefix of the keys that follow a line, given that of the keys before it.
func sectionAfter(v leaf, before string) string {
	if m := sectionHeader().FindStringSubmatch(v.key + " " + v.text); m != nil {
		return strings.TrimSpace(m[1]) + "."
	}
	return before
}

// addFlags adds the options about TLS that a value has without an equals sign. They are on, unless the next word says otherwise.
func (p *part) addFlags(l rawLine) {
	words := strings.FieldsFunc(l.value, func(r rune) bool { return strings.ContainsRune(" \t\n,;\"'[]", r) })
	for i, word := range words {
		name, value := strings.TrimLeft(word, "-"), "true"
		if name == word || strings.Contains(name, "=") || !newLine(name, value).mentionsTLS() {
			continue
		}
		if i+1 < len(words) && offValue().MatchString(words[i+1]) {
			value = words[i+1]
		}
		p.lines = append(p.lines, rawLine{key: name, value: value, where: l.where})
	}
}

// scope decides whose TLS the lines of a part are about.
type scope struct {
	isOfKafka bool       // any line can be about Kafka, unless it names one of the services
	services  vocabulary // without those whose names the part uses for a client of Kafka
}

// scopeOf returns the scope of a part. The given file has its own check, and a variable has no other lines around it.
func (v *survey) scopeOf(p part) scope {
	if p.file == "" || p.file == v.parts[0].file {
		return scope{false, serviceWords}
	}
	target := normalized(v.target)
	if target == nil {
		target = normalized(v.entries[bootstrapKey].value.Reveal())
	}
	isOfKafka, services := p.isReferenced, string(serviceWords)
	for _, l := range p.lines {
		hasTarget := slices.ContainsFunc(target, func(address string) bool { return strings.Contains(strings.ToLower(l.value), address) })
		isOfKafka = isOfKafka || hasTarget || mentionsKafka(l.section+l.key+" "+l.value)
		if strings.EqualFold(strings.Trim(l.value, `"' `), "kafka") || addressKey().MatchString(flat(l.key)) {
			for _, word := range wordsOf(l.section + l.key) {
				services = strings.Replace(services, " "+word+" ", " ", 1)
			}
		}
	}
	return scope{isOfKafka, vocabulary(services)}
}

// endsInSetting reports whether the key is a security setting of Kafka's clients, in any style and after any prefix.
func (l line) endsInSetting() bool {
	for i := range l.words {
		if isSecuritySetting(strings.Join(l.words[i:], ".")) {
			return true
		}
	}
	return false
}
