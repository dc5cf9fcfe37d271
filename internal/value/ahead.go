package value

import (
	"slices"

	"golang.org/x/sync/errgroup"
)

// Limits of a Prefetch. Bytes that only resemble ids can have any number of them.
const (
	mostAhead    = 64
	mostParallel = 16
)

// Prefetch requests the schemas of many records side by side, so that decoding does not wait for one after the other.
type Prefetch struct {
	d     *Decoder
	seen  map[query]bool
	added int
	group errgroup.Group
}

// Prefetch returns a Prefetch for a Decoder with a Source. The caller must call Wait.
func (d *Decoder) Prefetch() *Prefetch {
	p := &Prefetch{d: d, seen: map[query]bool{}}
	p.group.SetLimit(mostParallel)
	return p
}

// Add requests the schemas of a record, and reports whether there is room for more.
func (p *Prefetch) Add(topic string, key, value []byte, schemaHeaders []Header) bool {
	p.add(p.d.input("key", topic, key, schemaHeaders))
	p.add(p.d.input("value", topic, value, schemaHeaders))
	return p.added < mostAhead
}

func (p *Prefetch) add(in input) {
	e := in.header
	if !e.inHeader && !in.doubtful && in.builtin == nil && in.file == nil {
		e = prefixOf(in.data)
	}
	q := query{id: e.id, use: in.use}
	if !slices.Contains([]IDKind{Number, GlobalID, GUID}, q.id.Kind) || p.seen[q] {
		return
	}
	p.seen[q] = true
	if p.d.cache.has(q) {
		return
	}
	p.added++
	p.group.Go(func() error {
		if e, err := p.d.cache.entry(q, true); err == nil { // decoding reports the errors
			<-e.done
		}
		return nil
	})
}

// Wait returns when the schemas have arrived, or have failed.
func (p *Prefetch) Wait() { _ = p.group.Wait() }
