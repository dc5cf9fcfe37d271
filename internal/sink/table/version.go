package table

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/parquet-go/parquet-go"

	"github.com/kscope/kscope/internal/dataset/columnar"
)

// Version is the version of the format that this package writes. Each version only adds
// columns and tables.
const Version = 2

// versionKey is the key of the version in the metadata of a file. Files of version 1 lack it.
const versionKey = "kscope.format.version"

// versionOf returns the version of a file. Later ones than Version are an error, because their
// rows could have another meaning.
func versionOf(f *parquet.File) (int, error) {
	text, ok := f.Lookup(versionKey)
	if !ok {
		return 1, nil
	}
	version, err := strconv.Atoi(text)
	if err != nil || version < 1 || version > Version {
		return 0, fmt.Errorf("expected version 1 to %d of the tables, found %q; a newer kscope reads them", Version, text)
	}
	return version, nil
}

// checkColumns returns an error if a file lacks a column, which would be read as zeros.
// Files of older versions can lack some, but then have no unknown ones.
func checkColumns[T any](f *parquet.File, version int) error {
	var missing []string
	columns := parquet.SchemaOf(new(T)).Columns()
	for _, path := range columns {
		if _, ok := f.Schema().Lookup(path...); !ok {
			missing = append(missing, path...)
		}
	}
	if len(missing) > 0 && (version == Version || len(f.Schema().Columns()) > len(columns)-len(missing)) {
		return fmt.Errorf("columns are missing: %s", strings.Join(missing, ", "))
	}
	return nil
}

// open opens a file of the table whose rows have the type T, and returns its version. Errors begin
// with its name.
func open[T any](name string) (f *columnar.File, version int, err error) {
	if f, err = columnar.Open(name); err != nil {
		return nil, 0, err
	}
	if version, err = versionOf(f.Footer()); err != nil {
		err = fmt.Errorf("%s: %w", name, err)
	} else if err = checkColumns[T](f.Footer(), version); err != nil {
		err = f.Damaged(err)
	}
	if err != nil {
		f.Close()
		return nil, 0, err
	}
	return f, version, nil
}
