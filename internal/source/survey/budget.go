package survey

// Evidence from brokers has budgets in bytes, not in time, so that a slow link delays an answer but does not change it. All are a part
// of FetchLimit, and the budgets below grow with it beyond usualLimit.
const (
	usualLimit = 256 << 20

	furtherBytes     = 8 << 20   // for the backlogs of groups with members, and the further backlogs of suspects
	remainderBytes   = 512 << 10 // of other backlogs, and of large batches
	firstTailBytes   = 8 << 20   // for the newest records in topics that are selected or have a lag, and in one partition of each other topic
	furtherTailBytes = 1 << 20   // of the newest records in further partitions
	suspectBytes     = 16 << 20  // for the coordinator logs that have suspicious groups
	otherBytes       = 2 << 20   // for the other coordinator logs, unless they have many groups with members
	memberBytes      = 64 << 10  // for each group with members
	mostOtherBytes   = 32 << 20

	// waveBytes limits the records that one task has in flight.
	waveBytes = 8 << 20
)

// spareLookups is the number of partitions that get a lookup or a history although nothing is suspicious there.
const spareLookups = 5000

// bytesForOthers returns the bytes for the logs without suspicious groups, if they have some readers with members.
func bytesForOthers(attended int) int64 {
	return min(max(otherBytes, int64(attended)*memberBytes), mostOtherBytes)
}

// budget is a number of bytes, which can be a part of another budget.
type budget struct {
	bytes int64
	of    *budget // the parent budget, which pays for the same bytes; nil if there is none
}

// left returns the bytes that can still be spent.
func (b *budget) left() int64 {
	if b.of == nil {
		return b.bytes
	}
	return min(b.bytes, b.of.left())
}

// spend takes some bytes, or returns them if their number is negative.
func (b *budget) spend(bytes int64) {
	for ; b != nil; b = b.of {
		b.bytes -= bytes
	}
}

// partOf returns a part of a budget, with some bytes at the usual FetchLimit.
func (s *survey) partOf(whole *budget, bytes int64) *budget {
	factor := max(float64(s.FetchLimit)/usualLimit, 1)
	return &budget{int64(float64(bytes) * factor), whole}
}
