package shop_test

import (
	"flag"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/kscope/kscope/internal/testkit/farlink"
	"github.com/kscope/kscope/internal/testkit/testsize"
	"github.com/kscope/kscope/interop/shop"
	"github.com/kscope/kscope/interop/tool"
)

var (
	seed = flag.Uint64("seed", 1, "seed of the variants")
	keep = flag.String("keep", "", "`folder` that gets the outputs and the saved checks of each variant")
)

// The durations are those of the shop's trade, which is slower on a busy machine.
const (
	poll      = 15 * time.Second // of a watch
	tolerance = time.Minute      // of a watch and of --since
	calm      = 20 * time.Second // shows that a group keeps up again
	endPolls  = 8                // twice as many as the manual allows for the end of a finding
)

func TestOneIncident(t *testing.T) {
	testsize.Further(t)
	kscope, err := tool.Build(t.Context(), t.TempDir())
	check(t, err)
	site, folder := shop.Start(t), *keep
	if folder == "" {
		folder = t.TempDir()
	}
	// With t.Parallel, the number of processors would limit these tests, which mostly wait.
	var running sync.WaitGroup
	for _, v := range shop.Variants(*seed) {
		running.Go(func() {
			t.Run(v.Name, func(t *testing.T) {
				t.Logf("-seed %d: %+v", *seed, v)
				u := user{kscope: kscope, addr: site.Addr, shop: v.Name, folder: filepath.Join(folder, v.Name)}
				if v.Far {
					u.addr = farlink.Start(t, farlink.Options{RoundTrip: 80 * time.Millisecond, BitsPerSecond: 30e6}, site.Addr).Addr(0)
				}
				followIncident(t, u, site.Open(t, v))
			})
		})
	}
	running.Wait()
}

// followIncident uses kscope from before the fault to the post-mortem.
func followIncident(t *testing.T, u user, s *shop.Shop) {
	group := []string{"--group", s.Group()}
	u.write(t, "variant.txt", fmt.Sprintf("-seed %d: %+v\n", *seed, s.Variant))
	events := u.watch(t, "watch.json", append(group, "-o", "json")...)
	lines := u.watch(t, "watch.txt", group...)

	pill := s.AwaitPill(t, tolerance)
	l := law{s.Variant, pill.Partition, pill.Offset}
	u.write(t, "record.txt", l.record()+"\n")
	u.doctor(t, "during", l.duringFault, group...)
	s.AwaitPill(t, tolerance+2*poll)
	u.doctor(t, "later", l.duringFault, group...)
	s.AwaitPill(t, tolerance+3*poll)

	eventsBefore, linesBefore := events.read(t), lines.read(t)
	s.StopBilling(t)
	u.write(t, "seek.txt", u.run(t, "seek", u.addr, s.Group(), fmt.Sprintf("%s/%d@%d", s.Topic(), pill.Partition, pill.Offset+1), "--write"))
	s.StartBilling(t)
	s.AwaitBilling(t)
	s.Trade(t, calm)
	u.doctor(t, "repaired", l.afterRepair, group...)

	for i := 0; i < endPolls && l.isOpen(events.read(t)); i++ {
		s.Trade(t, poll)
	}
	s.Trade(t, poll) // the other watch polls at other times, and the repair must not cause a late warning
	u.doctor(t, "calm", l.afterRepair, group...)
	u.doctor(t, "since", l.inPostMortem, "--since", "1h")
	events.judge(t, func(all string) error { return l.inEvents(eventsBefore, all) })
	lines.judge(t, func(all string) error { return l.inLines(linesBefore, all) })
}

func TestVariantsCoverProperties(t *testing.T) {
	for seed := range uint64(100) {
		seen := map[string]bool{}
		for _, v := range shop.Variants(seed) {
			for i, has := range []bool{v.CRC32, v.JSON, v.LongNames, v.Far, v.Partitions > 1, v.Burst > 0} {
				seen[fmt.Sprint(v.Reaction, i, has)] = true
			}
			if v.Partitions > 1 {
				seen[fmt.Sprint("hash", v.CRC32)] = true
			}
		}
		const reactions, properties, hashes = 5, 6, 2
		if want := reactions*properties*2 + hashes; len(seen) != want {
			t.Errorf("seed %d has %d combinations, want %d: %v", seed, len(seen), want, seen)
		}
	}
}
