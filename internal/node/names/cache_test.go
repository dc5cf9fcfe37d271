package names

import (
	"os"
	"slices"
	"testing"
	"time"
)

func TestCacheForgetsOldAndDamagedLists(t *testing.T) {
	folder, all := t.TempDir(), []string{"orders", "two\nlines"}
	topics, groups := CacheIn(folder, "topics", "prod"), CacheIn(folder, "groups", "prod")
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	if check(topics.Store(all)); !slices.Equal(topics.Load(), all) || groups.Load() != nil {
		t.Errorf("got the topics %q and the groups %q", topics.Load(), groups.Load())
	}
	for _, age := range []time.Duration{time.Hour, -time.Hour} {
		if check(os.Chtimes(string(topics), time.Time{}, time.Now().Add(-age))); topics.Load() != nil {
			t.Errorf("a list of the age %v is used", age)
		}
	}
	check(groups.Store(all))
	if _, err := os.Stat(string(topics)); err == nil {
		t.Error("the old list is not removed")
	}
	if check(os.WriteFile(string(groups), []byte(`["a",`), 0o600)); groups.Load() != nil {
		t.Error("a damaged list is used")
	}
}
