package guarantees

// Unplaced is records that were acknowledged with offsets at which the log has others.
type Unplaced struct {
	Damage
	// AsRetries reports that the last ones had the producer id and the sequence numbers of those others.
	AsRetries bool
	// Responses are the exchanges of the first ones.
	Responses map[int]bool
}

func (u *Unplaced) add(b, stored *Batch, x *exchange) {
	u.Damage.add(Ranges{b.Range}, b.Writer, x.end)
	u.AsRetries = b.isRetryOf(stored)
	if u.Responses == nil {
		u.Responses = map[int]bool{}
	}
	if len(u.Responses) < maxExamples {
		u.Responses[x.Number] = true
	} else {
		u.Unlisted += b.Len()
	}
}

// collides reports whether a batch has got the offset of the one at an index, although its records are others.
func (l *Log) collides(i int, b *Batch, x *exchange) bool {
	known := &l.batches[i]
	switch {
	case b.From != known.From:
		return false
	case b.isRetryOf(known): // some libraries renew the timestamps of a retry
		return b.digest != known.digest && min(b.digest, known.digest) != 0
	}
	return i > 0 && l.repeatsOffset(b, x) && b.differs(known) // with a single batch, the offset means nothing
}

func digestOf(records []summary) (sum uint32) {
	for i := range records {
		sum += uint32(records[i].hash)
	}
	return sum
}
