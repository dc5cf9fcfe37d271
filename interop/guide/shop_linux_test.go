package guide_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"github.com/kscope/kscope/interop/shop"
)

const (
	// stuckTime is longer than the tolerance of doctor, which is a minute.
	stuckTime = 70 * time.Second
	// calmTime shows that a group keeps up again.
	calmTime = 20 * time.Second
)

// scene is the shop of the guide, with its node and its schema registry.
type scene struct {
	*shop.Shop
	addr, registry string
}

// openShop returns when billing is stuck.
func openShop(t *testing.T) *scene {
	registry := srfake.New()
	t.Cleanup(registry.Close)
	registry.SeedSchema("payments-value", 1, shop.SchemaID, sr.Schema{Schema: shop.Schema})
	site := shop.Start(t)
	s := site.Open(t, shop.Variant{Reaction: shop.Hangs, Partitions: 2, Orders: true})
	s.AwaitPill(t, stuckTime)
	return &scene{s, site.Addr, registry.URL()}
}

// act does what a comment in the guide names.
func (s *scene) act(t *testing.T, action string) {
	switch action {
	case "start billing":
		s.StartBilling(t)
	case "stop billing":
		s.StopBilling(t)
	case "wait for billing":
		s.AwaitBilling(t)
		s.Trade(t, calmTime)
	default:
		t.Fatalf("unknown action %q", action)
	}
}
