package diff

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/schema"
)

// Break is a range of versions that a loaded schema encodes differently than a release.
type Break struct {
	Name    string // of the message in the release
	Release catalog.Release
	catalog.LayoutDiff
}

// Breaks compares a loaded schema with the stable versions of its message in a release or, if
// that is empty, in the newest release with each version. The catalog must have no loaded schemas.
func Breaks(builtin *catalog.Catalog, r catalog.Release, loaded *schema.Message) (all []Break) {
	for _, v := range versionsOf(loaded.Valid) {
		released, in := stableSchema(builtin, r, loaded, v)
		if released == nil {
			continue
		}
		changes := incompatibleAt(released, loaded, v)
		if len(changes) == 0 {
			continue
		}
		if n := len(all) - 1; n >= 0 && all[n].Versions.Hi == v-1 && slices.Equal(all[n].Differences, changes) {
			all[n].Versions.Hi = v
			continue
		}
		all = append(all, Break{released.Name, in, catalog.LayoutDiff{Versions: schema.Versions{Lo: v, Hi: v}, Differences: changes}})
	}
	return all
}

// stableSchema returns the schema that m replaces in version v and its release, or nil if the
// version is new or unstable.
func stableSchema(c *catalog.Catalog, r catalog.Release, m *schema.Message, v int16) (*schema.Message, catalog.Release) {
	e, err := c.Lookup(m.Name, r)
	api, unknown := c.API(m.APIKey)
	switch { // nodes identify requests and responses by their key, whatever their name
	case unknown == nil && m.Type == schema.Request:
		e, err = c.Lookup(api.Request.Name, r)
	case unknown == nil && m.Type == schema.Response:
		e, err = c.Lookup(api.Response.Name, r)
	}
	if err != nil {
		return nil, ""
	}
	if r == "" {
		span, ok := e.With(v)
		if !ok {
			return nil, ""
		}
		r = span.Last
	}
	released, _, err := c.Schema(e.Name, v, r)
	if err != nil {
		return nil, ""
	}
	marked := e
	if api, err := c.APIByName(e.APIName(), r); err == nil && e.Type == schema.Response {
		marked = api.Request // only requests mark a version as unstable
	}
	if span, _ := marked.At(r); span.Unstable && v == span.Versions.Hi {
		return nil, ""
	}
	return released, r
}

// incompatibleAt returns the differences that change the bytes of version v.
func incompatibleAt(from, to *schema.Message, v int16) []schema.Difference {
	return slices.DeleteFunc(schema.Compare(from, v, to, v), func(d schema.Difference) bool { return !changesBytes(d, from, to, v) })
}

// changesBytes reports whether a difference makes the schemas incompatible in version v.
func changesBytes(d schema.Difference, released, loaded *schema.Message, v int16) bool {
	switch d.Kind {
	case schema.Added: // readers skip unknown tags (KIP-482)
		return !isTagged(loaded, d.Path, v)
	case schema.DefaultValue: // writers omit a tagged field that has its default
		return isTagged(loaded, d.Path, v)
	case schema.Identity:
		return released.Type == loaded.Type && released.APIKey != loaded.APIKey
	}
	return d.Kind.OnWire()
}

// isTagged reports whether the field at the path of a difference is tagged in version v.
func isTagged(m *schema.Message, path string, v int16) (tagged bool) {
	fields := m.Fields
	for name := range strings.SplitSeq(path, ".") {
		i := slices.IndexFunc(fields, func(f *schema.Field) bool { return f.Name == name && f.Versions.Has(v) })
		if i < 0 {
			return false
		}
		tagged, fields = fields[i].Tagged.Has(v), m.FieldsOf(fields[i])
	}
	return tagged
}
