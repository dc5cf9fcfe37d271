package table

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/parquet-go/parquet-go"
)

// input is a Parquet file that is being read. Its errors begin with its name.
type input[T any] struct {
	file *os.File
	rows *parquet.GenericReader[T]
	buf  []T
	next int   // index in buf
	left int64 // rows that the footer announces after buf
	err  error

	version int // of the format
}

func open[T any](name string) (*input[T], error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	in := &input[T]{file: file, buf: make([]T, 0, chunkRows)}
	if err := in.guard(in.readFooter); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return in, nil
}

func (in *input[T]) readFooter() error {
	info, err := in.file.Stat()
	if err != nil {
		return err
	}
	parsed, err := parquet.OpenFile(in.file, info.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return damaged(err)
	}
	if in.version, err = versionOf(parsed); err != nil {
		return err
	}
	if err := cmp.Or(checkColumns[T](parsed, in.version), checkPages(parsed)); err != nil {
		return damaged(err)
	}
	in.rows, in.left = parquet.NewGenericReader[T](parsed), parsed.NumRows()
	return nil
}

func damaged(err error) error { return fmt.Errorf("the file is damaged: %w", err) }

// guard calls a function of the Parquet library, which panics for some invalid files.
func (in *input[T]) guard(f func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = damaged(fmt.Errorf("%v", p))
		}
		if err != nil && err != io.EOF {
			err = fmt.Errorf("%s: %w", in.file.Name(), err)
		}
	}()
	return f()
}

// peek returns the next row, which is valid until the next call. The error is io.EOF at the
// end.
func (in *input[T]) peek() (*T, error) {
	if in.next == len(in.buf) {
		if in.buf, in.next = in.buf[:0], 0; in.err == nil {
			in.err = in.guard(in.read)
		}
		if len(in.buf) == 0 {
			return nil, cmp.Or(in.err, io.EOF)
		}
	}
	return &in.buf[in.next], nil
}

// read fills the buffer.
func (in *input[T]) read() error {
	n, err := in.rows.Read(in.buf[:cap(in.buf)])
	in.left -= int64(n)
	switch ended := err == io.EOF || err == nil && n == 0; {
	case ended && in.left != 0 || in.left < 0:
		return damaged(errors.New("the number of rows differs from that in the footer"))
	case err != nil && !ended:
		return damaged(errors.New(err.Error())) // it can wrap io.EOF
	}
	in.buf = in.buf[:n]
	return err
}

func (in *input[T]) close() {
	_ = in.guard(in.rows.Close)
	_ = in.file.Close()
}

// readAll calls add for each row of a file.
func readAll[T any](name string, add func(*T)) error {
	in, err := open[T](name)
	if err != nil {
		return err
	}
	defer in.close()
	for ; ; in.next++ {
		row, err := in.peek()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		add(row)
	}
}
