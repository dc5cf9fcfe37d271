package row

import (
	"strconv"
	"time"
)

// The functions in this file define fields of each type.

// or sets the JSON of an empty value, so that the member is always there.
func (d *definition) or(empty string) *definition {
	d.empty = empty
	return d
}

// grouped lets exchanges be grouped by a number.
func (d *definition) grouped() *definition {
	d.values = func(r *Row, dst []string) []string { return append(dst, string(d.json(r, nil))) }
	return d
}

// scalar returns a field whose zero value is empty.
func scalar[T comparable](f Field, of func(*Row) T, appendTo func([]byte, T) []byte) *definition {
	return &definition{Field: f, json: func(r *Row, dst []byte) []byte {
		var zero T
		if v := of(r); v != zero {
			return appendTo(dst, v)
		}
		return dst
	}}
}

func number(name, about string, of func(*Row) int) *definition {
	return scalar(Field{name, "number", about}, of, appendNumber)
}

func duration(name, about string, of func(*Row) time.Duration) *definition {
	return scalar(Field{name, "duration", about}, of, appendMilliseconds)
}

func flag(name, about string, of func(*Row) bool) *definition {
	return scalar(Field{name, "bool", about}, of, strconv.AppendBool)
}

func text(name, about string, of func(*Row) string) *definition {
	d := scalar(Field{name, "text", about}, of, appendText)
	d.values = func(r *Row, dst []string) []string { return append(dst, of(r)) }
	return d
}

// header returns a number in the header of a request, which other rows lack.
func header(name, about string, of func(*Row) int) *definition {
	return &definition{Field: Field{name, "number", about}, empty: "null", json: func(r *Row, dst []byte) []byte {
		if !r.IsRequest() {
			return dst
		}
		return appendNumber(dst, of(r))
	}}
}

func moment(name, about string, of func(*Row) time.Time) *definition {
	return &definition{
		Field: Field{name, "time", about}, empty: "null",
		json: func(r *Row, dst []byte) []byte {
			return append(of(r).UTC().AppendFormat(append(dst, '"'), time.RFC3339Nano), '"')
		},
		values: func(r *Row, dst []string) []string { return append(dst, of(r).Format("2006-01-02 15:04")) },
	}
}

// party returns an end of a connection: its address is in JSON, and its name in groups.
func party(name, about string, of func(*Row) (address, name string)) *definition {
	return &definition{
		Field: Field{name, "texts", about}, empty: `""`,
		json: func(r *Row, dst []byte) []byte {
			address, _ := of(r)
			return appendText(dst, address)
		},
		values: func(r *Row, dst []string) []string {
			_, name := of(r)
			return append(dst, name)
		},
	}
}

func names(name, about string, of func(*Row) Names) *definition {
	return &definition{
		Field:  Field{name, "texts", about},
		json:   func(r *Row, dst []byte) []byte { return appendList(dst, of(r), appendText) },
		values: func(r *Row, dst []string) []string { return append(dst, of(r)...) },
	}
}

func numbers(name, about string, of func(*Row) Ints) *definition {
	return &definition{
		Field: Field{name, "numbers", about},
		json:  func(r *Row, dst []byte) []byte { return appendList(dst, of(r), appendNumber) },
		values: func(r *Row, dst []string) []string {
			for _, n := range of(r) {
				dst = append(dst, strconv.Itoa(n))
			}
			return dst
		},
	}
}
