package body

import (
	"slices"
	"strconv"
)

// Table is an array of structs that have only integers. It takes far less time and memory than a map for each struct,
// which matters for a request with all the partitions of a broker.
type Table struct {
	Keys   []string
	Values []int64 // one for each key, struct after struct
}

// table writes the array at an op. Like object, it leaves out the keys that the version lacks.
func (w *writer) table(op int, t Table) {
	var buffer [8]string
	members := buffer[:0] // in the order of the keys; each begins with a comma
	for range t.Keys {
		members = append(members, "")
	}
	for field := range w.layout.Fields(op + 1) {
		info := &w.layout.Info[field]
		i := slices.Index(t.Keys, info.Key)
		if i >= 0 {
			members[i] = info.Member
		}
	}
	w.text = append(w.text, '[')
	for first := 0; first < len(t.Values); first += len(members) {
		if first > 0 {
			w.text = append(w.text, ',')
		}
		start := len(w.text)
		for i, member := range members {
			if member != "" {
				w.text = strconv.AppendInt(append(w.text, member...), t.Values[first+i], 10)
			}
		}
		w.closeObject(start)
	}
	w.text = append(w.text, ']')
}
