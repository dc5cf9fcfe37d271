package table

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/traffic"
)

// Folder is a traffic.Source of the tables that a Writer has written. An exchange that several
// machines have captured is one event. It reads only the columns that the sinks and the filter need.
type Folder struct {
	Dir     string
	Catalog *catalog.Catalog
}

// IsFolder reports whether a folder has tables. Before its first interval is complete, it has only
// api_versions.
func IsFolder(dir string) bool {
	if info, err := os.Stat(filepath.Join(dir, exchangesTable)); err == nil {
		return info.IsDir()
	}
	_, err := os.Stat(filepath.Join(dir, apiVersionsTable+extension))
	return err == nil
}

// Info implements traffic.Source.
func (s *Folder) Info() traffic.Info {
	return traffic.Info{Name: s.Dir, Provides: traffic.Heads | traffic.Bodies}
}

// Read implements traffic.Source.
func (s *Folder) Read(ctx context.Context, f *traffic.Feed) error {
	names, err := filesOf(s.Dir)
	if err != nil {
		return err
	}
	r := plan(s, names, f)
	if r.copies, err = findCopies(ctx, inTable(s.Dir, exchangesTable, names)); err != nil {
		return err
	}
	if r.copies != nil {
		r.wanted.exchanges = append(r.wanted.exchanges, namesOf(&sightings{})...)
	}
	err = r.read(ctx, func() error { return f.Rows(func(to *traffic.Rows) error { return r.rows(to) }) })
	f.Update(func(all *traffic.Summary) {
		all.Copies, all.Recorded = r.copied, append(r.notes.entries(), killed(s.Dir)...)
	})
	return err
}

// plan returns a reader of the columns that a feed needs.
func plan(s *Folder, names []string, f *traffic.Feed) *reader {
	keys, measures, runs := f.RunFields()
	for i, name := range keys {
		if name == "client" { // a group has only its name
			keys[i] = "clientId"
		}
	}
	wanted := columnsOf(slices.Concat([]string{"time"}, keys, measures)) // for Summary.Now
	if !runs {
		wanted = columnsOf(nil)
	}
	var filter *watcher
	if f.Filter() != nil {
		filter = newWatcher(columnsOf(f.Filter().Fields()))
		wanted = wanted.and(filter.columns)
	}
	r := newReader(s.Dir, names, s.Catalog, wanted)
	if r.filter = filter; runs {
		r.keys = newWatcher(columnsOf(append([]string{}, keys...)))
	}
	return r
}
