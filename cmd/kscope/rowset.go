package main

import (
	"fmt"
	"io"
	"strconv"
)

// column has the head of a column in tables, and its key in JSON.
type column struct{ head, key string }

// rowSet is a list with a row of values for each entry.
type rowSet struct {
	columns []column
	rows    [][]any
}

func (r *rowSet) add(values ...any) { r.rows = append(r.rows, values) }

func (r *rowSet) json(w io.Writer) error {
	for _, row := range r.rows {
		object := map[string]any{}
		for i, v := range row {
			object[r.columns[i].key] = v
		}
		if err := writeJSON(w, object); err != nil {
			return err
		}
	}
	return nil
}

func (r *rowSet) cells() [][]string {
	heads := make([]string, len(r.columns))
	for i, c := range r.columns {
		heads[i] = c.head
	}
	all := [][]string{heads}
	for _, row := range r.rows {
		cells := make([]string, len(row))
		for i, v := range row {
			cells[i] = cell(v)
		}
		all = append(all, cells)
	}
	return all
}

func cell(v any) string {
	switch v := v.(type) {
	case int:
		return strconv.Itoa(v)
	case bool:
		if v {
			return "yes"
		}
		return "no"
	case string:
		return v
	case fmt.Stringer:
		return v.String()
	}
	return "-" // unknown or not applicable
}
