package javaconf

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/client/sasl"
	"github.com/kscope/kscope/internal/lists"
)

// Applications also take configs from the environment and from other files. Unless kscope follows such a source or rules
// it out as Spring Boot does, its lines about the security of Kafka are rivals.

// dotted returns the name of the config for a variable.
func dotted(variable string) string { return strings.ReplaceAll(strings.ToLower(variable), "_", ".") }

// isRival reports whether a line of another source can change the protocol or the login.
func (l line) isRival() bool {
	isOwn := l.isOfKafka() || l.mentions(vendorName, false) || l.isOnlySwitch()
	return isOwn && (l.mentionsTLS() || l.hasWord(" sasl mechanism "))
}

// selectsConfigs reports whether a line of another source chooses the profiles or the files of an application.
func (l line) selectsConfigs() bool {
	key := dotted(l.key)
	isOfProfiles := strings.HasPrefix(key, "spring.profiles.") || key == "quarkus.profile"
	return isOfProfiles || isUnreadSource(key) || strings.Contains(l.value, "-Dspring.") || strings.Contains(l.value, "-Dquarkus.")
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
			all = append(all, rival{name: name, entry: e, reason: errors.New("the application can take it from the environment")})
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
	var documents []document
	for _, name := range p.neighbours() {
		documents = append(documents, documentsOf(name)...)
	}
	active, users := p.profilesWith(documents), p.usersOfVariables()
	for _, d := range documents {
		all := d.rivals()
		if overrides {
			isReplaced := func(r rival) bool {
				_, isSet := p.entries[r.name]
				return isSet && filepath.Base(d.file) == ".env" || p.decides(r)
			}
			all = slices.DeleteFunc(all, isReplaced)
		}
		all = append(all, d.filling(users).rivals()...)
		if (p.knowsProfiles || overrides) && !d.mayApply(active) {
			p.inactive = append(p.inactive, all...)
		} else {
			p.rivals = append(p.rivals, all...)
		}
	}
}

// decides reports whether the variables of the file give a line of another one its value.
func (p *Properties) decides(r rival) bool {
	references := placeholder().FindAllStringSubmatch(r.value.Reveal(), -1)
	isUnset := func(m []string) bool { _, ok := p.entries[m[1]]; return !ok }
	return references != nil && !slices.ContainsFunc(references, isUnset) || isUnreadSource(r.name) && r.line > 0
}

// profilesWith returns the profiles that can be active. A file of variables leaves them to the documents of its neighbours.
func (p *Properties) profilesWith(documents []document) []string {
	if !p.isEnv {
		return p.profiles
	}
	text, _ := p.property("SPRING_PROFILES_ACTIVE")
	for _, d := range documents {
		for _, v := range d.values {
			if strings.HasPrefix(dotted(v.key), "spring.profiles.") {
				text += "," + p.springValue("", entry{value: sasl.Hide(v.text)}).value.Reveal()
			}
		}
	}
	return strings.Split(strings.ReplaceAll(text, " ", ""), ",")
}

// mayApply reports whether the name of its file and its conditions allow a document for some profiles.
func (d document) mayApply(active []string) bool {
	_, profile, _ := strings.Cut(strings.TrimSuffix(filepath.Base(d.file), filepath.Ext(d.file)), "-")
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
	for _, d := range all {
		for i, v := range d.values {
			if key, text, ok := strings.Cut(v.text, "="); ok && v.key == "export" { // as a shell has it
				d.values[i].key, d.values[i].text = key, text
			}
		}
	}
	return all
}

// usersOfVariables returns the keys of the lines with a placeholder for each name.
func (p *Properties) usersOfVariables() map[string][]string {
	users := map[string][]string{}
	for _, key := range p.keysInOrder() {
		for _, m := range placeholder().FindAllStringSubmatch(cmp.Or(p.unexpanded[key].Reveal(), p.entries[key].value.Reveal()), -1) {
			users[m[1]] = lists.AppendNew(users[m[1]], key)
		}
	}
	return users
}

// filling returns the lines that use the variables of a document, also through other lines, with the values of those.
func (d document) filling(users map[string][]string) document {
	filled, isFilled := document{file: d.file}, map[string]bool{}
	for _, v := range d.values {
		for left := slices.Clone(users[v.key]); len(left) > 0; left = left[1:] {
			if len(isFilled) == maxLines { // the rest can ask for TLS
				return document{file: d.file, isUnread: true}
			}
			if key := left[0]; !isFilled[key+"="+v.text] {
				filled.values, isFilled[key+"="+v.text] = append(filled.values, leaf{key, v.text, v.line}), true
				left = append(left, users[key]...)
			}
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
		if l.maySelectProfile() && !isCondition(v.key) || l.selectsConfigs() || l.isRival() {
			e := entry{value: sasl.Hide(v.text), where: d.place(v.line), line: v.line}
			all = append(all, rival{v.key, e, errors.New("the application can use this line too"), true})
		}
	}
	return all
}
