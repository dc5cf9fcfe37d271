package stats

import (
	"cmp"
	"time"

	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/internal/row"
	"github.com/kscope/kscope/record"
)

// Run is a range of similar rows in the columns of a table.
type Run = row.Run

// AddRun is like AddWeighted for each row of a run, but several times as fast. Of these rows, it needs
// only the first as a Row. Total and the groups have all rows after the next call of Groups.
func (t *Table) AddRun(first *row.Row, run *Run) {
	for i, values := range t.values {
		if values == nil {
			continue
		}
		if t.current[i], t.key[i] = values(first, t.current[i][:0]), ""; len(t.current[i]) > 0 {
			t.key[i] = t.current[i][0]
		}
	}
	var g *Group
	if len(t.By) > 0 && !t.byPart {
		g = t.group()
	}
	var m measures
	c, part := run.Columns, run.Part
	if g != nil && t.later.continues(g, run.To-run.From, &t.Total) {
		for i := run.From; i < run.To; i++ {
			m.set(c, i)
			t.later.sum.addNow(&m)
		}
		return
	}
	for i := run.From; i < run.To; i++ {
		t.added++
		m.set(c, i)
		t.Total.addNow(&m)
		if g != nil {
			t.later.add(g, &m, true)
		} else if t.byPart {
			t.addParts(&m, c, i, part)
			part += int(c.Parts[i])
		}
	}
}

// measures are what a row, or one of its parts, adds to a group.
type measures struct {
	weight, at, latency               int64 // times in nanoseconds; the latency is 0 if it is not measured
	lost, delayed, throttled, missing int64 // with the weight
	sent, received                    int64
	records, batches, batchBytes      int64
	codec                             string
}

// set sets the measures of a row, as Group.exchange and Table.whole do.
func (m *measures) set(c *row.Columns, i int) {
	m.weight, m.at, m.missing = c.Weight[i], c.At[i]*int64(time.Microsecond), c.Missing[i]*c.Weight[i]
	m.latency, m.lost, m.delayed, m.throttled = 0, 0, 0, 0
	switch outcome := exchange.Outcome(c.Outcome[i]); {
	case outcome == exchange.Lost:
		m.lost = m.weight
	case outcome == exchange.Open:
	case c.Wait[i] != "":
		m.delayed = m.weight
	default:
		m.latency = c.Service[i] * int64(time.Microsecond)
	}
	if c.Throttle[i]*int64(time.Microsecond) > 0 {
		m.throttled = m.weight
	}
	m.sent, m.received = c.Sent[i], c.Received[i]
	m.records, m.batches, m.batchBytes, m.codec = c.Records[i], c.Batches[i], c.BatchBytes[i], c.Codec[i]
}

// addParts adds the parts of row i, which begin at an index, with the shares of row.Sharer.
func (t *Table) addParts(m *measures, c *row.Columns, i, from int) {
	n := c.Parts[i]
	if n == 0 {
		m.sent, m.received, m.batches = max(m.sent, 0), max(m.received, 0), 0
		t.addPart(t.partGroup("", row.NoPartition), m)
		return
	}
	withRecords, sent, received := &m.received, m.sent, m.received
	rest := &received
	if c.API[i] == "Produce" {
		withRecords, rest = &m.sent, &sent
	}
	for _, size := range c.PartBytes[from : from+int(n)] {
		*rest -= size
	}
	sent, received, m.codec = max(sent, 0), max(received, 0), cmp.Or(m.codec, record.None.String())
	var g *Group
	eachSent, eachReceived := sent/n, received/n
	for p := from; p < from+int(n); p++ {
		if p == from || t.byPartition || c.Topic[p] != c.Topic[p-1] {
			g = t.partGroup(c.Topic[p], int(c.Partition[p]))
		}
		if m.sent, m.received = eachSent, eachReceived; p == from { // with the remainders
			m.sent, m.received = sent-eachSent*(n-1), received-eachReceived*(n-1)
		}
		m.records, m.batches, m.batchBytes = c.PartRecords[p], c.PartBatches[p], c.PartBytes[p]
		*withRecords += m.batchBytes
		t.addPart(g, m)
	}
}

// partGroup returns the group of a part of the current row.
func (t *Table) partGroup(topic string, partition int) *Group {
	part := &t.later.part
	part.Topic, part.Partition = topic, partition
	for i, of := range t.partValues {
		if of != nil {
			t.key[i] = of(part)
		}
	}
	return t.group()
}

func (t *Table) addPart(g *Group, m *measures) {
	t.later.add(g, m, g.last != t.added)
	g.last = t.added
}

// count adds the measures that are single numbers, and returns those of the timeline. Unless first is
// true, the group has the exchange already, from another part.
func (g *Group) count(m *measures, first bool) Bin {
	g.Sent, g.Received = g.Sent+m.sent*m.weight, g.Received+m.received*m.weight
	if !first {
		return Bin{Bytes: (m.sent + m.received) * m.weight}
	}
	g.Exchanges, g.Lost, g.Delayed = g.Exchanges+m.weight, g.Lost+m.lost, g.Delayed+m.delayed
	g.Throttled, g.Missing = g.Throttled+m.throttled, g.Missing+m.missing
	return Bin{Exchanges: m.weight, Bytes: (m.sent + m.received) * m.weight}
}

// addNow adds a whole row.
func (g *Group) addNow(m *measures) {
	g.Timeline.addAt(m.at, g.count(m, true))
	if m.latency > 0 {
		g.Latency.Add(m.latency, m.weight)
	}
	if m.batches != 0 {
		g.Records.Add(m.records, m.weight)
		g.Batches.Add(m.batchBytes/m.batches, m.batches*m.weight)
		g.Codecs.Add(m.codec, m.batches*m.weight)
	}
}

// indexOf returns the index that the interval of a time in nanoseconds has, or would have.
func (t *Timeline) indexOf(at int64) int64 { return floor(at, int64(t.Step())) - t.first }

// addAt is like Add for a time in nanoseconds.
func (t *Timeline) addAt(at int64, b Bin) {
	if i := t.indexOf(at); uint64(i) < uint64(len(t.bins)) {
		t.bins[i].add(b)
	} else {
		t.Add(time.Unix(0, at), b)
	}
}
