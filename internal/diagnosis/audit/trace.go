package audit

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// mostBearers is the number of deliveries to a host that can have a mark which still identifies them.
const mostBearers = 16

// traced is an input with the outputs that were made from it.
type traced struct {
	*input
	outputs []*output
	// unclear reports that an output fits another record as well, or that nothing tells it from the others.
	unclear bool
	aborted bool // an output was
	votes   int
}

// isSame reports whether two inputs are deliveries of one record.
func (t *traced) isSame(o *traced) bool {
	return t.offset == o.offset && t.stream.reading.Log == o.stream.reading.Log
}

// lineage is the result of tracing a journal.
type lineage struct {
	inputs []*traced // of the hosts that also write, in their order
	// strays are the outputs of each client that fit no input.
	strays map[*model.Client][]*output
}

// bearers has the inputs of a host with each mark.
type bearers map[uint32][]*traced

// trace finds the input of each output: the earlier delivery to its host with which it shares the most rare marks.
func (j *journal) trace() lineage {
	all, hosts := lineage{strays: map[*model.Client][]*output{}}, map[string]bearers{}
	for i := range j.outputs {
		if host := j.outputs[i].client.Host; hosts[host] == nil {
			hosts[host] = bearers{}
		}
	}
	for i := range j.inputs {
		if index := hosts[j.inputs[i].client.Host]; index != nil {
			all.inputs = append(all.inputs, index.add(&j.inputs[i]))
		}
	}
	for _, t := range all.inputs {
		t.unclear = !slices.ContainsFunc(t.marks[:], hosts[t.client.Host].isRare)
	}
	for i := range j.outputs {
		o := &j.outputs[i]
		switch t := hosts[o.client.Host].source(o); {
		case t == nil:
			all.strays[o.client] = append(all.strays[o.client], o)
		case o.isAborted():
			t.aborted = true
		default:
			t.outputs = append(t.outputs, o)
		}
	}
	return all
}

func (index bearers) add(in *input) *traced {
	t := &traced{input: in}
	for _, mark := range in.marks {
		if mark != 0 && len(index[mark]) <= mostBearers {
			index[mark] = append(index[mark], t)
		}
	}
	return t
}

func (index bearers) isRare(mark uint32) bool { return mark != 0 && len(index[mark]) <= mostBearers }

// source returns the input of an output, or nil.
func (index bearers) source(o *output) (best *traced) {
	all := index.candidates(o)
	for _, t := range all {
		isChance := t.votes == 1 && o.At.Sub(t.At) > Prompt // as with the counters of two programs
		if !isChance && (best == nil || t.fitsBetter(best)) {
			best = t
		}
	}
	for _, t := range all {
		if best != nil && t.votes == best.votes && !t.isSame(best) {
			t.unclear, best.unclear = true, true
		}
	}
	for _, t := range all {
		t.votes = 0
	}
	return best
}

// candidates returns the inputs before an output that share a rare mark with it, and sets their votes.
func (index bearers) candidates(o *output) (all []*traced) {
	for _, mark := range o.marks {
		if !index.isRare(mark) {
			continue
		}
		for _, t := range index[mark] {
			if t.At.After(o.At) {
				continue
			}
			if t.votes == 0 {
				all, t.votes = append(all, t), t.affinity(o)
			}
			t.votes++
		}
	}
	return all
}

// affinity returns the votes for what an input has in common with an output, but also with many others.
func (t *traced) affinity(o *output) (votes int) {
	if t.key == o.key && t.key != 0 {
		votes++
	}
	if t.client == o.client {
		votes += maxMarks // the other consumers of its host are other programs
	}
	return votes
}

// fitsBetter prefers more votes, and then an input without an output.
func (t *traced) fitsBetter(o *traced) bool {
	if t.votes != o.votes {
		return t.votes > o.votes
	}
	return len(t.outputs) < len(o.outputs)
}
