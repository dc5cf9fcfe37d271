package produce

import (
	"fmt"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// awaitTransactions keeps a check going while the open transactions can end, or show that their producers still write.
func awaitTransactions(q *check.Pass) {
	if q.Left == 0 {
		return
	}
	for _, p := range signs.Partitions(q, func(p *model.Partition) bool { return p.Held.Count > 1 }) {
		isAbandoned := len(p.Open) > 0 && p.Open[0].LastMillis > 0 && q.Now.Sub(time.UnixMilli(p.Open[0].LastMillis)) > hangingTime
		isOrphan := len(openTransactions.Of(q).byPlace[p.Place]) == 0
		if isAbandoned && isOrphan {
			continue // it hangs
		}
		if patientReader(q, p, &p.Held) == nil { // otherwise the state of that reader decides
			q.Await(fmt.Sprintf("the open transaction in %s at offset %d", p.Place, p.Held.Offset), q.Left)
		}
	}
}
