package model_test

import (
	"fmt"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

func TestIndexLastsUntilPartitionsOrCursorsChange(t *testing.T) {
	computed := 0
	index := model.NewIndex(func(c *model.Cluster) string {
		computed++
		return fmt.Sprint(len(c.Partitions()), len(c.Cursors()))
	})
	a := ask(t)
	for i, step := range []struct{ statements, want string }{
		{whole, "1 1, computed 1"},
		{whole, "1 1, computed 1"},
		{"tool metadata orders=2\n" + offsets, "2 1, computed 2"},
		{"tool metadata orders=2\ntool committed orders/0=2 orders/1=2\n", "2 2, computed 3"},
		{"tool metadata clicks=1\n", "1 0, computed 4"},
	} {
		value := index.In(a.round(10*i, step.statements).retain(0).Cluster)
		if got := fmt.Sprint(value, ", computed ", computed); got != step.want {
			t.Errorf("round %d: got %s, want %s", i, got, step.want)
		}
	}
}

func TestPartitionThatReturnsIsAnotherOne(t *testing.T) {
	a, place := ask(t).round(0, "tool metadata orders=2\n"), model.Place{Topic: "orders", Index: 1}
	first := a.Partition(place)
	if p := a.round(10, layout).retain(0).Partition(place); p != nil {
		t.Fatalf("got %v after its deletion, want no partition", p.Place)
	}
	second := a.round(20, "tool metadata orders=2\n").Partition(place)
	if second == nil || second == first || first.Kept() {
		t.Errorf("got %p after %p, want a new partition, and the first one to stay removed", second, first)
	}
}
