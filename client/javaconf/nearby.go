package javaconf

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/lazy"
	"github.com/kscope/kscope/internal/textfile"
)

// part is a file, a document of one, or a variable of the environment, whether or not an application uses it.
type part struct {
	lines     []rawLine
	isProfile bool // its name or a condition restricts it to a profile
}

// rawLine is a line as it is written, or an assignment within one.
type rawLine struct {
	key, value, where string
	id                string // identifies its entry, if it has one
	isNamed           bool   // the file that the caller has named has its key
}

// Limits of all that is nearby.
const (
	maxNeighbours = 200
	maxNearby     = 1 << 20 // bytes of keys and values
	lineCost      = 50      // what each line counts besides them
)

// includeKey is the key of a line that matches includeLine.
const includeKey = "(include)"

var (
	errUnread  = errors.New("the application can read this file, and kscope cannot")
	errTooMany = errors.New("the project has too many configs to check")
)

var (
	// assignment matches one within a value, as after set, ENV, -X or -D.
	assignment  = lazy.Compile(`(?:^|[\s"'])(?:-D|--)?([\w.%\[\]-]+)=("[^"]*"|(?:,\s+|[^\s"])*)`)
	exported    = lazy.Compile(`^export\s+`)
	lastComment = lazy.Compile(`[ \t]#.*$`)
	// includeLine matches an import of HOCON or a shell.
	includeLine = lazy.Compile(`^(include\s*("|\w+\()|(source|\.)\s+[^=:\s])`)
	// profileFile matches names such as application-prod.yml and .env.production, and commonFile those for all profiles.
	profileFile = lazy.Compile(`^\.env\.|-`)
	commonFile  = lazy.Compile(`^(\.env\.(local|dist|defaults?)|microprofile-config\.properties)$`)
)

// partsOf returns the documents of a file. Only YAML is parsed, because its lines have no meaning by themselves.
// Their size is subtracted from left.
func partsOf(name string, text []byte, isNamed bool, left *int) ([]part, error) {
	documents, isYAML := []document(nil), isYAMLFile(name, text)
	var err error
	switch {
	case isYAML:
		documents, err = parseYAML(name, text)
	case hasTooManyLines(text):
		err = errLines
	default:
		documents = rawDocuments(name, text)
	}
	var all []part
	for _, d := range documents {
		base := filepath.Base(name)
		p := part{isProfile: d.has(isCondition) || profileFile().MatchString(base) && !commonFile().MatchString(base)}
		for _, v := range d.values {
			l := rawLine{v.key, v.text, d.place(v.line), d.place(v.line), isNamed}
			if isYAML { // a line can have several keys
				l.id += v.key
			}
			if *left -= len(v.key) + len(v.text); *left < 0 {
				return nil, errTooMany
			}
			*left -= p.add(l) * lineCost
		}
		all = append(all, p)
	}
	if *left < 0 {
		return nil, errTooMany
	}
	return all, err
}

// rawDocuments returns each line that is no comment. One with a backslash is also returned as Java reads it.
func rawDocuments(name string, text []byte) []document {
	all := []document{{file: name}}
	add := func(text string, line int) {
		if text = strings.TrimSpace(text); text == "#---" || text == "!---" {
			all = append(all, document{file: name})
		} else if text != "" && text[0] != '#' && text[0] != '!' {
			key, value := splitProperty([]byte(exported().ReplaceAllString(text, "")))
			if includeLine().MatchString(text) {
				key = []byte(includeKey)
			}
			d := &all[len(all)-1]
			d.values = append(d.values, leaf{string(key), lastComment().ReplaceAllString(string(value), ""), line})
		}
	}
	for line := 1; len(text) > 0; {
		logical, rest, _ := logicalLine(text)
		natural := text[:len(text)-len(rest)]
		if joined, err := unescape(logical, true); err == nil && bytes.Contains(natural, []byte(`\`)) {
			add(joined, line)
		}
		for one := range bytes.Lines(natural) {
			add(string(one), line)
			line++
		}
		text = rest
	}
	return all
}

// add adds a line and the assignments within its value, and returns their number.
func (p *part) add(l rawLine) int {
	p.lines = append(p.lines, l)
	matches := assignment().FindAllStringSubmatch(l.value, -1)
	for _, m := range matches {
		p.lines = append(p.lines, rawLine{key: m[1], value: m[2], where: l.where})
	}
	return 1 + len(matches)
}

func linesOf(parts []part) (all []rawLine) {
	for _, p := range parts {
		all = append(all, p.lines...)
	}
	return all
}

// nearby returns the parts of the file, of its neighbours and of the environment.
func (p *Properties) nearby() ([]part, *Error) {
	left := maxNearby
	all, err := partsOf(p.name, []byte(p.text.Reveal()), true, &left)
	if err != nil {
		return nil, &Error{p.name, "", err}
	}
	if p.isOnlyOfClient(all) {
		// The client defines which of two lines with one of its keys counts.
		isKnown := func(l rawLine) bool { return l.key == bootstrapKey || isSecuritySetting(l.key) }
		return []part{{lines: slices.DeleteFunc(linesOf(all), isKnown)}}, nil
	}
	for i, name := range p.neighbours() {
		data, err := readNeighbour(name)
		text, invalid := textfile.Decode(name, data)
		more, unparsed := partsOf(name, text, false, &left)
		switch left -= len(data) / lineCost; { // comments cost little
		case i == maxNeighbours, left < 0:
			return nil, &Error{name, "", errTooMany}
		case errors.Join(err, invalid, unparsed) != nil:
			return nil, &Error{name, "", errUnread}
		}
		all = append(all, more...)
	}
	return append(all, variablesFor(linesOf(all))...), nil
}

// applicationKey matches keys that show that no client of Kafka reads a file by itself.
var applicationKey = lazy.Compile(`(?i)^(spring\.|quarkus\.|micronaut\.|%|(set|env|environment)$)`)

// isOnlyOfClient reports whether the file has the properties of Java or librdkafka, and nothing of an application.
func (p *Properties) isOnlyOfClient(own []part) bool {
	isOfApplication := func(l rawLine) bool { return applicationKey().MatchString(l.key) }
	return p.isOfClient() && len(own) <= 1 && !configFile().MatchString(filepath.Base(p.name)) && !slices.ContainsFunc(linesOf(own), isOfApplication)
}

// readNeighbour reads a file that the caller has not named. A pipe would block.
func readNeighbour(name string) ([]byte, error) {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() {
		return nil, errUnread
	}
	return readFile(name)
}

var (
	// configFile matches the names of the files that frameworks load.
	configFile = lazy.Compile(`^\.env|^(application|bootstrap|microprofile-config).*\.(properties|ya?ml|conf|json|toml|env)$`)
	// configFolder matches what follows the root of a project in the name of a folder with such files.
	configFolder = lazy.Compile(`(/src/\w+/resources(/.*)?|/config(/[^/]+)?)$`)
)

// neighbours returns the config files beside the file and in the standard folders of its project.
func (p *Properties) neighbours() (all []string) {
	if !p.hasFolder {
		return nil
	}
	own, _ := filepath.Abs(p.name)          // without a working folder, nothing matches
	target, _ := filepath.EvalSymlinks(own) // a named cluster can be a link to the file of an application
	isSeen := map[string]bool{own: true, target: true}
	for _, file := range slices.DeleteFunc([]string{own, target}, func(name string) bool { return name == "" }) {
		dir := filepath.Dir(file)
		root := filepath.FromSlash(configFolder().ReplaceAllString(filepath.ToSlash(dir), "/"))
		for _, name := range slices.Concat(filesIn(dir), filesIn(root)) {
			if base := filepath.Base(name); !configFile().MatchString(base) && !isVariant(base, filepath.Base(file)) {
				continue
			}
			real, _ := filepath.EvalSymlinks(name) // a broken link is reported when it is read
			if info, err := os.Stat(name); !isSeen[name] && (err != nil || !info.IsDir() && !isSeen[real]) {
				all = append(all, relativeLike(p.name, name))
			}
			isSeen[name] = true
		}
	}
	return all
}

// filesIn returns what a folder and the standard folders below it contain.
func filesIn(dir string) (all []string) {
	for _, resources := range []string{"", "src/*/resources/"} {
		for _, pattern := range []string{"*", "config/*", "config/*/*", "META-INF/*"} {
			matches, _ := fs.Glob(os.DirFS(dir), resources+pattern) // the pattern is valid
			for _, match := range matches {
				all = append(all, filepath.Join(dir, match))
			}
		}
	}
	return all
}

// isVariant reports whether two names differ in a profile, as with spring.config.name, or in the ending .local.
func isVariant(name, of string) bool {
	stem := func(name string) string {
		first, _, _ := strings.Cut(strings.TrimSuffix(name, filepath.Ext(name)), "-")
		return first
	}
	return name == of+".local" || stem(name) == stem(of) && slices.Contains(applicationEndings(), filepath.Ext(of)) && filepath.Ext(name) == filepath.Ext(of)
}

// relativeLike returns an absolute name as a relative one, if another name is relative.
func relativeLike(other, name string) string {
	here, _ := os.Getwd() // an empty one makes Rel fail
	if short, err := filepath.Rel(here, name); err == nil && !filepath.IsAbs(other) {
		return short
	}
	return name
}

var (
	// variableUse matches the name in $NAME and ${NAME}, also with a default.
	variableUse = lazy.Compile(`\$\{\??([^${}:]+)|\$(\w+)`)
	// frameworkVariable matches the variables that frameworks and the JVM read without a reference.
	frameworkVariable = lazy.Compile(`(?i)^(_\w+_)?(spring|quarkus|micronaut|smallrye|mp)[_.]|(java|jvm|maven|gradle)\w*_(opts|options|args)`)
	profilePrefix     = lazy.Compile(`^%[^.]*\.|^_[A-Z]+_`) // of Quarkus
)

// flat returns a name in a form that all its spellings share.
func flat(name string) string {
	return strings.ReplaceAll(relaxed(profilePrefix().ReplaceAllString(name, "")), ".", "")
}

// references returns the flat names to which the value refers.
func (l rawLine) references() (all []string) {
	for _, m := range variableUse().FindAllStringSubmatch(l.value, -1) {
		all = append(all, flat(m[1]+m[2]))
	}
	return all
}

// variablesFor returns the variables of the environment that can replace or fill some lines, or that are about Kafka.
func variablesFor(lines []rawLine) (all []part) {
	isUsed, isNamed := map[string]bool{}, map[string]bool{}
	for _, l := range lines {
		for _, name := range append(l.references(), flat(l.key)) {
			isUsed[name] = true
		}
		isNamed[l.key] = isNamed[l.key] || l.isNamed
	}
	for _, variable := range slices.Sorted(slices.Values(os.Environ())) {
		name, value, _ := strings.Cut(variable, "=")
		isOwn := newLine(name, "").isOwn() || protocolValue().MatchString(value) && !filepath.IsAbs(value) // a path can have any words
		if isOwn || isUsed[flat(name)] || frameworkVariable().MatchString(name) {
			var p part
			p.add(rawLine{name, value, "$" + name, "$" + name, isNamed[name]})
			all = append(all, p)
		}
	}
	return all
}
