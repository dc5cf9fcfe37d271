package table

import (
	"context"

	"github.com/kscope/kscope/internal/dataset/columnar"
)

// ahead is the number of batches of a stream: one is in use, one is being read, and one waits.
const ahead = 3

// batch is a part of a file. Each file has at least one, which can be empty.
type batch[V vectors] struct {
	columns V
	targets []columnar.Target // the columns that are read
	rows    int
	last    bool // of its file
	err     error

	name    string // of the file
	version int
	notes   string // see notesKey
}

// zeros are the values of the columns that are not read.
type zeros struct {
	numbers [columnar.BatchRows]int64
	texts   [columnar.BatchRows]string
}

// choose selects the columns that are read, and sets the others to zeros.
func (b *batch[V]) choose(names []string, z *zeros) {
	for _, t := range b.columns.targets() {
		if t.Texts != nil {
			*t.Texts = z.texts[:]
		} else {
			*t.Numbers = z.numbers[:]
		}
	}
	b.targets = only(b.columns, names)
	for _, t := range b.targets { // reading must not overwrite the zeros
		if t.Texts != nil {
			*t.Texts = nil
		} else {
			*t.Numbers = nil
		}
	}
}

// stream reads the files of a table in their order, while its user works on earlier rows.
type stream[V vectors] struct {
	*batch[V] // in use

	open        func(name string) (f *columnar.File, version int, err error)
	wanted      func(version int) (columns []string)
	zeros       *zeros
	ready, free chan *batch[V]
}

// start reads files until there is an error or the context ends. The caller must call wait.
func (s *stream[V]) start(ctx context.Context, names []string, create func() V) {
	s.ready, s.free = make(chan *batch[V], ahead+1), make(chan *batch[V], ahead)
	for range ahead {
		s.free <- &batch[V]{columns: create()}
	}
	go func() {
		defer close(s.ready)
		for _, name := range names {
			if err := s.read(ctx, name); err != nil {
				s.ready <- &batch[V]{err: err}
				return
			}
		}
	}()
}

func (s *stream[V]) read(ctx context.Context, name string) error {
	f, version, err := s.open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	notes, _ := f.Footer().Lookup(notesKey)
	for last := false; !last; {
		var b *batch[V]
		select {
		case b = <-s.free:
		case <-ctx.Done():
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if b.version != version {
			b.choose(s.wanted(version), s.zeros)
		}
		if b.rows, last, err = f.Read(b.targets); err != nil {
			return err
		}
		b.last, b.name, b.version, b.notes = last, name, version, notes
		s.ready <- b
	}
	return nil
}

// next replaces the batch in use with the next one, which must exist.
func (s *stream[V]) next() error {
	if s.batch != nil {
		s.free <- s.batch
	}
	s.batch = <-s.ready
	return s.err
}

// wait waits until the stream has closed its files, after the end of its context.
func (s *stream[V]) wait() {
	for range s.ready {
	}
}
