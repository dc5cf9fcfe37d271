package bounded_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/base/bounded"
)

func TestEviction(t *testing.T) {
	m := bounded.New[string, int](2)
	for i, key := range []string{"a", "b", "a", "c"} {
		v, added := m.At(key)
		*v++
		if added != (i != 2) {
			t.Errorf("%d: added is %v", i, added)
		}
	}
	if keys := m.Keys(); !slices.Equal(keys, []string{"a", "c"}) || m.Evicted != 1 || *m.Get("a") != 2 || m.Get("b") != nil {
		t.Errorf("keys %v, %d evicted", keys, m.Evicted)
	}
	m.Get("a")
	m.Delete("a")
	if m.Get("a") != nil || m.Len() != 1 {
		t.Error("a deleted key has a value")
	}
}

// Near never returns a value that the map no longer has, and keeps a key that is in use.
func TestNear(t *testing.T) {
	m, rng := bounded.New[int, int](16), rand.New(rand.NewPCG(1, 2))
	busy, _ := m.Near(0, -1)
	for range 10_000 {
		key := rng.IntN(1 + rng.IntN(24))
		before := m.Peek(key)
		switch rng.IntN(8) {
		case 0:
			m.Delete(key)
		case 1:
			m.Put(key, new(int))
		default:
			if v, added := m.Near(1+key%5, key); v != m.Peek(key) || added != (before == nil) {
				t.Fatalf("key %d: added is %v, or the value is another one", key, added)
			}
		}
		if v, _ := m.Near(0, -1); v != busy {
			t.Fatal("a busy key was evicted")
		}
	}
	if m.Evicted == 0 {
		t.Error("the map was never full")
	}
}

func TestWeigh(t *testing.T) {
	m := bounded.NewWeighed[int, int](100, 30)
	for key := range 5 {
		m.At(key)
		m.Weigh(key, 10)
	}
	m.Delete(3)
	m.Weigh(2, 20)
	if m.Len() != 2 || m.Evicted != 2 {
		t.Errorf("keys %v after %d evictions", m.Keys(), m.Evicted)
	}
	m.Weigh(2, 1000)
	if m.Len() != 1 || m.Get(2) == nil {
		t.Errorf("keys %v, want only the one in use", m.Keys())
	}
}

func TestOffer(t *testing.T) {
	m, start := bounded.New[string, int](2), time.Unix(1_700_000_000, 0)
	m.Offer("busy", start)
	m.Offer("idle", start)
	now := start.Add(bounded.Patience)
	if m.Offer("new", now) != nil || m.Offer("busy", now) == nil {
		t.Errorf("a key in use has made room: %v", m.Keys())
	}
	if m.Offer("new", now.Add(time.Second)) == nil || !slices.Equal(m.Keys(), []string{"busy", "new"}) {
		t.Errorf("the idle key has not made room: %v", m.Keys())
	}
}
