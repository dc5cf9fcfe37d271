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
// it out as Spring Boot does, its lines about the security of Kafka are rivals.

// dotted returns the name of the config for a variable.
func dotted(variable string) string { return strings.ReplaceAll(strings.ToLower(variable), "_", ".") }

// isRival reports whether a line of another source can change the protocol or the login.
func (l line) isRival() bool {
	return (l.isOfKafka() || l.isOnlySwitch()) && (l.mentionsTLS() || l.hasWord(" sasl mechanism "))
}

// rivalVariables returns the variables of the environment that can replace the lines of the file.
func (p *Properties) rivalVariables() (all []rival) {
	if p.isOfClient() {
		return nil
	}
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, value, _ := strings.Cut(variable, "=")
		_, isInFile := p.entries[name]
		l := newLine(name, value)
		isPath := strings.ContainsRune(value, filepath.Separator) && !mentionsKafka(name) && !l.hasProtocol() // it can have any words
		if l.isRival() && !isPath || isInFile && l.mentionsTLS() {
			e := entry{value: sasl.Hide(value), where: "$" + name, line: 1}
			all = append(all, rival{name, e, errors.New("the application can take it from the environment")})
		}
	}
	return all
}

// addNeighbours records the lines of the other files of a project that kscope has not read.
func (p *Properties) addNeighbours() {
	translated := p.Translate()
	if translated.isOfClient() {
		return
	}
	_, isStated := translated.Get(protocolKey)
	overrides := p.isEnv && isStated // what other files leave to variables
	for _, name := range p.neighbours() {
		if overrides && filepath.Base(name) == ".env" {
			continue
		}
		_, profile, _ := strings.Cut(strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)), "-")
		for _, d := range documentsOf(name) {
			all := slices.Concat(d.rivals(), p.filledBy(d).rivals())
			if overrides {
				all = slices.DeleteFunc(all, rival.isLeftToVariables)
			}
			if (p.knowsProfiles || overrides) && !p.isActive(profile, d) {
				p.inactive = append(p.inactive, all...)
			} else {
				p.rivals = append(p.rivals, all...)
			}
		}
	}
}

func (r rival) isLeftToVariables() bool {
	return placeholder().MatchString(r.value.Reveal()) || isUnreadSource(r.name)
}

// isActive reports whether a document in the file of a profile, which can be "", may apply.
func (p *Properties) isActive(profile string, d document) bool {
	active := p.profiles
	if text, ok := p.property("SPRING_PROFILES_ACTIVE"); ok && p.isEnv {
		active = strings.Split(strings.ReplaceAll(text, " ", ""), ",")
	}
	fails := func(v leaf) bool { return isCondition(v.key) && !matchesProfiles(v.text, active) }
	return (profile == "" || slices.Contains(active, profile)) && !slices.ContainsFunc(d.values, fails)
}

// neighbours returns the files from which frameworks load configs, in the folder of the file and in those of its project.
func (p *Properties) neighbours() (all []string) {
	files := filesAround(p.name, nil, true)
	own, _ := filepath.Abs(files.ownName) // without a working folder, nothing matches
	const resources = "src/main/resources"
	dir := filepath.Dir(own)
	root := strings.TrimSuffix(strings.TrimSuffix(dir, filepath.FromSlash("/config")), filepath.FromSlash("/"+resources))
	patterns := []string{"application*", "bootstrap*", ".env", ".env.local", filepath.Base(own) + ".local"}
	if i := strings.LastIndex(files.stem, "-"); i > 0 { // with spring.config.name, the rest is a profile
		patterns = append(patterns, files.stem[:i]+files.endings[0])
	}
	isSeen := map[string]bool{own: true}
	for _, name := range p.read {
		whole, _ := filepath.Abs(name)
		isSeen[whole] = true
	}
	for _, name := range matchesIn([]string{dir, root}, []string{"", "config/", "config/*/", resources + "/"}, patterns) {
		info, err := os.Stat(name) // .env can be a virtual environment of Python
		isConfig := slices.Contains(applicationEndings(), filepath.Ext(name)) || strings.Contains(filepath.Base(name), ".env")
		if isConfig && !isSeen[name] && (err != nil || !info.IsDir()) {
			all, isSeen[name] = append(all, relativeLike(p.name, name)), true
		}
	}
	return all
}

// matchesIn returns the files in some folders that match one of some patterns after one of some prefixes.
func matchesIn(folders, prefixes, patterns []string) (all []string) {
	for _, folder := range slices.Compact(folders) {
		for _, prefix := range prefixes {
			for _, pattern := range patterns {
				matches, _ := fs.Glob(os.DirFS(folder), prefix+pattern) // a name that is no valid pattern matches nothing
				for _, match := range matches {
					all = append(all, filepath.Join(folder, match))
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

// documentsOf returns those of another file, or one that says that it cannot be read.
func documentsOf(name string) []document {
	all, err := applicationFiles{hasFolder: true}.documents(new(Properties), name)
	if err != nil {
		return []document{{file: name, isUnread: true}}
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
	if d.isUnread {
		return []rival{{entry: entry{where: d.file}, reason: errors.New("the application can read this file, and kscope cannot")}}
	}
	for _, v := range d.values {
		l := newLine(v.key, v.text)
		addsConfigs := l.maySelectProfile() && !isCondition(v.key) || isUnreadSource(v.key)
		if addsConfigs || l.isRival() {
			e := entry{value: sasl.Hide(v.text), where: d.place(v.line), line: v.line}
			all = append(all, rival{v.key, e, errors.New("the application can use this line too")})
		}
	}
	return all
}
