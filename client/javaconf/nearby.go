package javaconf

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/file/textfile"
)

// part is a file, a document of one, or a variable of the environment, whether or not an application uses it.
type part struct {
	lines         []rawLine
	suspects      []suspect
	tagged        []rawLine // see document
	file          string    // absolute and without links; "" for a variable
	isConditional bool      // it is a document for some profiles
	isReferenced  bool      // a value names its file
	isFollowed    bool      // it is in another file than the given one, which leads to it
}

// rawLine is a line as it is written, or an assignment within one.
type rawLine struct {
	key, value, where string // the header of a section has neither a key nor a value
	id                string // identifies its entry, if it has one
	isNamed           bool   // the file that the caller has named has its key
	section           string // the prefix that its key has in TOML or INI; the parser judges those of the named file
}

// Limits of all that is nearby.
const (
	maxNeighbours = 200
	maxNearby     = 1 << 20 // bytes of keys and values
	lineCost      = 50      // what each line counts besides them
)

// includeKey is the key of a line that can run or import anything.
const includeKey = "(include)"

var (
	errUnread  = unseen{errors.New("the application can read this file, and kscope cannot")}
	errMissing = unseen{errors.New("the application reads this file, but it is missing")}
	errFormat  = errors.New("the application can read this file, and kscope does not understand its format")
	errTooMany = unseen{errors.New("the project has too many configs to check")}
)

var (
	// assignment matches one within a value, as after set, ENV, -X or -D.
	assignment = lazy.Compile(`(?:^|[\s"'])\[?(?:-D|--)?([\w.%\[\]-]+)=("[^"]*"|(?:,\s+|[^\s"])*)`)
	// nextElement matches the comma before an option or an assignment in a list.
	nextElement = lazy.Compile(`,\s*(["']?(?:-|[\w.%\[\]-]+=))`)
	exported    = lazy.Compile(`^export\s+`)
	lastComment = lazy.Compile(`[ \t]#.*$`)
	// includeLine matches an import of HOCON or a shell.
	includeLine = lazy.Compile(`^(include\s*("|\w+\()|(source|\.)\s+[^=:\s])`)
)

// partsOf returns the documents of a file. Only YAML is parsed, because its lines have no meaning by themselves.
// Their size is subtracted from left. With an error, it returns what it can.
func partsOf(name string, text []byte, isNamed, isCompose bool, left *int) ([]part, error) {
	documents, isYAML := []document(nil), isYAMLFile(name, text)
	var err error
	if isYAML {
		documents, err = parseYAML(name, text)
	}
	switch {
	case isCompose:
		documents = clientsOfCompose(documents)
	case isYAML && err == nil:
	case hasTooManyLines(text):
		err = errLines
	default:
		documents, isYAML = rawDocuments(name, text), false
	}
	file := realName(name)
	if len(documents) == 0 { // an empty file shows that its profile has no configs
		documents = []document{{file: name}}
	}
	var all []part
	var section string
	for _, d := range documents {
		p := part{file: file, isConditional: d.has(isCondition)}
		for _, v := range d.values {
			l := rawLine{v.key, v.text, d.place(v.line), d.place(v.line), isNamed, section}
			if isYAML { // a line can have several keys
				l.id += v.key
			} else if prefix, isHeader := sectionOf(v); isHeader && !isNamed {
				section, l.section, l.key, l.value = prefix, prefix, "", ""
			}
			if *left -= len(l.section) + len(v.key) + len(v.text); *left < 0 {
				return nil, errTooMany
			}
			*left -= p.add(l) * lineCost
		}
		for _, v := range d.tagged {
			p.tagged = append(p.tagged, rawLine{key: "config", value: v.text, where: d.place(v.line)}) // it can name a source
		}
		all = append(all, p)
	}
	if *left < 0 {
		return nil, errTooMany
	}
	if isCompose { // its brokers can have TLS
		text = nil
	}
	findSuspects(all, documents, string(text), isYAML)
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
			d := &all[len(all)-1]
			isScript := filepath.Base(name) == ".envrc"
			if isScript && dotenvCommand().MatchString(text) {
				d.values = append(d.values, envFileOfDirenv(text, line)...)
			} else if includeLine().MatchString(text) || isScript && !loadsNothing().MatchString(text) {
				d.values = append(d.values, leaf{includeKey, "", line})
			}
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

// add adds a line and the assignments and flags within its value, and returns their number.
func (p *part) add(l rawLine) int {
	p.lines = append(p.lines, l)
	first := len(p.lines) - 1
	p.addAssignments(l.value, l.where, maxAssignmentDepth)
	p.addFlags(l)
	return len(p.lines) - first
}

// maxAssignmentDepth allows for a command with a variable that has options.
const maxAssignmentDepth = 2

func (p *part) addAssignments(value, where string, depth int) {
	if depth == 0 || !strings.Contains(value, "=") {
		return
	}
	for _, m := range assignment().FindAllStringSubmatch(nextElement().ReplaceAllString(value, " $1"), -1) {
		p.lines = append(p.lines, rawLine{key: m[1], value: m[2], where: where})
		p.addAssignments(m[2], where, depth-1)
	}
}

func linesOf(parts []part) (all []rawLine) {
	for _, p := range parts {
		all = append(all, p.lines...)
	}
	return all
}

// nearby returns the parts of the file, of its neighbours and of the environment, and the first neighbour that it has
// not understood.
func (p *Properties) nearby() (_ []part, unread, _ *Error) {
	left := maxNearby
	all, err := partsOf(p.name, []byte(p.text.Reveal()), true, false, &left)
	if err != nil {
		return nil, nil, &Error{p.name, "", err}
	}
	var names []string
	isOfClient := p.isOnlyOfClient(all)
	if isOfClient {
		// The client defines which of two lines with one of its keys counts.
		isKnown := func(l rawLine) bool { return l.key == bootstrapKey || isSecuritySetting(l.key) }
		suspects := slices.DeleteFunc(all[0].suspects, func(s suspect) bool { return isKnown(s.rawLine) })
		all = []part{{lines: slices.DeleteFunc(linesOf(all), isKnown), suspects: suspects}}
	} else {
		names = p.neighbours()
	}
	named, usual := newNamedFiles(p.name, names), len(names)
	names = append(names, named.inParts(p.name, all)...)
	if !isOfClient {
		names = append(names, named.in(p.name, linesOf(variablesFor(linesOf(all))))...)
	}
	isIncluded := map[string]bool{}
	for i := 0; ; i++ {
		if i == len(names) { // any of the files can fill a placeholder
			more, ok := named.filled()
			if !ok {
				return nil, nil, &Error{p.name, "", errTooMany}
			}
			if names = append(names, more...); len(more) == 0 {
				break
			}
		}
		name := names[i]
		isCompose := composeFile().MatchString(filepath.Base(name)) || isIncluded[realName(name)]
		data, err := readNeighbour(name)
		text, invalid := textfile.Decode(name, data)
		more, unparsed := partsOf(name, text, false, isCompose, &left)
		switch left -= len(data) / lineCost; { // comments cost little
		case i == maxNeighbours, left < 0:
			return nil, nil, &Error{name, "", errTooMany}
		case errors.Is(err, errMissing):
			unread = &Error{name, "", err}
		case errors.Join(err, invalid, unparsed) != nil, encrypted().Match(data), slices.ContainsFunc(text, isControl):
			unread = &Error{name, "", errUnread}
		case i < usual && otherFormat().MatchString(name): // any other can be for logging
			unread = cmp.Or(unread, &Error{name, "", errFormat})
		}
		all, names = append(all, more...), append(names, named.inParts(name, more)...)
		if isCompose || filepath.Base(name) == ".envrc" {
			names = p.withEnvFiles(names, name, more, isIncluded)
		}
	}
	unread = cmp.Or(unread, named.unresolved)
	if named.mark(all); isOfClient {
		return all, unread, nil
	}
	return append(all, variablesFor(linesOf(all))...), unread, nil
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
	if info, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) {
		return nil, errMissing
	} else if err != nil || !info.Mode().IsRegular() {
		return nil, errUnread
	}
	return readFile(name)
}

const otherEndings = "conf|toml|xml|groovy"

var (
	// configFile matches the names of the files that frameworks load.
	configFile = lazy.Compile(`^\.env|^\.\w+env($|\.)|^(application|bootstrap|microprofile-config).*\.(properties|ya?ml|json|env|` + otherEndings + `)$`)
	// otherFormat matches those of them that can only be searched, and templateFile those that are only copied.
	otherFormat  = lazy.Compile(`\.(` + otherEndings + `)$`)
	templateFile = lazy.Compile(`\.(example|sample|template|dist)($|\.)`)
	// encrypted matches the headers of git-crypt, Ansible, age, PGP and OpenSSL.
	encrypted = lazy.Compile(`^(\x00GITCRYPT|\$ANSIBLE_VAULT|age-encryption|-----BEGIN |Salted__|U2FsdGVk)`)
	// configFolder matches what follows the root of a project in the name of a folder with such files.
	configFolder = lazy.Compile(`(/src/[^/]+/resources(/.*)?|/config(/[^/]+)?)$`)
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
		for _, name := range slices.Concat(filesIn(dir), filesIn(rootOf(dir))) {
			base := filepath.Base(name)
			isConfig := configFile().MatchString(base) || composeFile().MatchString(base) || isVariant(base, filepath.Base(file))
			if !isConfig || templateFile().MatchString(base) {
				continue
			}
			real, _ := filepath.EvalSymlinks(name) // a broken link is reported when it is read
			if info, err := os.Stat(name); !isSeen[name] && (err != nil || !info.IsDir() && !isSeen[real]) {
				all = append(all, relativeLike(p.name, name))
			}
			folder, _ := filepath.EvalSymlinks(filepath.Dir(name)) // a link can lead to it, as to the temporary folder of macOS
			isSeen[name], isSeen[filepath.Join(folder, base)] = true, true
		}
	}
	return all
}

// rootOf returns the root of the project that has a folder with config files.
func rootOf(dir string) string {
	return filepath.FromSlash(configFolder().ReplaceAllString(filepath.ToSlash(dir), "/"))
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
			p.add(rawLine{name, value, "$" + name, "$" + name, isNamed[name], ""})
			if isUsed[flat(name)] && tlsWordsOf(value) != nil && !filepath.IsAbs(value) {
				p.suspects = []suspect{{rawLine: p.lines[0]}}
			}
			all = append(all, p)
		}
	}
	return all
}
