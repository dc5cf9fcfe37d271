package javaconf

import (
	"errors"
	"io/fs"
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

// addUnreadFiles records the lines of the files beside an application's own that kscope has not read.
func (p *Properties) addUnreadFiles(files applicationFiles) {
	p.rivals = append(p.rivals, p.linesBeside(".env", "bootstrap*", "config/*/application*")...)
	if i := strings.LastIndex(files.stem, "-"); i > 0 { // with spring.config.name, the rest is a profile
		p.rivals = append(p.rivals, p.linesOf(filepath.Join(files.folders[0], files.stem[:i]+files.endings[0]))...)
	}
	isRead := func(r rival) bool { return p.entries[r.name].where == r.where }
	others := slices.DeleteFunc(p.linesBeside("application*"), isRead)
	_, hasCondition := p.entries["spring.profiles"] // in the only document, it may be meant to activate a profile
	if p.isOfSpring && !(hasCondition && len(files.own) == 1) {
		p.inactive = append(p.inactive, others...)
	} else {
		p.rivals = append(p.rivals, others...)
	}
}

// linesBeside returns the rivals in the other files that match some patterns, in the folder of the file and in config.
func (p *Properties) linesBeside(patterns ...string) (all []rival) {
	own := filesAround(p.name, nil, true).ownName
	dir := os.DirFS(filepath.Dir(own))
	for _, pattern := range patterns {
		near, _ := fs.Glob(dir, pattern) // the patterns are valid
		below, _ := fs.Glob(dir, "config/"+pattern)
		for _, match := range slices.Concat(near, below) {
			name := filepath.Join(filepath.Dir(own), match)
			info, err := os.Stat(name) // .env can be a virtual environment of Python
			isConfig := slices.Contains(applicationEndings(), filepath.Ext(name)) || match == ".env"
			if isConfig && name != own && (err != nil || !info.IsDir()) {
				all = append(all, p.linesOf(name)...)
			}
		}
	}
	return all
}

func (p *Properties) linesOf(name string) (all []rival) {
	documents, err := applicationFiles{hasFolder: true}.documents(new(Properties), name)
	if err != nil {
		return []rival{{entry: entry{where: name}, reason: errors.New("the application can read this file, and kscope cannot")}}
	}
	for _, d := range documents {
		all = append(all, d.rivals()...)
	}
	return all
}

// rivals returns the lines of a document that kscope does not apply, if they can lead to TLS.
func (d document) rivals() (all []rival) {
	for _, v := range d.values {
		if l := newLine(v.key, v.text); l.isOfKafka() && l.mentionsTLS() || l.maySelectProfile() && !isCondition(v.key) {
			e := entry{value: sasl.Hide(v.text), where: d.place(v.line), line: v.line}
			all = append(all, rival{v.key, e, errors.New("the application can use this line too")})
		}
	}
	return all
}
