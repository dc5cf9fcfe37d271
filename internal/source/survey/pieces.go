package survey

import (
	"cmp"
	"iter"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/traffic"
	stored "github.com/kscope/kscope/internal/traffic/batch"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/tape"
)

// The isolation levels.
const readUncommitted, readCommitted = 0, 1

const (
	firstBytes    = 20 << 10 // the size of the first Fetch of a partition: a batch of the default size
	responseBytes = 2 << 20  // the size limit of a response; a larger piece is sent alone
)

// piece is a part of a log that one Fetch reads.
type piece struct {
	partition
	from, size int64
	isolation  int
	budget     *budget
	// isFirst reports that the piece is the first of its request. Only the first piece can get a batch that exceeds its size.
	isFirst bool

	entry tape.Value // valid until the next wave; absent if why is set
	why   *obstacle
}

func (p *piece) records() []byte { return p.entry.Get("Records").Bytes() }

// plan has the pieces of one wave.
type plan struct {
	pieces []*piece
	bytes  int64
}

// add adds a piece and reserves its bytes, unless its budget lacks them.
func (pl *plan) add(p *piece) bool {
	if p.size > p.budget.left() {
		return false
	}
	p.budget.spend(p.size)
	pl.pieces = append(pl.pieces, p)
	pl.bytes = pl.bytes + p.size
	return true
}

func (pl *plan) isFull() bool { return pl.bytes >= waveBytes }

// parcel has the pieces of one request, which can only name a partition once.
type parcel struct {
	pieces []*piece
	named  map[partition]bool
	bytes  int64
}

func pack(all []*piece) (parcels []*parcel) {
	for _, p := range all {
		i := slices.IndexFunc(parcels, func(c *parcel) bool {
			return c.bytes+p.size <= responseBytes && !c.named[p.partition] && c.pieces[0].isolation == p.isolation
		})
		if i < 0 || p.isFirst {
			i = len(parcels)
			parcels = append(parcels, &parcel{named: map[partition]bool{}})
			p.isFirst = true
		}
		c := parcels[i]
		c.pieces = append(c.pieces, p)
		c.bytes = c.bytes + p.size
		c.named[p.partition] = true
	}
	return parcels
}

// fetch reads the pieces of a plan in one wave. The budgets are then charged for the bytes received, in place of the planned
// sizes.
func (s *survey) fetch(pl *plan) {
	var requests []*request
	var parcels []*parcel
	for _, led := range lists.GroupBy(pl.pieces, func(p *piece) *node { return s.leaderOf(p.partition) }) {
		for _, c := range pack(led) {
			topics := topicsOf(c.pieces, fetchKeys, func(p *piece, values []int64) (string, []int64) {
				return p.topic, append(values, int64(p.index), p.from, p.size)
			})
			fields := object{"replicaId": -1, "maxBytes": c.bytes, "isolationLevel": c.pieces[0].isolation, "topics": topics}
			requests = append(requests, &request{node: s.leaderOf(led[0].partition), api: "Fetch", fields: fields, readsDisk: true})
			parcels = append(parcels, c)
		}
	}
	s.waves.Wait(requests...)
	for i, r := range requests {
		entries := entriesOf(r.body.Get("Responses"), "Topic")
		for _, p := range parcels[i].pieces {
			s.receive(p, r, entries[p.partition])
		}
	}
}

func (s *survey) receive(p *piece, r *request, entry tape.Value) {
	switch code := cmp.Or(s.errorIn(r.body), s.errorIn(entry)); {
	case r.why != nil:
		p.why = r.why
	case code != "":
		p.why = new(refusal(pastEvents, r.node, code))
	case !entry.Exists():
		p.why = &obstacle{kind: traffic.NotSent, node: -1, reason: r.node.name() + " responds without the records of " + p.topic}
	default:
		p.entry = entry
	}
	size := int64(len(p.records()))
	p.budget.spend(size - p.size)
	s.fetched += size
	if size > 0 {
		s.grains[p.topic] = s.grains[p.topic].with(p.records())
	}
}

// grain has the sizes of the last records read from a topic, to estimate the cost of further reads. It is zero before any
// read.
type grain struct {
	batch     int64 // the bytes of the largest
	perOffset float64
}

func (g grain) with(data []byte) grain {
	var b record.Batch
	var largest, bytes, offsets int64
	for b.ReadHeader(data) && b.Size >= int64(record.LeastSize(b.Magic)) {
		largest = max(largest, b.Size)
		bytes = bytes + b.Size
		offsets = offsets + max(b.LastOffset+1-max(b.BaseOffset, 0), 1)
		data = data[min(b.Size, int64(len(data))):]
	}
	if offsets == 0 {
		return g
	}
	return grain{max(largest, g.batch/2), float64(bytes) / float64(offsets)}
}

// sizeFor returns the bytes to ask for some offsets, up to a limit that only a single batch can exceed.
func (g grain) sizeFor(offsets, limit int64) int64 {
	const spare = 1 << 10
	if g.batch == 0 {
		return limit
	}
	batch := g.batch + g.batch/32
	return max(int64(min(2*g.perOffset*float64(offsets)+spare+float64(batch), float64(limit))), batch)
}

// batches returns the complete batches of a partition in a response, and whether each has records for consumers.
func batches(entry tape.Value) iter.Seq2[*record.Batch, bool] {
	return func(yield func(*record.Batch, bool) bool) {
		aborts := stored.ListedIn(entry.Get("AbortedTransactions"))
		for b := range batchesIn(entry.Get("Records").Bytes()) {
			isAborted := aborts.FateOf(b) == stored.Aborted
			if goOn := yield(b, !isAborted && !b.Control); !goOn {
				return
			}
		}
	}
}

func batchesIn(data []byte) iter.Seq[*record.Batch] {
	return func(yield func(*record.Batch) bool) {
		var b record.Batch
		for b.ReadHeader(data) && b.Size <= int64(len(data)) && b.Size >= int64(record.LeastSize(b.Magic)) {
			b.Bytes, data = data[:b.Size], data[b.Size:]
			if goOn := yield(&b); !goOn {
				return
			}
		}
	}
}
