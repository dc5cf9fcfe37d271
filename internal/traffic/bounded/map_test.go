package bounded_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/traffic/bounded"
)

func TestEviction(t *testing.T) {
	m := bounded.New[string, int](2)
	for i, key := range []string{"a", "b", "a", "c"} {
		v, added := m.At(key)
		if *v++; added != (i != 2) {
			t.Errorf("%d: added is %v", i, added)
		}
	}
	if keys := m.Keys(); !slices.Equal(keys, []string{"a", "c"}) || m.Evicted != 1 || *m.Get("a") != 2 || m.Get("b") != nil {
		t.Errorf("keys %v, %d evicted", keys, m.Evicted)
	}
	m.Get("a")
	if m.Delete("a"); m.Get("a") != nil || m.Len() != 1 {
		t.Error("a deleted key has a value")
	}
}
