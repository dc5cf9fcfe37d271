package value

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/value/walk"
)

// avroFile is a file of an Avro schema with the full names of its types.
type avroFile struct {
	Reference
	isValid bool // it is JSON
	defined []string
	used    [][]string // for each name that it uses, the full names that this can stand for
}

func newAvroFile(name string, text []byte) *avroFile {
	f := &avroFile{Reference: Reference{name, withoutComments(text)}}
	var root any
	f.isValid = walk.Count(text) <= walk.MaxParts && json.Unmarshal(f.Text, &root) == nil
	f.addType(root, "")
	return f
}

var avroPrimitives = []string{"null", "boolean", "int", "long", "float", "double", "bytes", "string"}

// addType adds the names in a type, which is within a namespace.
func (f *avroFile) addType(typ any, namespace string) {
	switch typ := typ.(type) {
	case string:
		if !slices.Contains(avroPrimitives, typ) {
			f.used = append(f.used, []string{fullName(typ, namespace), typ})
		}
	case []any:
		for _, branch := range typ {
			f.addType(branch, namespace)
		}
	case map[string]any:
		switch typ["type"] {
		case "array":
			f.addType(typ["items"], namespace)
		case "map":
			f.addType(typ["values"], namespace)
		case "record", "error", "enum", "fixed":
			f.addNamed(typ, namespace)
		default: // a field, or a type with annotations
			f.addType(typ["type"], namespace)
		}
	}
}

func (f *avroFile) addNamed(typ map[string]any, namespace string) {
	if own, ok := typ["namespace"].(string); ok {
		namespace = own
	}
	name, _ := typ["name"].(string)
	name = fullName(name, namespace)
	f.defined = append(f.defined, name)
	f.addType(typ["fields"], name[:max(strings.LastIndexByte(name, '.'), 0)])
}

func fullName(name, namespace string) string {
	if namespace == "" || strings.Contains(name, ".") {
		return name
	}
	return namespace + "." + name
}

// foreign returns the elements of used that the file does not define.
func (f *avroFile) foreign() [][]string {
	own := map[string]bool{}
	for _, name := range f.defined {
		own[name] = true
	}
	return slices.DeleteFunc(slices.Clone(f.used), func(names []string) bool { return own[names[0]] || own[names[1]] })
}

// siblingsOf returns the files in the directory of an Avro schema that define the types which it lacks, each after those that it
// uses. Avro has no imports, so build tools read all files of a directory too. If a type is still missing, hint is
// a suffix for the error of the parser.
func siblingsOf(name string, text []byte) (needed []Reference, hint string, err error) {
	root := newAvroFile(name, text)
	if len(root.foreign()) == 0 {
		return nil, "", nil
	}
	definers, invalid := definersBeside(name)
	isAdded := map[*avroFile]bool{}
	size := len(text)
	var add func(*avroFile)
	add = func(f *avroFile) {
		isAdded[f] = true
		for _, names := range f.foreign() {
			files := definers[names[0]]
			if files == nil {
				files = definers[names[1]]
			}
			switch {
			case files == nil && invalid != "":
				hint = "; no .avsc file beside it defines " + Printable(names[0]) + ", but " + invalid + " is no valid JSON"
			case files == nil:
				hint = "; no .avsc file beside it defines " + Printable(names[0])
			case slices.ContainsFunc(files, func(f *avroFile) bool { return isAdded[f] }):
			case len(files) > 1:
				err = fmt.Errorf("%s: both %s and %s define the type %s; remove one from the directory", name, files[0].Name, files[1].Name, Printable(names[0]))
			default:
				add(files[0])
				needed = append(needed, files[0].Reference)
				size += len(files[0].Text)
			}
		}
	}
	add(root)
	if size > MaxSchema {
		return nil, "", fmt.Errorf("%s: it has more than %d MiB with the files that it uses", name, MaxSchema>>20)
	}
	return needed, hint, err
}

// definersBeside returns the other .avsc files in the directory of a file, by the types that they define. A file that is only about
// a type displaces those that repeat it within another type. It also returns the name of a file that is no JSON, or "".
func definersBeside(name string) (_ map[string][]*avroFile, invalid string) {
	const mostBytes = 8 * MaxSchema
	outer, inner := map[string][]*avroFile{}, map[string][]*avroFile{}
	entries, _ := os.ReadDir(filepath.Dir(name)) // the parser then reports the unknown type
	size := 0
	for _, entry := range entries {
		path := filepath.Join(filepath.Dir(name), entry.Name())
		if !strings.EqualFold(filepath.Ext(path), ".avsc") || entry.Name() == filepath.Base(name) || size > mostBytes {
			continue
		}
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		text, _ := readFile(path) // a file that cannot be read defines nothing
		size += len(text)
		f := newAvroFile(path, text)
		if !f.isValid {
			invalid = path
		}
		for i, typ := range f.defined {
			if i == 0 {
				outer[typ] = append(outer[typ], f)
			} else {
				inner[typ] = append(inner[typ], f)
			}
		}
	}
	for typ, files := range outer {
		inner[typ] = files
	}
	return inner, invalid
}
