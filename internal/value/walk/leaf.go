package walk

import "strconv"

// Leaf is a scalar in some JSON, with the type that a schema gives it.
type Leaf struct {
	Path string // such as `items[0].tags["a"]`; "" for the whole value
	Type string // such as "bytes" or "timestamp-millis"
	Text []byte
	// IsUnset marks a field that the JSON lacks. Its text is the default that the schema states, or empty for zero.
	IsUnset bool
}

// AppendLeaves appends the scalars of some JSON at a path, with the types of JSON.
func AppendLeaves(all []Leaf, path string, n *Node) []Leaf {
	switch n.Kind() {
	case "object":
		for i := range n.Inner {
			all = AppendLeaves(all, FieldPath(path, n.Inner[i].Name), &n.Inner[i])
		}
	case "array":
		for i := range n.Inner {
			all = AppendLeaves(all, ItemPath(path, i), &n.Inner[i])
		}
	default:
		all = append(all, Leaf{Path: path, Type: n.Kind(), Text: n.Text})
	}
	return all
}

// FieldPath returns the path of a field of the value at another path.
func FieldPath(path, name string) string {
	if path == "" {
		return name
	}
	return path + "." + name
}

// ItemPath is like FieldPath for an element of an array.
func ItemPath(path string, index int) string { return path + "[" + strconv.Itoa(index) + "]" }

// EntryPath is like FieldPath for a value of a map.
func EntryPath(path, key string) string {
	return path + "[" + string(String().JSON(nil, []byte(key))) + "]"
}
