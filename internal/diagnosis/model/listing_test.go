package model_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Partitions with the same bytes in Metadata stay apart, also if there are more than the model keeps decoded.
func TestRepeatedListings(t *testing.T) {
	for _, topics := range []string{"orders=1 clicks=1", "orders=1 many=1500 clicks=1"} {
		metadata := "\napp metadata " + topics + "\n"
		c := ingest(t, model.New(codec), play(t, "partition orders/0 leader=1 replicas=1,2 isr=1,2\n"+
			"partition clicks/0 leader=1 replicas=1,2 isr=1,2"+metadata+
			"partition orders/0 replicas=1,3 isr=1"+metadata))
		orders, clicks := c.Partition(model.Place{Topic: "orders"}), c.Partition(model.Place{Topic: "clicks"})
		got := slices.Concat(orders.Replicas.V, orders.InSync.V, clicks.Replicas.V, clicks.InSync.V)
		if want := []int32{1, 3, 1, 1, 2, 1, 2}; !slices.Equal(got, want) {
			t.Errorf("%s: replicas %v, want %v", topics, got, want)
		}
		if clicks.InSync.Seen != orders.InSync.Seen {
			t.Errorf("%s: last seen at %v, want %v", topics, clicks.InSync.Seen, orders.InSync.Seen)
		}
	}
}
