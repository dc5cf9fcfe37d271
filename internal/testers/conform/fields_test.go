package conform

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/testers/conform/conversation"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/schema"
)

var (
	wrongFields = flag.Int("fields", 0, "number of wrong fields for TestWrongFields")
	fieldSeed   = flag.Uint64("seed", 1, "seed of the wrong fields")
)

// central has the APIs that producers and consumers depend on, and those for topics and configs.
var central = []string{"Produce", "Fetch", "ListOffsets", "Metadata", "OffsetCommit", "OffsetFetch", "FindCoordinator", "JoinGroup",
	"Heartbeat", "LeaveGroup", "SyncGroup", "DescribeGroups", "ListGroups", "CreateTopics", "DeleteTopics", "DeleteRecords", "InitProducerId",
	"OffsetForLeaderEpoch", "AddPartitionsToTxn", "AddOffsetsToTxn", "EndTxn", "TxnOffsetCommit", "DescribeConfigs", "CreatePartitions",
	"IncrementalAlterConfigs", "ConsumerGroupHeartbeat"}

// A wrongField is a constant in one field of one version.
type wrongField struct {
	apiVersion
	path  string
	value any
}

// isTolerated reports whether any constant in a field can be right.
func isTolerated(field string) bool {
	return slices.ContainsFunc(conversation.Tolerances, func(t conversation.Tolerance) bool {
		isChosen := t.How == conversation.SameID && !slices.Contains(t.Fields, "partition")
		return (t.How == conversation.Ignored || isChosen) && slices.Contains(t.Fields, field)
	})
}

// constants returns a wrong value for each field below an op of a layout. It knows nothing of the conversations.
func constants(l *layout.Layout, parent int, prefix string) (all []wrongField) {
	for op := range l.Fields(parent) {
		if l.Info[op].Field == nil || isTolerated(l.Info[op].Key) {
			continue
		}
		path := prefix + l.Info[op].Key
		if l.Ops[op].Kind.IsArray() {
			path, op = path+"[*]", op+1
		}
		switch k := l.Ops[op].Kind; {
		case k.IsStruct():
			all = append(all, constants(l, op, path+".")...)
		case k == layout.Bool:
			all = append(all, wrongField{path: path, value: true})
		case k == layout.Int8:
			all = append(all, wrongField{path: path, value: 77})
		case k.IsInt():
			all = append(all, wrongField{path: path, value: 7777})
		case k.IsString():
			all = append(all, wrongField{path: path, value: "wrong"})
		default:
			all = append(all, wrongField{path: path, value: ""})
		}
	}
	return all
}

// randomField takes an API, one of its versions in Kafka 4.4, and one of the fields of that.
func randomField(t *testing.T, r *rand.Rand) wrongField {
	t.Helper()
	for {
		api, err := codec().Catalog.APIByName(central[r.IntN(len(central))], "4.4")
		if err != nil {
			t.Fatal(err)
		}
		span := api.Response.Newest().Versions
		v := span.Lo + int16(r.IntN(span.Len()))
		spec, err := codec().APISpec(api.Key, v, schema.Response)
		if err != nil {
			t.Fatal(err)
		}
		if all := constants(spec.Body, 0, ""); len(all) > 0 {
			f := all[r.IntN(len(all))]
			f.apiVersion = apiVersion{api.Name, v}
			return f
		}
	}
}

// TestWrongFields measures how many wrong fields fail a check, as a harm or as a difference. With -fields 200 -seed N -v, it lists the others.
func TestWrongFields(t *testing.T) {
	t.Parallel()
	n, r := max(*wrongFields, testsize.Of(2, 60)), rand.New(rand.NewPCG(*fieldSeed, 0))
	counts := make([]int, n) // of failed checks
	var g errgroup.Group
	g.SetLimit(6)
	for i := range n {
		f := randomField(t, r)
		g.Go(func() error {
			values := lists.Where(valueChecks(), func(c Check) bool { return slices.Contains(c.APIs, f.api) })
			only := lists.Map(lists.Where(Checks(), func(c Check) bool { return c.isPlain() || c.feeds(values[0]) }), func(c Check) string { return c.ID })
			o := Options{Level: May, Write: true, Timeout: 3 * time.Second}
			o.Skip = lists.Map(lists.Where(Checks(), func(c Check) bool {
				return !slices.Contains(only, c.ID) && c.Group() != valuesGroup || c.waits > 5*time.Second
			}), func(c Check) string { return c.ID })
			rule := fault.Rule{API: f.api, Versions: &schema.Versions{Lo: f.version, Hi: f.version}, Set: map[string]any{f.path: f.value}}
			failed := failures(against(t, o, rule))
			counts[i] = len(failed)
			if len(failed) != 1 {
				t.Log(fmt.Sprint(f.api, "@", f.version), f.path, failed)
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	noticed := len(lists.Where(counts, func(failed int) bool { return failed > 0 }))
	t.Logf("%d of %d noticed, %d by one check", noticed, n, len(lists.Where(counts, func(failed int) bool { return failed == 1 })))
	if noticed < n*4/5 {
		t.Errorf("only %d of %d noticed", noticed, n)
	}
}
