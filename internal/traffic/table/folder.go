package table

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/internal/traffic/row"
)

// Folder is a traffic.Source of the tables that a Writer has written. An exchange that several
// machines have captured is one event.
type Folder struct {
	Dir     string
	Catalog *catalog.Catalog
}

// IsFolder reports whether a folder has tables.
func IsFolder(dir string) bool {
	info, err := os.Stat(filepath.Join(dir, exchangesTable))
	return err == nil && info.IsDir()
}

// Info implements traffic.Source.
func (s *Folder) Info() traffic.Info {
	return traffic.Info{Name: s.Dir, Provides: traffic.Heads | traffic.Bodies}
}

// Read implements traffic.Source.
func (s *Folder) Read(ctx context.Context, f *traffic.Feed) error {
	copies, err := findCopies(ctx, s.Dir)
	if err != nil {
		return err
	}
	var e traffic.Event
	err = Read(s.Dir, func(saved *Saved) bool {
		if copies.has(saved.stored) {
			f.Update(func(all *traffic.Summary) { all.Copies++ })
			return ctx.Err() == nil
		}
		saved.Failure = row.Failures(e.Failure[:0], s.Catalog, &saved.Row)
		e = traffic.Stored(saved.Row, saved.parts, saved.Weight)
		f.Event(&e)
		return ctx.Err() == nil
	})
	return cmp.Or(err, ctx.Err())
}
