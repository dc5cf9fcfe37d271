package guarantees

import (
	"hash/crc32"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/model"
)

// acquaintances has a bit for the names of each account so far, so that one that was evicted does not return as new.
// Names can share a bit, so a new one can also seem to return.
type acquaintances []uint64

const acquaintanceBits = 1 << 21

// add adds names, and reports whether they can have been added before.
func (a *acquaintances) add(names ...string) bool {
	if *a == nil {
		*a = make([]uint64, acquaintanceBits/64)
	}
	bit := crc32.ChecksumIEEE([]byte(strings.Join(names, "\x00"))) % acquaintanceBits
	word, mask := &(*a)[bit/64], uint64(1)<<(bit%64)
	isKnown := *word&mask != 0
	*word |= mask
	return isKnown
}

// returns notes the names of a new account, and reports whether it can continue one that was evicted.
func (b *Book) returns(names ...string) bool {
	if !b.known.add(names...) || b.budget.Shrinks()+b.cluster.Shrinks() == 0 {
		return false
	}
	b.budget.Return()
	return true
}

// returnsToRead is returns for a client that begins to read a log.
func (b *Book) returnsToRead(c *model.Client, l *Log) bool {
	return b.returns(c.ID, c.Host, l.Topic.Name, strconv.Itoa(int(l.Partition.Index)))
}
