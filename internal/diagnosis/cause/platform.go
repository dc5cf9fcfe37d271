package cause

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/protocol/facts"
)

// Platform is the id of a service, framework, environment or group protocol with advice of its own, such as msk.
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
func (c *Catalog) Platforms(names ...string) []Platform {
	text := strings.ToLower(strings.Join(names, "\n"))
	occurs := func(sign string) bool { return strings.Contains(text, sign) }
	found := lists.Where(c.data().settings.platforms, func(p *platform) bool { return slices.ContainsFunc(p.signs, occurs) })
	return lists.Map(found, func(p *platform) Platform { return p.id })
}

// platform returns the platform with an id, or nil.
func (s *settings) platform(id Platform) *platform {
	return lists.Find(s.platforms, func(p *platform) bool { return p.id == id })
}

func (s *settings) addPlatform(e facts.Entry) error {
	keys := ""
	for _, f := range e.Fields {
		keys += f.Key + ":"
	}
	var signs []string
	if keys == "name:signs:" {
		signs = strings.Split(strings.ToLower(e.Fields[1].Text), " | ")
	} else if keys != "name:" {
		return e.Errorf("expected a platform with a name, and perhaps signs")
	}
	for _, sign := range signs {
		if len(sign) < MinPrefix {
			return e.Errorf("%q needs %d bytes", sign, MinPrefix)
		}
	}
	s.platforms = append(s.platforms, &platform{Platform(e.Text), e.Fields[0].Text, signs})
	return nil
}

// symptom returns the signs of a platform as phrases in logs.
func (p platform) symptom() *Symptom {
	return &Symptom{On: p.id, Phrases: lists.Map(p.signs, func(sign string) Phrase { return Phrase(sign) })}
}
