package drill

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/base/text/prose"
	"github.com/kscope/kscope/internal/protocol/facts"
)

// Drill is one way in which a cluster misbehaves.
type Drill struct {
	Name, Title string
	Remedy      string // for an application that does not recover
	// Required and Recommended are the sources of the conduct that it asks for. One of them can be "".
	Required, Recommended string

	rule    string // of report, whose finding shows the mistake of the drill, or ""
	without string
	unused  string // replaces without if the application has used no API of needs, or ""
	unseen  string // what only the output of a program can show, or ""
	forms   []*form
	// refusesCommits reports that records after the last commit come again, whatever the application does.
	refusesCommits bool
}

// place returns the name under which the faults of the drill appear in the comments of exchanges.
func (d *Drill) place() string { return "the drill " + d.Name }

// form is a variant of a drill, which applies to the applications that use certain APIs.
type form struct {
	needs    []string
	faults   []fault.Rule
	lasts    time.Duration
	until    []fault.Rule
	then     string // the API without which the faults go on for a client, or ""
	perGroup bool
	offers   map[string]int16            // the newest version of some APIs
	change   func(records []byte) []byte // nil unless it is one of changes
	replaces []string                    // see replacements

	refusesConnections bool
}

func (f *form) changesBatches() bool { return f.change != nil || f.replaces != nil }

// hidesRecords reports whether even a correct program misses some records of its input.
func (d *Drill) hidesRecords() bool {
	return slices.ContainsFunc(d.forms, func(f *form) bool { return f.replaces != nil })
}

//go:embed drills.txt
var data string

// All returns the drills in their order.
func All() (all []*Drill, err error) {
	err = facts.Entries("drills.txt", data, func(e facts.Entry) error {
		if len(all) == 0 || all[len(all)-1].Name != e.Text {
			all = append(all, &Drill{Name: e.Text})
		}
		d := all[len(all)-1]
		d.forms = append(d.forms, &form{})
		for _, field := range e.Fields {
			if err := d.set(d.forms[len(d.forms)-1], field); err != nil {
				return field.Errorf("%v", err)
			}
		}
		return nil
	})
	return all, err
}

// Titles returns the names and titles of the drills. Each start of kscope needs them for its help, so unlike [All], it
// parses no faults.
func Titles() (names, titles []string) {
	_ = facts.Entries("drills.txt", data, func(e facts.Entry) error { // a test reads the file
		for _, field := range e.Fields {
			if field.Key == "title" {
				names, titles = append(names, e.Text), append(titles, field.Text)
			}
		}
		return nil
	})
	return names, titles
}

func (d *Drill) set(f *form, field facts.Field) (err error) {
	switch field.Key {
	case "title":
		d.Title = field.Text
	case "remedy":
		d.Remedy = field.Text
	case "without":
		d.without = field.Text
	case "unused":
		d.unused = field.Text
	case "required":
		d.Required = field.Text
	case "recommended":
		d.Recommended = field.Text
	case "unseen":
		d.unseen = field.Text
	case "finding":
		d.rule = field.Text
	case "offers":
		f.offers, err = parseOffers(field.Text)
	case "batches":
		f.change = changes[field.Text]
		if f.change == nil {
			err = fmt.Errorf("unknown change %q", field.Text)
		}
	case "replaces":
		f.replaces = strings.Fields(field.Text)
		if slices.ContainsFunc(f.replaces, func(name string) bool { return replacements[name] == nil }) {
			err = fmt.Errorf("unknown batch in %q", field.Text)
		}
	case "refuses":
		d.refusesCommits = true
		err = expect("commits", field.Text)
	case "connections":
		f.refusesConnections = true
		err = expect("refused", field.Text)
	case "then":
		f.then = field.Text
	case "needs":
		f.needs = strings.Fields(field.Text)
	case "until":
		f.until, err = fault.ParseRules("until", []byte(field.Text))
	case "each":
		f.perGroup = true
		err = expect("group", field.Text)
	case "lasts":
		f.lasts, err = time.ParseDuration(field.Text)
	case "fault":
		var rules []fault.Rule
		rules, err = fault.ParseRules("fault", []byte(field.Text))
		f.faults = append(f.faults, rules...)
	default:
		err = fmt.Errorf("unknown key %q", field.Key)
	}
	return err
}

func expect(want, got string) error {
	if got != want {
		return fmt.Errorf("expected %s, found %q", want, got)
	}
	return nil
}

// Select returns the drills with some names, or all if there are none.
func Select(names []string) ([]*Drill, error) {
	all, err := All()
	var known []string
	for _, d := range all {
		known = append(known, d.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("there is no drill %q; the drills are %s", name, prose.List(known))
		}
	}
	return slices.DeleteFunc(all, func(d *Drill) bool { return names != nil && !slices.Contains(names, d.Name) }), err
}
