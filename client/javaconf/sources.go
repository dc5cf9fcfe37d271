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
func (p *Properties) rivalVariables() []rival {
	if p.isOfClient() {
		return nil
	}
	return variablesWith(func(l line) bool {
		_, isInFile := p.entries[l.key]
		isOption := strings.Contains(l.value, "-D") && l.hasProtocol()
		return (isInFile || mentionsKafka(l.key) || l.isOnlySwitch() || isOption) && l.mentionsTLS()
	})
}

// variablesWith returns the variables of the environment for which a condition holds.
func variablesWith(holds func(line) bool) (all []rival) {
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		if name, value, _ := strings.Cut(variable, "="); holds(newLine(name, value)) {
			e := entry{value: sasl.Hide(value), where: "$" + name, line: 1}
			all = append(all, rival{name, e, errors.New("the application can take it from the environment")})
		}
	}
	return all
}

// addFilesOfVariables records the lines of the files that applications read together with one such as .env.
func (p *Properties) addFilesOfVariables() {
	p.rivals = append(p.rivals, p.linesBeside(".env.local", filepath.Base(p.name)+".local")...)
	if _, isStated := p.Translate().Get(protocolKey); !isStated { // it would replace their lines
		p.rivals = append(p.rivals, p.linesBeside("application*", ".env")...)
	}
}

// addUnreadFiles records the lines of the files beside an application's own that kscope has not read.
func (p *Properties) addUnreadFiles(files applicationFiles) {
	p.rivals = append(p.rivals, p.linesBeside(".env", "bootstrap*", "config/*/application*")...)
	if i := strings.LastIndex(files.stem, "-"); i > 0 { // with spring.config.name, the rest is a profile
		p.rivals = append(p.rivals, p.linesOf(filepath.Join(files.folders[0], files.stem[:i]+files.endings[0]))...)
	}
	if files.stem != "application" { // it can be imported
		p.rivals = append(p.rivals, p.linesBeside("application.*")...)
	}
	isRead := func(r rival) bool { return p.entries[r.name].where == r.where }
	others := slices.DeleteFunc(p.linesBeside("application*"), isRead)
	_, hasCondition := p.entries["spring.profiles"] // in the only document, it may be meant to activate a profile
	if p.isOfSpring && (!hasCondition || len(files.own) > 1) {
		p.inactive = append(p.inactive, others...)
	} else {
		p.rivals = append(p.rivals, others...)
	}
}

// linesBeside returns the rivals in the other files that match some patterns, in the folder of the file, at the root of
// its project, and in config there.
func (p *Properties) linesBeside(patterns ...string) (all []rival) {
	own, _ := filepath.Abs(filesAround(p.name, nil, true).ownName) // without a working folder, nothing matches
	dir := filepath.Dir(own)
	root := strings.TrimSuffix(strings.TrimSuffix(dir, filepath.FromSlash("/config")), filepath.FromSlash("/src/main/resources"))
	seen := map[string]bool{own: true}
	for _, folder := range []string{dir, filepath.Join(dir, "config"), root, filepath.Join(root, "config")} {
		for _, pattern := range patterns {
			matches, _ := fs.Glob(os.DirFS(folder), pattern) // a name that is no valid pattern matches nothing
			for _, match := range matches {
				name := filepath.Join(folder, match)
				info, err := os.Stat(name) // .env can be a virtual environment of Python
				isConfig := slices.Contains(applicationEndings(), filepath.Ext(name)) || strings.Contains(match, ".env")
				if isConfig && !seen[name] && (err != nil || !info.IsDir()) {
					all, seen[name] = append(all, p.linesOf(relativeLike(p.name, name))...), true
				}
			}
		}
	}
	return all
}

// relativeLike returns an absolute name as a relative one, if another name is relative.
func relativeLike(other, name string) string {
	here, _ := os.Getwd() // an empty one makes Rel fail
	if short, err := filepath.Rel(here, name); err == nil && !filepath.IsAbs(other) {
		return short
	}
	return name
}

func (p *Properties) linesOf(name string) (all []rival) {
	documents, err := applicationFiles{hasFolder: true}.documents(new(Properties), name)
	if err != nil {
		return []rival{{entry: entry{where: name}, reason: errors.New("the application can read this file, and kscope cannot")}}
	}
	for _, d := range documents {
		all = append(all, d.rivals()...)
		all = append(all, p.filledBy(d).rivals()...)
	}
	return all
}

// filledBy returns the lines of the file with the values that the variables of a document give to their placeholders.
func (p *Properties) filledBy(d document) document {
	users := map[string][]string{}
	for _, key := range p.keysInOrder() {
		for _, m := range placeholder().FindAllStringSubmatch(p.entries[key].value.Reveal(), -1) {
			users[m[1]] = append(users[m[1]], key)
		}
	}
	filled := document{file: d.file}
	for _, v := range d.values {
		for _, key := range users[v.key] {
			filled.values = append(filled.values, leaf{key, v.text, v.line})
		}
	}
	return filled
}

// rivals returns the lines of a document that kscope does not apply, if they can lead to TLS.
func (d document) rivals() (all []rival) {
	for _, v := range d.values {
		l := newLine(v.key, v.text)
		addsConfigs := l.maySelectProfile() && !isCondition(v.key) || isUnreadSource(v.key)
		if addsConfigs || l.isOfKafka() && l.mentionsTLS() {
			e := entry{value: sasl.Hide(v.text), where: d.place(v.line), line: v.line}
			all = append(all, rival{v.key, e, errors.New("the application can use this line too")})
		}
	}
	return all
}
