package drill

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/protocol/facts"
	"github.com/kscope/kscope/internal/text/prose"
)

// Drill is one way in which a cluster misbehaves.
type Drill struct {
	Name, Title string
	Remedy      string // for an application that does not recover
	without     string
	forms       []*form
}

// form is a drill for applications that use some APIs.
type form struct {
	needs    []string
	faults   []fault.Rule
	lasts    time.Duration
	until    []fault.Rule
	perGroup bool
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

func (d *Drill) set(f *form, field facts.Field) (err error) {
	switch field.Key {
	case "title":
		d.Title = field.Text
	case "remedy":
		d.Remedy = field.Text
	case "without":
		d.without = field.Text
	case "needs":
		f.needs = strings.Fields(field.Text)
	case "until":
		f.until, err = fault.ParseRules("until", []byte(field.Text))
	case "each":
		f.perGroup = field.Text == "group"
		if !f.perGroup {
			err = fmt.Errorf("expected group, found %q", field.Text)
		}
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
