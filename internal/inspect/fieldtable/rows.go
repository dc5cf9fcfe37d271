package fieldtable

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/schema"
)

// Row describes a field. Its name is indented by two spaces for each struct around it.
type Row struct {
	Name, Type, Versions, Default, Meaning string
}

// Rows returns the fields that one of the versions has, in the order of the schema.
func Rows(c *catalog.Catalog, m *schema.Message, versions schema.Versions) []Row {
	l := fieldList{catalog: c, message: m, versions: versions}
	l.add(m.Fields, m.Valid, "")
	return l.rows
}

// fieldList is the table of a message's fields.
type fieldList struct {
	catalog  *catalog.Catalog
	message  *schema.Message
	versions schema.Versions // those whose fields are listed
	rows     []Row
}

// add adds a row for each field that one of the versions has. Fields of the struct at a path,
// which ends with a dot, are indented. They exist only in outer, the versions that have the struct.
func (l *fieldList) add(fields []*schema.Field, outer schema.Versions, path string) {
	indent := strings.Repeat("  ", strings.Count(path, "."))
	for _, f := range fields {
		all := f.Versions.Intersect(outer)
		in := all.Intersect(l.versions)
		if in.Empty() {
			continue
		}
		l.rows = append(l.rows, Row{indent + f.Name, typeWords(f, in), all.String(), defaultText(f),
			f.About + l.values(f, path)})
		if f.Type.IsStruct() {
			l.add(l.message.FieldsOf(f), all, path+f.Name+".")
		}
	}
}

// values returns the names of a field's values, unless the description explains the numbers.
func (l *fieldList) values(f *schema.Field, path string) string {
	names := l.catalog.Meaning(l.message.Name, path+f.Name, f.Type).Names
	if len(names) == 0 || strings.ContainsAny(f.About, "0123456789") {
		return ""
	}
	var all []string
	for _, n := range slices.Sorted(maps.Keys(names)) {
		all = append(all, fmt.Sprintf("%d %s", n, names[n]))
	}
	return " (" + strings.Join(all, ", ") + ")"
}

// typeWords returns the type of a field, and whether it can be null or is tagged in some of
// the versions.
func typeWords(f *schema.Field, versions schema.Versions) string {
	text := f.Type.String()
	add := func(word string, in schema.Versions) {
		if in = in.Intersect(versions); in.Empty() {
			return
		}
		if text += ", " + word; in != versions {
			text += " in " + in.String()
		}
	}
	add("nullable", f.Nullable)
	add(fmt.Sprintf("tag %d", f.Tag), f.Tagged)
	return text
}

// defaultText returns the default of a field as in JSON, or "" for structs.
func defaultText(f *schema.Field) string {
	isText := !f.Type.Array && (f.Type.Elem == "string" || f.Type.Elem == "bytes")
	switch {
	case f.HasDefault && f.Default != "null" && isText:
		return fmt.Sprintf("%q", f.Default)
	case f.HasDefault:
		return strings.ToLower(f.Default)
	case f.Type.Array:
		return "[]"
	case isText:
		return `""`
	case f.Type.Elem == "bool":
		return "false"
	case f.Type.IsStruct(), f.Type.Elem == "records", f.Type.Elem == "uuid":
		return ""
	}
	return "0"
}
