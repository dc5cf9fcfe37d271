package trafficcmd

import (
	"maps"
	"slices"

	"github.com/kscope/kscope/internal/prose"
	tables "github.com/kscope/kscope/internal/traffic/table"
)

// addSaved adds an exchange of a table, and those that were not sampled in its place.
func (v *statsView) addSaved(s *tables.Saved) {
	v.used[s.BrokerAddr] = true
	r := s.Row
	for range s.Weight {
		v.saved++
		r.Number = v.saved
		v.table.AddRow(s, &r)
	}
}

// compareAddresses prints notes about the addresses in tables that clients either learned or used.
func (v *statsView) compareAddresses() error {
	learned, err := tables.Learned(v.traffic.source)
	if err != nil {
		return err
	}
	only := func(a, b map[string]bool, what string) {
		if all := slices.DeleteFunc(slices.Sorted(maps.Keys(a)), func(addr string) bool { return b[addr] }); len(all) > 0 {
			v.app.Note("%s: %s", what, prose.List(all))
		}
	}
	only(learned, v.used, "brokers returned addresses that no exchange has")
	only(v.used, learned, "clients used addresses that no broker returned")
	return nil
}
