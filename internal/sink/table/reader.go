package table

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/dataset/columnar"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/internal/traffic"
)

// Read calls add for each exchange in a folder that a Writer has written, until it returns
// false. The exchange is valid until add returns.
func Read(dir string, add func(*Saved) bool) error {
	names, err := filesOf(dir)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	r := newReader(dir, names, catalog.Builtin(), columnsOf(nil))
	to := &caller{add: add, saved: &r.saved, stop: cancel}
	if err = r.read(ctx, func() error { return r.rows(to) }); ctx.Err() != nil {
		return nil
	}
	return err
}

// caller is the receiver of Read.
type caller struct {
	add   func(*Saved) bool
	saved *Saved
	stop  func()
}

// Selects implements receiver.
func (*caller) Selects(*traffic.Event, bool) bool { return true }

// Add implements receiver.
func (c *caller) Add(*traffic.Event, *row.Run) bool {
	more := c.add(c.saved)
	if !more {
		c.stop()
	}
	return more
}

// filesOf returns the files of exchanges in a folder, relative to the folder of that table.
func filesOf(dir string) (names []string, err error) {
	if !IsFolder(dir) {
		return nil, fmt.Errorf("%s: expected a folder with tables, found no folder %s", dir, exchangesTable)
	}
	root := filepath.Join(dir, exchangesTable)
	err = filepath.WalkDir(root+string(filepath.Separator), func(name string, entry fs.DirEntry, err error) error {
		if entry == nil && os.IsNotExist(err) { // no interval is complete
			return nil
		}
		if err == nil && !entry.IsDir() && filepath.Ext(name) == extension {
			name, err = filepath.Rel(root, name)
			names = append(names, name)
		}
		return err
	})
	return names, err
}

// inTable returns the paths of the files that filesOf has returned, in a table.
func inTable(dir, table string, names []string) (paths []string) {
	for _, name := range names {
		paths = append(paths, filepath.Join(dir, table, name))
	}
	return paths
}

// Learned returns the addresses that brokers have returned to clients.
func Learned(dir string) (map[string]bool, error) {
	all := map[string]bool{}
	var hosts []string
	var ports []int64
	names, _ := fs.Glob(os.DirFS(dir), addressesTable+"/*/*/*"+extension) // the pattern is valid
	for _, name := range names {
		f, _, err := open[Address](filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		err = f.Distinct([]columnar.Target{texts("learned_host", &hosts), numbers("learned_port", &ports)}, func(rows int) {
			for i := range rows {
				all[address(hosts[i], ports[i])] = true
			}
		})
		if f.Close(); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// reader joins the exchanges of a folder with their partitions. Both tables have the same order, so
// that the partitions of an exchange follow those of the exchange before it.
type reader struct {
	dir    string
	names  []string // see filesOf
	wanted selection
	checks bool     // both tables have the columns that identify an exchange
	copies *copies  // nil if there are none
	filter *watcher // nil without a filter
	keys   *watcher // nil unless the receiver takes runs

	exchanges  stream[*exchanges]
	partitions stream[*partitions]
	part       int // the next row of partitions

	saved  Saved
	run    row.Run
	total  float64 // bytes of all rows so far, with their weights
	row    int64   // rows of the current file so far
	copied int64   // rows that were left out as copies
	notes  notes
}

func newReader(dir string, names []string, c *catalog.Catalog, wanted selection) *reader {
	wanted.exchanges = append(wanted.exchanges, "weight")
	r := &reader{dir: dir, names: names, wanted: wanted, checks: slices.Contains(wanted.partitions, "ts")}
	r.saved.hasParts = slices.Contains(wanted.partitions, "batch_count")
	r.saved.catalog, r.run.Columns = c, &row.Columns{Parts: make([]int64, columnar.BatchRows)}
	r.saved.client.wanted, r.saved.broker.wanted = slices.Contains(wanted.exchanges, "client_port"), slices.Contains(wanted.exchanges, "broker_port")
	return r
}

// read calls do for each batch of exchanges, which must call rows.
func (r *reader) read(ctx context.Context, do func() error) error {
	ctx, cancel := context.WithCancel(ctx)
	x, p, z := &r.exchanges, &r.partitions, &zeros{}
	x.open, x.zeros, x.wanted = open[Exchange], z, func(version int) []string { return r.wanted.joined(version).exchanges }
	p.open, p.zeros, p.wanted = open[Partition], z, func(version int) []string { return r.wanted.joined(version).partitions }
	x.start(ctx, inTable(r.dir, exchangesTable, r.names), func() *exchanges { return &exchanges{} })
	defer x.wait()
	p.start(ctx, inTable(r.dir, partitionsTable, r.names), func() *partitions { return &partitions{} })
	defer p.wait()
	defer cancel()
	for range r.names {
		if err := r.file(ctx, do); err != nil {
			return err
		}
	}
	return nil
}

// file reads the files of an interval.
func (r *reader) file(ctx context.Context, do func() error) error {
	x, p := &r.exchanges, &r.partitions
	if err := cmp.Or(x.next(), p.next()); err != nil {
		return err
	}
	if x.version != p.version {
		return fmt.Errorf("%s has version %d of the tables, but %s has version %d", x.name, x.version, p.name, p.version)
	}
	if err := r.notes.add(x.notes); err != nil {
		return fmt.Errorf("%s: the file is damaged: %w", x.name, err)
	}
	r.part, r.row = 0, 0
	r.viewPartitions()
	for {
		if err := cmp.Or(do(), ctx.Err()); err != nil {
			return err
		}
		if x.last {
			break
		}
		if err := x.next(); err != nil {
			return err
		}
	}
	if r.part < p.rows || !p.last {
		return r.mismatch()
	}
	return nil
}

func (r *reader) mismatch() error {
	return fmt.Errorf("%s has other rows than %s, or another order", r.partitions.name, r.exchanges.name)
}
