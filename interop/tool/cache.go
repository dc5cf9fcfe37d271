package tool

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"
)

// Cached returns a directory of the cache, which is $KSCOPE_CACHE or kscope in
// the user's cache directory. If the directory does not exist, fill writes its
// contents to a temporary one, so that a directory with the given name is always
// complete. Other processes that need the same directory wait.
func Cached(ctx context.Context, name string, fill func(dir string) error) (string, error) {
	cache, err := cacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, name)
	exists := func() bool {
		_, err := os.Stat(dir)
		return err == nil
	}
	if exists() {
		return dir, nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return "", err
	}
	unlock, err := lock(ctx, dir)
	if err != nil {
		return "", err
	}
	defer unlock()
	if exists() {
		return dir, nil
	}
	tmp, err := os.MkdirTemp(filepath.Dir(dir), ".new-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(tmp)
	if err := fill(tmp); err != nil {
		return "", err
	}
	if err := os.Chmod(tmp, 0o755); err != nil {
		return "", err
	}
	return dir, os.Rename(tmp, dir)
}

// lock waits until no other process uses a directory of the cache.
func lock(ctx context.Context, dir string) (unlock func(), err error) {
	file := flock.New(dir + ".lock")
	if _, err := file.TryLockContext(ctx, 100*time.Millisecond); err != nil {
		return nil, fmt.Errorf("lock %s: %w", file.Path(), err)
	}
	return func() { _ = file.Unlock() }, nil
}

func cacheDir() (string, error) {
	if dir := os.Getenv("KSCOPE_CACHE"); dir != "" {
		return filepath.Abs(dir)
	}
	user, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no cache directory, set KSCOPE_CACHE: %w", err)
	}
	return filepath.Join(user, "kscope"), nil
}
