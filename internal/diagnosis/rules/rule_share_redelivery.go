package rules

import "github.com/kscope/kscope/internal/traffic"

var shareRedelivery = &rule{
	name:     "share-redelivery",
	severity: warning,
	cause:    "share-redelivery",
	needs:    traffic.Messages,
	follows:  []*rule{shareLockExpired, nodeDown},
	doc:      doc("A share group gets a record for the fourth time."),
	find:     findShareRedelivery,
}

func findShareRedelivery(q *inquiry) {
	for _, g := range q.Groups() {
		if l := &g.Locks; l.Deliveries >= 4 {
			q.add(&l.Again, nil, "group %s got the record at offset %d of %s %s", g.Name, l.Offset, l.Place, times(l.Deliveries)).in(g).at(l.Place)
		}
	}
}
