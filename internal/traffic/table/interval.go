package table

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/atomicfile"
)

// maxFile is the size at which the files of an interval are completed early.
const maxFile = 256 << 20

// startLayout is how file names contain the beginning of their interval.
const startLayout = "20060102T150405.000000Z"

// interval contains the files of the exchanges that end in an interval.
type interval struct {
	folder     *atomicfile.Folder
	exchanges  *file[Exchange]
	partitions *file[Partition]
	addresses  *file[Address]
	findings   string // name of the file, which exists only if there are any
	rows       int64
}

// newInterval creates the files of an interval, so that the next process knows its beginning
// if this one is killed.
func newInterval(folder *atomicfile.Folder, dir, host string, from time.Time) (*interval, error) {
	from = from.UTC()
	in := &interval{folder: folder}
	hour := from.Format("dt=2006-01-02/hh=15")
	name := host + "-" + from.Format(startLayout)
	for n := 2; exists(filepath.Join(dir, partOf(exchangesTable, hour, name))); n++ {
		name = fmt.Sprintf("%s-%s-%d", host, from.Format(startLayout), n)
	}
	in.findings = partOf(findingsTable, hour, name)
	var errs [3]error
	in.exchanges, errs[0] = create[Exchange](folder, partOf(exchangesTable, hour, name))
	in.partitions, errs[1] = create[Partition](folder, partOf(partitionsTable, hour, name))
	in.addresses, errs[2] = create[Address](folder, partOf(addressesTable, hour, name))
	if err := errors.Join(errs[:]...); err != nil {
		return nil, errors.Join(err, folder.Close())
	}
	return in, nil
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

// began returns the beginning of the interval of a file.
func began(name string) (at time.Time, ok bool) {
	name = strings.TrimSuffix(filepath.Base(name), extension)
	for i := range name {
		if i == 0 || name[i-1] == '-' {
			if at, err := time.Parse(startLayout, name[i:min(i+len(startLayout), len(name))]); err == nil {
				return at, true
			}
		}
	}
	return at, false
}

// write adds the rows of a buffer.
func (in *interval) write(b *buffer) error {
	in.rows += int64(len(b.exchanges))
	_, err := in.addresses.table.Write(b.learnedRows())
	return errors.Join(err,
		in.exchanges.write(b.exchanges, order(b.exchanges)),
		in.partitions.write(b.partitions, order(b.partitions)))
}

// writeFindings writes all findings of the interval.
func (in *interval) writeFindings(rows []Finding) error {
	if len(rows) == 0 {
		return nil
	}
	return writeFile(in.folder, in.findings, rows)
}

// commit completes the files and moves them to their folder.
func (in *interval) commit() error {
	err := errors.Join(in.exchanges.close(), in.partitions.close(), in.addresses.close())
	if err == nil {
		err = in.folder.Commit()
	}
	return errors.Join(err, in.folder.Close())
}

// discard removes the files.
func (in *interval) discard() error {
	return errors.Join(in.exchanges.out.Close(), in.partitions.out.Close(), in.addresses.out.Close(), in.folder.Close())
}
