package table

import (
	"fmt"
	"strconv"

	"github.com/parquet-go/parquet-go"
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
