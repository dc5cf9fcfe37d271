package explain

import (
	"cmp"
	"encoding/binary"
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/tape"
)

// fault is a mistake in a message whose name the explainer does not get.
type fault struct {
	name  string
	least int      // percent of the messages for which the name and the cause must be found
	hints []string // any of them names the cause
	// make returns the bytes with the mistake at a node of the body, or nil if that is not possible.
	make func(t *tape.Tape, node int, r *rand.Rand) []byte
}

var faults = []fault{
	{"none", 97, nil, func(t *tape.Tape, _ int, _ *rand.Rand) []byte { return t.Data }},
	{"truncated", 80, []string{"frame-cut", "ends-early", "size-wrong"}, func(t *tape.Tape, _ int, r *rand.Rand) []byte {
		return t.Data[:len(t.Data)-1-r.IntN(len(t.Data)/2)]
	}},
	{"wrong size", 92, []string{"size-wrong", "size-small"}, func(t *tape.Tape, _ int, r *rand.Rand) []byte {
		n := len(t.Data)
		if size, _ := frameSize(t.Data); size != n-4 {
			return nil
		}
		return append(binary.BigEndian.AppendUint32(nil, uint32([]int{0, n, n - 8, n - 5}[r.IntN(4)])), t.Data[4:]...)
	}},
	{"missing field", 68, []string{"field-missing", "version", "ends-early"}, func(t *tape.Tape, node int, _ *rand.Rand) []byte {
		if op, info := t.Lookup(t.Nodes[node].Op); !op.Kind.Fixed() && !op.Kind.IsString() || info.Element {
			return nil
		}
		return everyOne(t, node, func(b []byte, off, end int) []byte { return splice(b, off, end-off) })
	}},
	{"surplus field", 75, []string{"surplus", "field-extra", "version", "field-width"}, func(t *tape.Tape, node int, r *rand.Rand) []byte {
		if _, info := t.Lookup(t.Nodes[node].Op); info.Field == nil || info.Element {
			return nil
		}
		extra := make([]byte, 2+2*r.IntN(2))
		return everyOne(t, node, func(b []byte, off, _ int) []byte { return splice(b, off, 0, extra...) })
	}},
	{"missing tags", 85, []string{"tags-missing", "header-tag-missing"}, func(t *tape.Tape, node int, _ *rand.Rand) []byte {
		if op, _ := t.Lookup(t.Nodes[node].Op); op.Kind != layout.Tags {
			return nil
		}
		return everyOne(t, node, func(b []byte, off, end int) []byte { return splice(b, off, end-off) })
	}},
	{"wrong count", 75, []string{"count"}, func(t *tape.Tape, node int, r *rand.Rand) []byte {
		op, _ := t.Lookup(t.Nodes[node].Op)
		if !op.Kind.IsArray() && !op.Kind.IsString() {
			return nil
		}
		b, _, _ := addAt(t.Data, int(t.Nodes[node].Off), op.Kind, []int{-1, -1, 1, 1000}[r.IntN(4)])
		return likeOriginal(t, b)
	}},
}

// everyOne changes a field in all elements that have it.
func everyOne(t *tape.Tape, node int, change func(b []byte, off, end int) []byte) []byte {
	b := t.Data
	for i, n := range slices.Backward(t.Nodes) {
		if n.Op == t.Nodes[node].Op {
			off, end := t.Span(t.At(i))
			b = change(b, off, end)
		}
	}
	return likeOriginal(t, b)
}

// likeOriginal corrects the size of b if it is a changed frame.
func likeOriginal(t *tape.Tape, b []byte) []byte {
	if size, _ := frameSize(t.Data); size == len(t.Data)-4 && len(b) >= 4 {
		binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	}
	return b
}

// at makes the mistake at a random place, or returns nil.
func (f *fault) at(s *message.Spec, u message.Unit, data []byte, r *rand.Rand) []byte {
	var t tape.Tape
	s.Read(&t, data, u, nil)
	for _, i := range r.Perm(len(t.Nodes)) {
		if l, _ := t.Layout(t.At(i)); l != s.Body {
			continue
		}
		if b := f.make(&t, i, r); b != nil {
			return b
		}
	}
	return nil
}

// namesMessage reports whether a reading is one of a message, or names it as having the same layout.
func namesMessage(r *Reading, s *message.Spec) bool {
	same := func(o *message.Spec) bool { return o != nil && o.Name == s.Name }
	return same(r.Spec) || len(r.Candidates) > 0 && slices.ContainsFunc(r.Candidates[0].Twins, same)
}

var every = flag.Int("every", 0, "make each mistake in every nth message (default 22, or 7 with KSCOPE_ALL=1)")

// TestFaultsAlone makes mistakes in the messages of common APIs, and counts how often the
// bytes alone lead to the message and the cause. Short messages often become valid ones of
// another API, so that not all can be right.
func TestFaultsAlone(t *testing.T) {
	x := newExplainer()
	units := []message.Unit{message.Frame, message.Payload, message.Body}
	common := slices.DeleteFunc(slices.Clone(x.all()), func(s *message.Spec) bool { return !s.IsAPI() || commonness(s) <= 0 })
	step, margin := cmp.Or(*every, testsize.Of(37, 7)), testsize.Of(10, 0) // each failure weighs more in a small sample
	for first, f := range faults {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(1, uint64(first)))
			made, named, right := 0, 0, 0
			for n := first % step; n < len(common)*len(units); n += step {
				s, u := common[n/len(units)], units[n%len(units)]
				data := lifelike(t, x, s, u, uint64(n%5))
				if len(data) < 20 {
					continue // fits too many messages
				}
				if data = f.at(s, u, data, r); data == nil {
					continue
				}
				made++
				got := mustRead(t, x, data, As{})
				isNamed := namesMessage(got, s)
				isRight := isNamed && (!got.Damaged || slices.ContainsFunc(got.Hints, func(h Hint) bool { return slices.Contains(f.hints, h.ID) }))
				named, right = named+b2i(isNamed), right+b2i(isRight)
				if !isRight {
					t.Logf("%s %s: read as %s %s, %v: %x", s, u, specName(got), got.Unit, got.Hints, data)
				}
			}
			if t.Logf("%d of %d have the right name, and %d also the cause (%d %%)", named, made, right, 100*right/made); right*100 < (f.least-margin)*made {
				t.Errorf("fewer than %d %%", f.least-margin)
			}
		})
	}
}
