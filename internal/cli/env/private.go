package env

import (
	"fmt"
	"os"
)

// AppendPrivate opens a text file to append lines with secrets. Only the user can read it,
// also if it existed before.
func (a *Env) AppendPrivate(name string) (*os.File, error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && info.Mode().IsRegular() {
		err = a.makePrivate(f, info)
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// makePrivate removes the permissions of other users, and ends the last line of the file. It
// is incomplete if kscope was killed while writing it.
func (a *Env) makePrivate(f *os.File, info os.FileInfo) error {
	if info.Mode().Perm()&0o077 != 0 {
		if err := f.Chmod(0o600); err != nil {
			return fmt.Errorf("make the file private, because it will contain secrets: %w", err)
		}
	}
	if info.Size() == 0 {
		return nil
	}
	var last [1]byte
	if _, err := f.ReadAt(last[:], info.Size()-1); err != nil || last[0] == '\n' {
		return err
	}
	a.Note("%s: the last line is incomplete; new lines follow after it", f.Name())
	_, err := f.WriteString("\n")
	return err
}
