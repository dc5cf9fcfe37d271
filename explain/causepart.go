package explain

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/layout"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// Causes for bytes that are a part of something else than they were read as.

// sisters are the ends of the names of messages that belong together.
var sisters = map[string]string{
	"Request": "Response", "Response": "Request", "Key": "Value", "Value": "Key", "Subscription": "Assignment", "Assignment": "Subscription",
}

// relatives returns the other versions of a message, and all versions of its sister.
func (x *Explainer) relatives(s *message.Spec) []*message.Spec {
	sister := ""
	for end, other := range sisters {
		if stem, ok := strings.CutSuffix(s.Name, end); ok {
			sister = stem + other
		}
	}
	return slices.DeleteFunc(slices.Clone(x.all()), func(o *message.Spec) bool {
		return o.Name != sister && (o.Name != s.Name || o.Version == s.Version)
	})
}

// beginning returns the evidence for the input as the beginning of a message, and the place
// where it ends. The place is "" unless all values before it are plausible, and one is a name.
func (p *problem) beginning(s *message.Spec) (e evidence, place string) {
	if !s.Has(p.unit) || !p.spend(2*len(p.inner)) {
		return e, ""
	}
	t := &tape.Tape{} // the scratch tape has no paths
	readOpen(t, p.inner, len(p.inner), maxCutValue, plan{s, p.unit}, p.x.codec.Records)
	if t.Err == nil || !atEnd(t.Err, p.inner) {
		return e, ""
	}
	if e = p.x.weigh(t); e.odd > 0 || e.texts == 0 && !endsInText(t.Err, p.inner) {
		return e, ""
	}
	e.bits += cutBits(t.Err, p.inner)
	return e, t.Err.Path
}

// tryRelativeCut reads the input as the beginning of another version of the message that the
// user named, or of its sister.
func tryRelativeCut(p *problem) []explanation {
	if p.asked.Message == "" || p.layoutFits || len(p.data) > maxMended || p.r.Request != nil && p.unit == message.Payload {
		return nil
	}
	own := p.x.weigh(p.r.Tape).bits
	if e, place := p.beginning(p.r.Spec); place != "" {
		own = max(own, e.bits)
	}
	var found []explanation
	for _, s := range p.x.relatives(p.r.Spec) {
		e, place := p.beginning(s)
		if place != "" && e.bits >= own+margin && (found == nil || e.bits > found[0].bits) {
			found = []explanation{repaired(e, 0, "the bytes are the beginning of %s, and end at %s: they are truncated", describe(s, p.unit), place)}
		}
	}
	return found
}

// maxUncounted is the number of elements up to which arrays are read without their counts.
const maxUncounted = 16

// tryCountsMissing reads an array of numbers as the same number of them in each place, without
// a count.
func tryCountsMissing(p *problem) (found []explanation) {
	if p.body == nil || len(p.body) > maxMended {
		return nil
	}
	l := p.r.Spec.Body
	for _, at := range opsOf(l, func(op int) bool { return l.Ops[op].Run && l.Ops[op+1].Kind == layout.Int32 }) {
		v, _ := drop(l, p.x.profile(l), func(op int) bool { return op == at })
		for n := 1; n <= maxUncounted; n++ {
			v = insert(v.layout, v.profile, at, layout.Int32)
			if e, ok := p.tryLayout(v.layout, v.profile, p.body); ok && n > 1 && e.texts > 0 {
				found = append(found, repaired(e, 0, "the count of %s is missing: with %d elements and no count in each place, the bytes fit exactly", opName(l, at), n))
			}
		}
	}
	return found
}

// tryMarker recognizes the markers that end transactions, which internal topics contain among
// their own records.
func tryMarker(p *problem) []explanation {
	const where = "; such control records end transactions, also in __consumer_offsets, and readers have to skip them"
	s, data := p.r.Spec, p.data
	switch {
	case len(data) < 4 || data[0] != 0 || data[1] != 0 || data[2] != 0:
	case s.Type == schema.CoordinatorKey && len(data) == 4 && data[3] <= 1:
		return single(conclusive, "this is the key of a transaction's %s marker (version 0, type %d), not %s"+where, [...]string{"ABORT", "COMMIT"}[data[3]], data[3], s.Name)
	case s.Type == schema.CoordinatorValue && len(data) == 6:
		return single(conclusive, "this is probably the value of a transaction's marker (EndTxnMarker, coordinator epoch %d), not %s"+where, binary.BigEndian.Uint32(data[2:]), s.Name)
	}
	return nil
}

// minMessage is the length of a message of magic 0 without key and value.
const minMessage = 14

// tryEntrySmall recognizes an entry of a log whose length agrees with the input, but is too
// small for its contents.
func tryEntrySmall(p *problem) []explanation {
	n := len(p.data) - record.LogOverhead
	if p.r.Unit != Unknown || n <= 0 || n >= minMessage || p.data[0] != 0 || binary.BigEndian.Uint32(p.data[record.LengthAt:]) != uint32(n) {
		return nil
	}
	return single(conclusive, "this looks like a message at offset %d of a log: its length is %d, less than the %d bytes of the smallest message, so it is corrupt",
		binary.BigEndian.Uint64(p.data), n, minMessage)
}

// maxNotable is the number of values with which a hint shows the contents of a fragment.
const maxNotable = 6

// notable returns the first strings and error codes on a tape.
func (x *Explainer) notable(t *tape.Tape, f *fragment) string {
	var all []string
	for i := 0; i < len(t.Nodes) && len(all) < maxNotable; i++ {
		ref := t.At(i)
		switch l, op := t.Layout(ref); {
		case l != f.layout:
		case l.Ops[op].Kind.IsString() && !t.IsNull(ref) && isName(&l.Info[op]):
			b, _ := t.Bytes(ref)
			all = append(all, fmt.Sprintf("%s=%q", l.Info[op].Name, clip(b)))
		case strings.HasSuffix(l.Info[op].Name, "ErrorCode") && t.Int(ref) != 0:
			e, _ := x.codec.Catalog.Error(int16(t.Int(ref)))
			all = append(all, strings.TrimSuffix(fmt.Sprintf("%s=%d (%s)", l.Info[op].Name, t.Int(ref), e.Name), " ()"))
		}
	}
	return strings.Join(all, " ")
}

// isName reports whether a field names a topic, a group or a host. Other strings can be secrets,
// which hints must not contain.
func isName(info *layout.Info) bool {
	return info.Field != nil && info.Field.EntityType != "" || info.Name == "Host"
}
