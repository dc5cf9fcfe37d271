// Package jsonschema finds the place at which JSON does not fit a JSON Schema of the drafts 4 to 2020-12.
//
// Each keyword is checked, or is a known annotation, or is named in [Schema.Unchecked]. That list has format,
// unevaluatedItems, unevaluatedProperties, dynamic references, unknown keywords, those that the draft of the schema
// lacks or ignores beside $ref, those with invalid arguments, patterns that package regexp rejects, and references
// to anchors or to missing documents. The package opens no URL. A schema that names no draft has the keywords of all.
//
// An unchecked part never causes a mismatch, also not inside not, oneOf, if or contains. Numbers are compared as
// exact decimals.
package jsonschema
