package schema

import (
	"fmt"
	"slices"
	"testing"
)

// TestSameEncoding compares all pairs of types, in a plain and in a flexible version.
func TestSameEncoding(t *testing.T) {
	// The types of a group have the same encoding, and no others have it.
	both := [][]string{{"bool", "int8"}, {"int16", "uint16"}, {"int64"}, {"float64"}, {"uuid"}, {"[]int64"}}
	for version, groups := range [][][]string{
		slices.Concat(both, [][]string{
			{"int32", "uint32", "One"}, {"[]int32", "[]uint32", "[]One"},
			{"string"}, {"bytes", "records", "[]int8", "[]bool"}, {"[]string"}, {"[]bytes"},
		}),
		slices.Concat(both, [][]string{
			{"int32", "uint32"}, {"One"}, {"[]int32", "[]uint32"}, {"[]One"},
			{"string", "bytes", "records", "[]int8", "[]bool"}, {"[]string", "[]bytes"},
		}),
	} {
		for _, group := range groups {
			for _, to := range slices.Concat(groups...) {
				checkRetyping(t, int16(version), group, to)
			}
		}
	}
}

// checkRetyping checks that changing each type of a group to another type is on the wire, unless that is in the group.
func checkRetyping(t *testing.T, v int16, group []string, to string) {
	t.Helper()
	with := func(typ string) *Message {
		fields := ""
		if ParseFieldType(typ).IsStruct() {
			fields = `,"fields":[{"name":"X","type":"int32","versions":"0+"}]`
		}
		return mustParse(t, fmt.Sprintf(`{"name":"M","type":"data","validVersions":"0-1","flexibleVersions":"1+",
			"fields":[{"name":"F","type":%q,"versions":"0+"%s}]}`, typ, fields))
	}
	for _, from := range group {
		found := Compare(with(from), v, with(to), v)
		onWire := slices.ContainsFunc(found, func(d Difference) bool { return d.Kind.OnWire() })
		if onWire == slices.Contains(group, to) || from != to && len(found) == 0 {
			t.Errorf("version %d, %s -> %s: %v", v, from, to, found)
		}
	}
}
