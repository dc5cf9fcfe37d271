package profile

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/value/format"
)

// The types of fields and keys that the code refers to. All types are phrases for sentences.
const (
	null    = "null"
	integer = "an integer"
	decimal = "a decimal number"
	text    = "text"
	digits  = "a number in text"
	uuid    = "a UUID in text"
)

// leaf is a part of a record that has only a type.
type leaf string

// typeOf returns the type of a leaf, or of a value of JSON.
func typeOf(v any) string {
	switch v := v.(type) {
	case leaf:
		return string(v)
	case map[string]any:
		return object
	case []any:
		return array
	case string:
		return "a string"
	case bool:
		return "a boolean"
	case json.Number:
		if strings.ContainsAny(string(v), ".eE") {
			return decimal
		}
		return integer
	}
	return null
}

// wider returns the type whose values can have a type by chance, or else that type.
func wider(kind string) string {
	switch kind {
	case integer:
		return decimal
	case digits, uuid:
		return text
	}
	return kind
}

var (
	digitsForm = lazy.Compile(`^-?[0-9]+$`)
	uuidForm   = lazy.Compile(`^[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}$`)
	// nameForm allows one short number, as in sha256 or line_2, but not as in user-17.
	nameForm = lazy.Compile(`^[_$@#]*\pL[\pL\pM_.:-]*?((\pL[0-9]{1,3}|[0-9])[\pL\pM_.:-]*)?$`)
)

// keyFormat returns the format of a key. It does not tell kinds of binary data apart, which any bytes have by chance.
func keyFormat(key []byte) leaf {
	switch f := format.Of(key); {
	case key == nil:
		return null
	case f.HasSchemaID() && len(key) != format.Long.Size() && len(key) != format.UUID.Size(): // a number or UUID can begin like a prefix
		return leaf("data with schema id " + f.SchemaID())
	case f.Kind == format.Text && digitsForm().Match(key):
		return digits
	case f.Kind == format.Text && uuidForm().Match(key):
		return uuid
	case f.Kind == format.Text, f.Kind == format.JSON, f.Kind == format.Empty:
		return leaf(f.Kind.String())
	}
	return "binary data"
}

// anyName stands for the keys of an object that are data.
const anyName = "*"

// isName reports whether the key of an object looks like an identifier in a program.
func isName(key string) bool {
	const longest = 64
	return len(key) <= longest && nameForm().MatchString(key)
}

// parse returns an object or array of JSON, or else nil.
func parse(data []byte) any {
	if format.Of(data).Kind != format.JSON {
		return nil
	}
	d := json.NewDecoder(bytes.NewReader(bytes.TrimPrefix(data, []byte("\ufeff"))))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil
	}
	return v
}
