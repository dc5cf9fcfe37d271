package javaconf

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/client/sasl"
)

// Applications also take configs from the environment and from other files. Unless kscope follows such a source or rules
// it out as Spring Boot does, its lines about Kafka and TLS are rivals.

// dotted returns the name of the config for a variable.
func dotted(variable string) string { return strings.ReplaceAll(strings.ToLower(variable), "_", ".") }

// rivalVariables returns the variables of the environment that can replace the lines of the file.
func (p *Properties) rivalVariables() (all []rival) {
	if p.isOfClient() {
		return nil
	}
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, value, _ := strings.Cut(variable, "=")
		_, isInFile := p.entries[name]
		l := newLine(name, value)
		if (isInFile || mentionsKafka(name) || l.isOnlySwitch() || strings.Contains(value, "-D") && l.hasProtocol()) && l.mentionsTLS() {
			e := entry{value: sasl.Hide(value), where: "$" + name, line: 1}
			all = append(all, rival{name, e, errors.New("the application can take it from the environment")})
		}
	}
	return all
}

// addRivalFiles records the lines of the files such as application-prod.yml beside the file.
func (p *Properties) addRivalFiles() {
	dir := filepath.Dir(filesAround(p.name, nil, true).ownName)
	for _, folder := range []string{dir, filepath.Join(dir, "config")} {
		files, _ := os.ReadDir(folder) // it is optional
		for _, file := range files {
			name := filepath.Join(folder, file.Name())
			if strings.HasPrefix(file.Name(), "application") && slices.Contains(applicationEndings(), filepath.Ext(name)) && name != filepath.Clean(p.name) {
				p.addRivalFile(name)
			}
		}
	}
}

func (p *Properties) addRivalFile(name string) {
	documents, err := applicationFiles{hasFolder: true}.documents(new(Properties), name)
	if err != nil {
		p.doubt(name, "", errors.New("the application can read this file, and kscope cannot"))
	}
	for _, d := range documents {
		for _, v := range d.values {
			if l := newLine(v.key, v.text); l.isOfKafka() && l.mentionsTLS() {
				e := entry{value: sasl.Hide(v.text), where: d.place(v.line), line: v.line}
				p.rivals = append(p.rivals, rival{v.key, e, errors.New("the application can read this file too")})
			}
		}
	}
}
