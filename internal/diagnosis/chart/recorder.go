package chart

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/timing"
)

// Limits of a Recorder.
const (
	maxSamples = 256
	firstStep  = 10 * time.Millisecond
	maxTracks  = 1000 // with a reader, and as many without one
	maxClients = 500
	maxNames   = 1024 // bytes that one of them keeps from being released
)

// Recorder keeps samples of clusters. It is not safe for concurrent use.
type Recorder struct {
	// Span is the time that it covers at least before it drops old samples; 0 is for ever.
	Span     time.Duration
	Clusters []*model.Cluster
	// Past is an estimate of the time before the first sample, or nil. Data does not include it. It is dropped
	// with that sample.
	Past *Data

	start, next time.Time // of the first and the next sample
	step        time.Duration
	samples     int
	writes      map[key]*track
	reads       map[key]*track
	clients     map[*model.Client]*Client
	isFull      bool // something was left out
	isCut       bool // see drop
	isPolled    bool // see EndPoll
}

// key is a partition, with a group, a client without a known group, or neither.
type key struct {
	partition *model.Partition
	group     *model.Group
	client    *model.Client
}

func (k key) nameBytes() int {
	n := len(k.partition.Topic)
	if k.group != nil {
		n += len(k.group.Name)
	}
	if k.client != nil {
		n += len(k.client.ID)
	}
	return n
}

// track has the samples of a key.
type track struct {
	cluster int
	cursor  *model.Cursor // nil without a reader
	lines   [][]int64     // by stage; only Written without a reader

	polled      *[stages]int64 // the offsets at the end of the last poll; nil before that
	wasTroubled bool           // see EndPoll
}

// New returns an empty Recorder.
func New(span time.Duration) *Recorder {
	return &Recorder{Span: span, step: firstStep, writes: map[key]*track{}, reads: map[key]*track{}, clients: map[*model.Client]*Client{}}
}

// Advance takes the samples up to a time. It must be called before the model gets an exchange that ends then.
func (r *Recorder) Advance(now time.Time) {
	if now.Before(r.next) {
		return
	}
	if r.start.IsZero() {
		r.start = now
	}
	for r.index(now) >= maxSamples {
		if r.Span == 0 || r.step*maxSamples*3/4 < r.Span {
			r.halve()
		} else {
			r.drop(r.index(now) - maxSamples*3/4)
		}
	}
	r.discover()
	r.samples = r.index(now) + 1
	r.next = r.start.Add(time.Duration(r.samples) * r.step)
	r.each(func(k key, t *track) {
		offsets := t.offsets(k)
		for stage, all := range t.lines {
			t.lines[stage] = filled(all, r.samples, offsets[stage])
		}
	})
}

func (r *Recorder) index(at time.Time) int { return int(min(max(at.Sub(r.start), 0)/r.step, 1<<30)) }

func filled[T any](all []T, length int, value T) []T {
	for len(all) < length {
		all = append(all, value)
	}
	return all
}

func (r *Recorder) each(do func(key, *track)) {
	for _, tracks := range [...]map[key]*track{r.writes, r.reads} {
		for k, t := range tracks {
			do(k, t)
		}
	}
}

// halve doubles the step.
func (r *Recorder) halve() {
	r.step, r.samples = 2*r.step, (r.samples+1)/2
	r.each(func(_ key, t *track) {
		for stage, all := range t.lines {
			for i := range r.samples {
				all[i] = all[2*i]
			}
			t.lines[stage] = all[:r.samples]
		}
	})
	for _, c := range r.clients {
		c.Steps = Join(c.Steps, 2)
	}
}

// drop removes the first samples, and makes room by removing what has no later ones.
func (r *Recorder) drop(n int) {
	r.start, r.samples = r.start.Add(time.Duration(n)*r.step), max(r.samples-n, 0)
	r.isCut, r.Past = true, nil
	r.each(func(k key, t *track) {
		for stage, all := range t.lines {
			t.lines[stage] = slices.Delete(all, 0, min(n, len(all)))
		}
		if until := t.until(k); slices.MaxFunc(until[:], time.Time.Compare).Before(r.start) {
			delete(r.writes, k)
			delete(r.reads, k)
		}
	})
	maps.DeleteFunc(r.clients, func(_ *model.Client, c *Client) bool {
		c.Steps = slices.Delete(c.Steps, 0, min(n, len(c.Steps)))
		return len(c.Steps) == 0
	})
}

// discover adds the tracks that are new, as far as there is room.
func (r *Recorder) discover() {
	if r.isPolled {
		return
	}
	for i, c := range r.Clusters {
		if len(r.writes) < maxTracks {
			for _, p := range c.Partitions() {
				if p.Written > 0 {
					r.track(r.writes, key{partition: p}, i, 1)
				}
			}
		}
		if len(r.reads) < maxTracks {
			for _, u := range c.Cursors() {
				r.follow(u, i)
			}
		}
	}
}

// hasPoint reports whether a cursor has an offset or a position, and its partition an end.
func hasPoint(u *model.Cursor) bool {
	_, hasOffset := u.Offset()
	return (hasOffset || u.Position.Known()) && u.Partition.End.Known()
}

// keyOf returns the key of a cursor. A client without a known group has a cursor for each connection, and these share one.
func keyOf(u *model.Cursor) key {
	if u.Group == nil {
		return key{partition: u.Partition, client: u.Client}
	}
	return key{partition: u.Partition, group: u.Group}
}

// follow adds the track of a cursor.
func (r *Recorder) follow(u *model.Cursor, cluster int) {
	if !hasPoint(u) {
		return
	}
	t := r.track(r.reads, keyOf(u), cluster, stages)
	if t != nil && (t.cursor == nil || u.Position.At.After(t.cursor.Position.At)) {
		t.cursor = u
	}
}

// track returns the track of a key with a number of lines, or nil if it has none.
func (r *Recorder) track(in map[key]*track, k key, cluster, lines int) *track {
	end := k.partition.End
	isStale := r.isCut && end.At.Before(r.start)
	if in[k] != nil || !end.Known() || isStale {
		return in[k]
	}
	if len(in) == maxTracks || k.nameBytes() > maxNames {
		r.isFull = true
		return nil
	}
	t := &track{cluster: cluster, lines: make([][]int64, lines)}
	if before := r.writes[key{partition: k.partition}]; before != nil {
		t.lines[Written] = slices.Clone(before.lines[Written])
	}
	for stage := range t.lines {
		t.lines[stage] = filled(t.lines[stage], r.samples, Unknown)
	}
	in[k] = t
	return t
}

// offsets returns the values for the next sample.
func (t *track) offsets(k key) [stages]int64 {
	if t.polled != nil {
		return *t.polled
	}
	return t.present(k)
}

// present returns the offsets in the model.
func (t *track) present(k key) [stages]int64 {
	all := [stages]int64{k.partition.End.V, Unknown, Unknown}
	if t.cursor == nil {
		return all
	}
	if t.cursor.Delivered.Known() {
		all[Delivered] = t.cursor.Delivered.V
	}
	if offset, ok := t.cursor.Offset(); ok {
		all[Committed] = offset
	}
	return all
}

// until returns the times up to which the offsets are known. They stay so while the traffic has their consumer.
func (t *track) until(k key) [stages]time.Time {
	u := t.cursor
	if u == nil {
		return [stages]time.Time{k.partition.End.At}
	}
	var heard time.Time
	if u.Owner != nil {
		heard = u.Owner.Heard.At
	}
	if u.Client != nil && (u.Owner == nil || u.Owner.Client == u.Client) {
		heard = model.Later(heard, u.Client.LastFetch.At)
	}
	heard = model.Later(heard, model.Later(u.Delivered.At, u.Position.At))
	return [stages]time.Time{k.partition.End.At, heard, model.Later(heard, u.Committed.At)}
}

// Spend adds the time of an exchange, which is the difference between two totals of its account.
func (r *Recorder) Spend(client *model.Client, end time.Time, before, after *timing.Totals) {
	if after.Exchanges == before.Exchanges {
		return
	}
	c := r.clients[client]
	if c == nil && (len(r.clients) == maxClients || len(client.ID) > maxNames) {
		r.isFull = true
		return
	}
	if c == nil {
		c = &Client{Name: client.Name(), Host: client.Host}
		r.clients[client] = c
	}
	i := min(r.index(end), maxSamples-1)
	c.Steps = filled(c.Steps, i+1, Spent{})
	s := Spent{Exchanges: 1, Parts: [parts]time.Duration{
		after.InClients - before.InClients, after.InNetwork - before.InNetwork, after.InBrokers - before.InBrokers, after.Waited - before.Waited,
	}}
	s.Longest = s.Delay()
	c.Steps[i].Add(s)
	c.Divided = c.Divided || after.Divided > before.Divided
}

// Data returns a copy of the samples up to now. The ids name the clusters if there are several.
func (r *Recorder) Data(ids []string) *Data {
	h := &Data{}
	for _, c := range r.Clusters {
		h.End, h.Asked = model.Later(h.End, c.Now), c.Asked
	}
	r.Advance(h.End)
	r.discover()
	h.Start, h.Step, h.IsCut = r.start, r.step, r.isCut
	h.IsFull = r.isFull || max(len(r.writes), len(r.reads)) == maxTracks
	covered := r.covered()
	r.each(func(k key, t *track) {
		if !covered[k] && !k.partition.IsReplaced() {
			h.Partitions = append(h.Partitions, t.view(k, ids))
		}
	})
	slices.SortStableFunc(h.Partitions, func(a, b *Partition) int {
		byPlace := cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index), cmp.Compare(a.Cluster, b.Cluster))
		return cmp.Or(byPlace, cmp.Compare(a.Group, b.Group), cmp.Compare(a.Reader, b.Reader))
	})
	for _, c := range r.clients {
		h.Clients = append(h.Clients, &Client{c.Name, c.Host, slices.Clone(c.Steps), c.Divided})
	}
	slices.SortStableFunc(h.Clients, func(a, b *Client) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Host, b.Host)) })
	return h
}

// covered returns the keys that add nothing to another one: a partition that is read, and a client whose group
// has become known.
func (r *Recorder) covered() map[key]bool {
	all := map[key]bool{}
	for k, t := range r.reads {
		all[key{partition: k.partition}] = true
		if k.group != nil && t.cursor.Position.Known() {
			all[key{partition: k.partition, client: t.cursor.Client}] = true
		}
	}
	return all
}

func (t *track) view(k key, ids []string) *Partition {
	p := &Partition{Place: k.partition.Place}
	if len(ids) > 1 {
		p.Cluster = ids[t.cluster]
	}
	if k.group != nil {
		p.Group = k.group.Name
	}
	if t.cursor != nil && t.cursor.Client != nil {
		p.Reader = t.cursor.Client.Name()
	}
	if writer := k.partition.LastWriter(); writer != nil {
		p.Writer = writer.Name()
	}
	until := t.until(k)
	for stage, now := range t.offsets(k) {
		last := len(t.lines[Written])
		samples := slices.Repeat([]int64{Unknown}, last+1)
		if stage < len(t.lines) {
			copy(samples, t.lines[stage])
		}
		samples[last] = now
		p.Lines[stage] = Line{samples, until[stage]}
	}
	return p
}
