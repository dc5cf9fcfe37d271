package proto

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/value/walk"
)

// CheckRenamed returns an error if a field in some JSON for the message had a message of another name in a former one.
// The package and the outer messages can differ.
func (m *Message) CheckRenamed(former *Message, n *walk.Node) error {
	if m.bare || former.bare || n.Kind() != "object" {
		return nil
	}
	for i := range n.Inner {
		member := &n.Inner[i]
		is, isList := m.messageOf(member.Name)
		was, _ := former.messageOf(member.Name)
		if is == nil || was == nil || member.Kind() == "null" {
			continue
		}
		items := n.Inner[i : i+1]
		if isList {
			items = member.Inner
		}
		for j := range items {
			if is.shortName() != was.shortName() {
				return member.Errorf("it was %s, and would be %s", was.Name, is.Name)
			}
			if err := is.CheckRenamed(was, &items[j]); err != nil {
				return err
			}
		}
	}
	return nil
}

// messageOf returns the message of a field, of its elements or of the values of its map, or nil.
func (m *Message) messageOf(name string) (_ *Message, isList bool) {
	at := slices.IndexFunc(m.fields, func(f *field) bool { return f.name == name })
	if at < 0 {
		return nil, false
	}
	if f := m.fields[at]; f.isMap {
		return f.message.fields[1].message, true
	}
	return m.fields[at].message, m.fields[at].repeated
}

func (m *Message) shortName() string { return m.Name[strings.LastIndexByte(m.Name, '.')+1:] }
