package ledger_test

import (
	"math/rand/v2"
	"testing"

	"github.com/kscope/kscope/internal/sink/ledger"
	"github.com/kscope/kscope/internal/testkit/marked"
)

// TestDamageRevealsNothing searches the records of damaged traffic for its secrets.
func TestDamageRevealsNothing(t *testing.T) {
	s := &shop{t: t}
	s.Packets = marked.Packets(marked.Sessions(t, codec), 80, rand.New(rand.NewPCG(5, 6)))
	for _, o := range []ledger.ListOptions{{Full: true}, {JSON: true, Trail: true}} {
		l, text := s.list("", o)
		if found := marked.Secret.Find(text); found != "" || l.Count == 0 {
			t.Errorf("%d records: %s", l.Count, found)
		}
	}
}
