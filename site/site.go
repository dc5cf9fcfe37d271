package site

import (
	"context"
	"iter"
	"net/http"

	"github.com/kscope/kscope/internal/web/site"
	"github.com/kscope/kscope/message"
)

// Options configure a site.
type Options struct {
	// Engine returns the script of the playground. If it is nil, the site has none.
	Engine func() ([]byte, error)
}

// Site is the web reference of a codec. It is safe for concurrent use.
type Site struct{ site *site.Site }

// Total is the number and the total size of the files that Write has written.
type Total struct {
	Files int
	Bytes int64
}

// New returns a site. Pages are rendered when they are requested or written.
func New(c *message.Codec, o Options) (*Site, error) {
	s, err := site.New(c, site.Options{Engine: o.Engine})
	if err != nil {
		return nil, err
	}
	return &Site{s}, nil
}

// ServeHTTP serves the files of the site.
func (s *Site) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.site.ServeHTTP(w, r) }

// Paths returns the addresses of all files, relative to the site's root.
func (s *Site) Paths() iter.Seq[string] { return s.site.Paths() }

// Write writes all files below dir, creating it if necessary. It does not remove other
// files.
func (s *Site) Write(dir string) (Total, error) {
	t, err := s.site.Write(context.Background(), dir)
	return Total{t.Files, t.Bytes}, err
}

// MakeFolder creates the folder dir.
func MakeFolder(dir string) error { return site.MakeFolder(dir) }
