package diff

import "github.com/kscope/kscope/schema"

// Marks describes what version v of a message added or changed: "new in v3",
// "v3: may be null". The keys are paths of fields, as in [view.Doc]'s Marks; all
// are the differences from the version before.
func Marks(all []schema.Difference, v int16) map[string]string {
	marks := map[string]string{}
	in := version(v)
	for _, d := range all {
		before, marked := marks[d.Path]
		switch {
		case d.Kind == schema.Removed || d.Kind == schema.Identity:
		case marked:
			marks[d.Path] = before + ", " + Words(d)
		case d.Kind == schema.Added:
			marks[d.Path] = "new in " + in
		default:
			marks[d.Path] = in + ": " + Words(d)
		}
	}
	return marks
}

// Words describes a difference in a few words, from the second version's point
// of view: "new, int8", "may be null", "was called Topic".
func Words(d schema.Difference) string {
	on := d.To == "true"
	switch d.Kind {
	case schema.Added:
		return "new, " + d.To
	case schema.Removed:
		return "gone, was " + d.From
	case schema.Moved:
		return "moved, was " + d.From
	case schema.Nullability:
		return pick(on, "may be null", "no longer null")
	case schema.Flexibility:
		return pick(on, "flexible", "not flexible")
	case schema.FieldRenamed:
		return "was called " + d.From
	case schema.StructRenamed:
		return "struct was called " + d.From
	case schema.DefaultValue:
		return "default " + defaultText(d.To) + ", was " + defaultText(d.From)
	case schema.Redeclared:
		return d.To + ", was " + d.From + " with the same encoding"
	case schema.Ignorability:
		return pick(on, "ignorable", "no longer ignorable")
	}
	return d.To + ", was " + d.From
}

func defaultText(s string) string { return pick(s == "", "none", s) }

func pick(first bool, a, b string) string {
	if first {
		return a
	}
	return b
}
