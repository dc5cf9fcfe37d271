package javaconf

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/kscope/kscope/client/sasl"
)

// leaf is a setting of a document. In YAML, its key is joined from the nested ones.
type leaf struct {
	key, text string
	line      int
}

// document is a part of a file that Spring Boot applies or skips as a whole.
type document struct {
	file   string
	line   int
	values []leaf
}

func (d document) place(line int) string { return fmt.Sprintf("%s: line %d", d.file, line) }

func (d document) has(matches func(key string) bool) bool {
	return slices.ContainsFunc(d.values, func(v leaf) bool { return matches(v.key) })
}

// isCondition reports whether a key restricts its document. Before version 2.4, Spring Boot had spring.profiles for that.
func isCondition(key string) bool {
	return key == "spring.profiles" || strings.HasPrefix(key, "spring.config.activate.")
}

// maxProfiles limits the files that are looked for.
const maxProfiles = 100

// addApplication adds the settings of an application in the order of Spring Boot: the files for all profiles, those of
// the active profiles, and the environment.
func (p *Properties) addApplication(own []document) {
	files := filesAround(p.name, own, p.hasFolder)
	all := files.read(p, "")
	named := files.profile
	if slices.Contains(new(Properties).activeProfiles(all, ""), named) {
		named = "" // the application uses it together with the others
	}
	p.profiles = p.activeProfiles(all, named)
	for _, profile := range p.profiles {
		all = append(all, files.read(p, profile)...)
	}
	for _, d := range all {
		// The user has named the file, so its only document is meant.
		if d.file == p.name && len(own) == 1 || p.applies(d, p.profiles) {
			p.addDocument(d)
		}
	}
	p.addSpringVariables()
}

// addDocument adds the settings of a document, which replace earlier ones.
func (p *Properties) addDocument(d document) {
	for _, v := range d.values {
		p.put(v.key, v.text, entry{where: d.place(v.line), line: v.line})
	}
	if d.file != p.name && d.has(mentionsKafka) {
		p.skipped = append(p.skipped, &Error{d.file, "", fmt.Errorf("read together with %s, as the application does", filepath.Base(p.name))})
	}
}

// addSpringVariables adds the variables of the environment that Spring Boot binds to settings for Kafka.
func (p *Properties) addSpringVariables() {
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, value, _ := strings.Cut(variable, "=")
		key := dotted(name)
		if !springKey().MatchString(key) {
			continue
		}
		p.put(springSpelling(key), value, entry{where: "$" + name, line: 1})
		if _, _, ok := springName(springSpelling(key)); ok {
			p.skipped = append(p.skipped, &Error{"$" + name, "", fmt.Errorf("it takes precedence over %s, as in Spring Boot", filepath.Base(p.name))})
		}
	}
}

// springSpelling returns the key for a variable, in which an underscore can stand for a dot or a dash.
func springSpelling(key string) string {
	if m := springKey().FindStringSubmatch(key); m != nil {
		for name := range springNames() {
			if strings.ReplaceAll(name, ".", "") == strings.ReplaceAll(m[2], ".", "") {
				return strings.TrimSuffix(key, m[2]) + name
			}
		}
	}
	return key
}

// activeProfiles returns the profiles with the members of their groups. A later one takes precedence. A profile in the
// name of the file replaces those that the documents activate.
func (p *Properties) activeProfiles(documents []document, named string) (all []string) {
	base := &Properties{budget: new(int)}
	var included []string
	for _, d := range documents {
		for _, v := range d.unconditional() {
			base.put(v.key, v.text, entry{where: d.place(v.line), line: v.line})
			if v.key == "spring.profiles.include" {
				included = append(included, v.text)
			}
		}
	}
	list := func(key, text string) []string {
		e := base.springValue(key, entry{value: sasl.Hide(text)})
		if e.err == nil && strings.ContainsAny(e.value.Reveal(), "@$#{") {
			e.err = errors.New("it has a placeholder that a build replaces")
		}
		if e.err != nil {
			p.skip(cmp.Or(base.entries[key].where, p.name), printableName(key, text), e.err)
			return nil
		}
		return strings.FieldsFunc(e.value.Reveal(), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	}
	setting := func(key string) []string {
		text, _ := base.property(key)
		return list(key, text)
	}
	var add func(profiles []string)
	add = func(profiles []string) {
		for _, profile := range profiles {
			if !slices.Contains(all, profile) && len(all) <= maxProfiles {
				all = append(all, profile)
				add(setting("spring.profiles.group." + profile))
			}
		}
	}
	variable, _ := fromVariable("spring.profiles.include")
	add(list("spring.profiles.include", strings.Join(append(included, variable), ",")))
	if named != "" {
		delete(base.entries, "spring.profiles.active")
	}
	add(setting("spring.profiles.active"))
	if named != "" {
		add([]string{named})
	}
	if len(all) == 0 {
		add(setting("spring.profiles.default"))
		add(setting("quarkus.profile"))
	}
	if len(all) == 0 {
		add([]string{defaultProfile(base.Keys())})
	}
	if len(all) > maxProfiles {
		p.skip(p.name, "", fmt.Errorf("it has more than %d profiles", maxProfiles))
	}
	return all
}

// unconditional returns the settings of a document that applies to all profiles, and otherwise nil.
func (d document) unconditional() []leaf {
	if d.has(isCondition) {
		return nil
	}
	return d.values
}

// defaultProfile returns the default profile of Spring Boot, or of a packaged application of Quarkus.
func defaultProfile(keys []string) string {
	isOfQuarkus := func(key string) bool { _, _, ok := quarkusName(strings.TrimPrefix(key, "%prod.")); return ok }
	if slices.ContainsFunc(keys, isOfQuarkus) && !slices.ContainsFunc(keys, isOfSpring) {
		return "prod"
	}
	return "default"
}

func isOfSpring(key string) bool { return strings.HasPrefix(key, "spring.") }

// applies reports whether the conditions of a document hold.
func (p *Properties) applies(d document, profiles []string) bool {
	isUnknown := func(v leaf) bool {
		isProfile := v.key == "spring.profiles" || relaxed(v.key) == "spring.config.activate.onprofile"
		isMixed := strings.Contains(v.text, "&") && strings.Contains(v.text, "|")
		return isCondition(v.key) && (!isProfile || isMixed || v.text == "" || strings.ContainsAny(v.text, "()$#@"))
	}
	if i := slices.IndexFunc(d.values, isUnknown); i >= 0 {
		if d.has(mentionsKafka) {
			p.skip(d.place(d.values[i].line), "", errors.New("kscope cannot evaluate this condition of a document"))
		}
		return false
	}
	fails := func(v leaf) bool { return isCondition(v.key) && !matchesProfiles(v.text, profiles) }
	if !slices.ContainsFunc(d.values, fails) {
		return true
	}
	if d.has(mentionsKafka) {
		p.skipped = append(p.skipped, &Error{d.place(d.line), "", unusedf("this document is ignored, because its profile is not active; $SPRING_PROFILES_ACTIVE selects one")})
	}
	return false
}

// matchesProfiles evaluates a list of expressions without parentheses, such as "prod & !test, staging".
func matchesProfiles(condition string, profiles []string) bool {
	fails := func(term string) bool {
		name, isNegated := strings.CutPrefix(strings.TrimSpace(term), "!")
		return slices.Contains(profiles, strings.TrimSpace(name)) == isNegated
	}
	alternatives := strings.FieldsFunc(condition, func(r rune) bool { return r == ',' || r == '|' })
	return slices.ContainsFunc(alternatives, func(terms string) bool { return !slices.ContainsFunc(strings.Split(terms, "&"), fails) })
}

// applicationFiles are the files that Spring Boot reads together with one of them.
type applicationFiles struct {
	own              []document // of that one
	ownName          string
	stem, profile    string   // the parts of its name
	folders, endings []string // a later one takes precedence
	hasFolder        bool
}

func applicationEndings() []string { return []string{".yaml", ".yml", ".properties"} }

func filesAround(name string, own []document, hasFolder bool) applicationFiles {
	// A named cluster can be a link to the file of an application.
	if target, err := filepath.EvalSymlinks(name); hasFolder && err == nil && filepath.Base(target) != filepath.Base(name) &&
		!strings.HasPrefix(filepath.Base(name), "application") {
		name = target
	}
	dir, ending := filepath.Dir(name), filepath.Ext(name)
	f := applicationFiles{own: own, ownName: filepath.Clean(name), stem: strings.TrimSuffix(filepath.Base(name), ending),
		folders: []string{dir}, endings: []string{ending}, hasFolder: hasFolder}
	endings := applicationEndings()
	if stem, profile, _ := strings.Cut(f.stem, "-"); stem == "application" && slices.Contains(endings, ending) && !strings.HasSuffix(f.stem, "-") {
		f.stem, f.profile, f.endings = stem, profile, endings
		f.folders = []string{dir, filepath.Join(dir, "config")}
		if whole, err := filepath.Abs(dir); err == nil && filepath.Base(whole) == "config" {
			f.folders = []string{filepath.Join(dir, ".."), dir}
		}
	}
	return f
}

// read returns the documents in the files of a profile, or for "" in those of all profiles.
func (f applicationFiles) read(p *Properties, profile string) (all []document) {
	stem := f.stem
	if profile != "" {
		stem += "-" + profile
	}
	for _, folder := range f.folders {
		for _, ending := range f.endings {
			name := filepath.Join(folder, stem+ending)
			more, err := f.documents(p, name)
			if err != nil { // as with a token that a build replaces
				p.skip(name, "", errors.New("the application reads this file, and kscope cannot"))
			}
			all = append(all, more...)
		}
	}
	return all
}

func (f applicationFiles) documents(p *Properties, name string) ([]document, error) {
	if name == f.ownName {
		return f.own, nil
	}
	info, err := os.Stat(name)
	if !f.hasFolder || err != nil && !errors.Is(err, fs.ErrPermission) || err == nil && !info.Mode().IsRegular() {
		return nil, nil
	}
	data, err := readFile(name)
	if err != nil {
		return nil, err
	}
	return p.documents(name, data)
}
