package cause

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/facts"
)

// Platform is the id of a service, framework or environment with advice of its own, such as msk.
type Platform string

// Advice is a part of a remedy that only applies on a platform.
type Advice struct {
	Platform Platform
	Name     string // of the platform
	Text     string
}

// platform is an entry of data/platforms.txt.
type platform struct {
	id    Platform
	name  string
	signs []string // in lower case
}

// Platforms returns the platforms that some names suggest, such as client ids and addresses.
func (c *Catalog) Platforms(names ...string) (found []Platform) {
	text := strings.ToLower(strings.Join(names, "\n"))
	for _, p := range c.data().platforms {
		if slices.ContainsFunc(p.signs, func(sign string) bool { return strings.Contains(text, sign) }) {
			found = append(found, p.id)
		}
	}
	return found
}

func (t *tables) addPlatform(e facts.Entry) error {
	if len(e.Fields) != 2 || e.Fields[0].Key != "name" || e.Fields[1].Key != "signs" {
		return e.Errorf("expected a platform with a name and signs")
	}
	signs := strings.Split(strings.ToLower(e.Fields[1].Text), " | ")
	for _, sign := range signs {
		if len(sign) < MinPrefix {
			return e.Errorf("%q needs %d bytes", sign, MinPrefix)
		}
	}
	t.platforms = append(t.platforms, platform{Platform(e.Text), e.Fields[0].Text, signs})
	return nil
}

// addAdvice adds the field "remedy on PLATFORM" to a cause.
func (t *tables) addAdvice(c *Cause, id string, f facts.Field) error {
	i := slices.IndexFunc(t.platforms, func(p platform) bool { return string(p.id) == id })
	if i < 0 {
		return f.Errorf("unknown platform %q", id)
	}
	c.advice = append(c.advice, Advice{Platform(id), t.platforms[i].name, f.Text})
	return nil
}

// symptom returns the signs of a platform as phrases in logs.
func (p platform) symptom() *Symptom {
	s := &Symptom{On: p.id}
	for _, sign := range p.signs {
		s.Phrases = append(s.Phrases, Phrase(sign))
	}
	return s
}
