package guarantees

import (
	"cmp"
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
	aborted bool  // an output was
	undone  int64 // when its transaction was aborted, in nanoseconds since 1970; see findAbort
}

// isSame reports whether two inputs are deliveries of one record.
func (t *traced) isSame(o *traced) bool {
	return t.offset == o.offset && t.reading().Log == o.reading().Log
}

// abort adds an aborted output, which also ends the failed attempts to write it.
func (t *traced) abort(o *output) {
	t.aborted, t.outputs = true, slices.DeleteFunc(t.outputs, o.retries)
	if len(t.outputs) == 0 {
		t.outputs = nil
	}
}

// lineage is the result of tracing a journal.
type lineage struct {
	inputs []*traced // of the hosts that also write, in their order
	// strays are the outputs of each client that fit no input.
	strays map[*model.Client][]*output
	// onward has the first stored output for each record.
	onward map[position]*output
	hosts  map[string]bearers
}

// bearers has the inputs of a host with each mark.
type bearers map[uint32][]*traced

// trace finds the input of each output: the earlier delivery to its host with which it shares the most rare marks.
func (j *journal) trace(isOneProgram bool) lineage {
	hosts := map[string]bearers{}
	all := lineage{strays: map[*model.Client][]*output{}, onward: map[position]*output{}, hosts: hosts}
	for i := range j.outputs {
		if host := j.outputs[i].client.Host; hosts[host] == nil {
			hosts[host] = bearers{}
		}
	}
	for i := range j.inputs {
		if index := hosts[j.inputs[i].client.Host]; index != nil && j.inputs[i].withheld == 0 {
			all.inputs = append(all.inputs, index.add(&j.inputs[i]))
		}
	}
	frequent := frequentKeys{}
	for _, t := range all.inputs {
		t.unclear = !slices.ContainsFunc(t.marks[:], hosts[t.client.Host].isRare)
		if key := (hostKey{t.client.Host, t.key}); t.key != 0 && !hosts[key.host].isRare(t.key) {
			frequent[key] = append(frequent[key], t)
		}
	}
	fitting := j.fitting(hosts, isOneProgram)
	for i := range j.outputs {
		o := &j.outputs[i]
		t := hosts[o.client.Host].source(o, fitting[o.outlet()] > 0)
		isUntraced := (t == nil || t.key != o.key) && fitting[o.outlet()] > 0
		switch hasInput := isUntraced && frequent.obscure(o); {
		case t == nil && hasInput:
		case t == nil:
			all.strays[o.client] = append(all.strays[o.client], o)
		case o.isAborted():
			t.abort(o)
		default:
			t.outputs = append(t.outputs, o)
			if at := (position{t.reading().Log, t.offset}); all.onward[at] == nil && o.isFinal() {
				all.onward[at] = o
			}
		}
	}
	return all
}

type hostKey struct {
	host string
	key  uint32
}

// frequentKeys has the inputs with each key that is too frequent to identify one, from the first that no output has passed.
type frequentKeys map[hostKey][]*traced

// obscure marks the inputs that an output can be made from, although it shares nothing else with them, and reports whether there are any.
func (all frequentKeys) obscure(o *output) (found bool) {
	key := hostKey{o.client.Host, o.key}
	for ; len(all[key]) > 0 && !all[key][0].At.After(o.At); all[key] = all[key][1:] {
		if t := all[key][0]; t.outputs == nil {
			t.unclear, found = true, true
		}
	}
	return found
}

// outlet is a producer in a topic.
type outlet struct {
	client *model.Client
	topic  *Topic
}

func (o *output) outlet() outlet { return outlet{o.client, o.log.Topic} }

// fitting returns how many more outputs fit an input than not. Some of any program do, if it has the same keys as another one.
func (j *journal) fitting(hosts map[string]bearers, isOneProgram bool) map[outlet]int {
	all := map[outlet]int{}
	for i := range j.outputs {
		if o := &j.outputs[i]; len(hosts[o.client.Host].candidates(o, isOneProgram)) > 0 {
			all[o.outlet()]++
		} else {
			all[o.outlet()]--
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

// candidate is an input that an output can be made from.
type candidate struct {
	*traced
	marks  int // the rare ones that both have
	common int // see affinity
}

func (c candidate) votes() int { return c.marks + c.common }

// source returns the input of an output, or nil. That is one of its own client, unless its program can have several.
func (index bearers) source(o *output, mayBeSplit bool) *traced {
	all := slices.DeleteFunc(index.candidates(o, mayBeSplit), func(c candidate) bool { return !mayBeSplit && c.client != o.client })
	if len(all) == 0 {
		return nil
	}
	best := slices.MaxFunc(all, func(a, b candidate) int {
		return cmp.Or(a.votes()-b.votes(), b.rank(o)-a.rank(o))
	})
	for _, c := range all {
		if c.votes() == best.votes() && !c.isSame(best.traced) {
			c.unclear, best.unclear = true, true
		}
	}
	return best.traced
}

// rank orders the deliveries of one record by how soon they get an output. A retry belongs to the delivery of its failed
// attempt, although the consumer can have fetched the record again meanwhile.
func (t *traced) rank(o *output) int {
	if t.outputs != nil && t.awaits(o) {
		return -1
	}
	return len(t.outputs)
}

// candidates returns the inputs before an output that share rare marks with it, and not by chance. If most outputs of its
// producer fit, a late one can be the first output of an input that nothing else explains.
func (index bearers) candidates(o *output, mostFit bool) (all []candidate) {
	for _, mark := range o.marks {
		if !index.isRare(mark) {
			continue
		}
		for _, t := range index[mark] {
			if i := slices.IndexFunc(all, func(c candidate) bool { return c.traced == t }); i >= 0 {
				all[i].marks++
			} else if !t.At.After(o.At) {
				all = append(all, candidate{traced: t, marks: 1, common: t.affinity(o)})
			}
		}
	}
	mayBeLate := mostFit && !slices.ContainsFunc(all, func(c candidate) bool { return !c.isChance(o, false) })
	return slices.DeleteFunc(all, func(c candidate) bool { return c.isChance(o, mayBeLate && c.awaits(o)) })
}

// awaits reports whether an input has had no output, except for failed attempts to write this one.
func (t *traced) awaits(o *output) bool {
	return !slices.ContainsFunc(t.outputs, func(before *output) bool { return !o.retries(before) })
}

// isChance reports whether an output is from the source of the topic, or from a program with the same counter or key.
func (c candidate) isChance(o *output, mayBeLate bool) bool {
	isWeak := c.marks == 1 && o.At.Sub(c.At) > Prompt && !mayBeLate
	return c.client != o.client && (isWeak || o.log.Topic == c.reading().Log.Topic)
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
