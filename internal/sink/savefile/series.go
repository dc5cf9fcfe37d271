package savefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/atomicfile"
)

// series is a sequence of files with increasing numbers.
type series struct {
	*growing
	base    string
	numbers []int // of the recordings that exist, in order
	last    int   // number of the current file
	keep    int
}

// numbered returns the name of a file in a series.
func numbered(base string, n int) string {
	if n == 0 {
		return base
	}
	return base + strconv.Itoa(n)
}

// Series returns the existing files that have the name of a recording that rotates.
func Series(base string) (names []string) {
	for _, n := range existing(base) {
		names = append(names, numbered(base, n))
	}
	return names
}

func existing(base string) (numbers []int) {
	entries, _ := os.ReadDir(filepath.Dir(base)) // creating the file reports the error
	for _, e := range entries {
		rest, ok := strings.CutPrefix(e.Name(), filepath.Base(base))
		if n, _ := strconv.Atoi(rest); ok && n >= 0 && numbered("", n) == rest {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers
}

// openSeries begins a file after those of earlier runs.
func openSeries(base string, keep int) (*series, error) {
	s := &series{base: base, keep: keep, last: -1}
	for _, n := range existing(base) {
		name := numbered(base, n)
		release, err := atomicfile.Claim(name)
		if err != nil {
			return nil, err
		}
		release()
		if s.last = n; isRecording(name) { // files of other programs are never removed
			s.numbers = append(s.numbers, n)
		}
	}
	return s, s.create()
}

// create begins the next file.
func (s *series) create() error {
	for {
		s.last++
		file, err := openGrowing(numbered(s.base, s.last), false)
		if err == nil {
			s.growing, s.numbers = file, append(s.numbers, s.last)
		}
		if !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
}

// next completes the current file, and begins another one.
func (s *series) next() error {
	full := s.growing
	if err := s.create(); err != nil {
		return err
	}
	defer full.release()
	return errors.Join(full.file.Close(), s.prune())
}

func (s *series) close(keep bool) error {
	if err := s.growing.close(keep); err != nil || !keep {
		return err
	}
	return s.prune()
}

// prune removes the oldest files.
func (s *series) prune() error {
	for ; s.keep > 0 && len(s.numbers) > s.keep; s.numbers = s.numbers[1:] {
		if err := os.Remove(numbered(s.base, s.numbers[0])); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
