package rules

import (
	"strconv"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var leadersMoved = &rule{
	name:     "leaders-moved",
	severity: notice,
	cause:    "leader-moved",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	follows:  []*rule{nodeDown},
	doc:      doc("Partitions get another leader."),
	find:     findLeadersMoved,
}

func findLeadersMoved(q *inquiry) {
	if len(q.IDs) > 1 {
		return
	}
	for _, same := range moves(q.Cluster) {
		if same = where(same, func(x model.LeaderChange) bool { return q.report.covers(x.Topic) }); same == nil {
			continue
		}
		v := seenAt(each(same, func(x model.LeaderChange) model.Seen { return x.Seen })...)
		v.Count = int64(len(v.Exchanges))
		q.add(v, nil, "%s", moveText(same)).about(each(same, func(x model.LeaderChange) model.Place { return x.Place })).on(strconv.Itoa(int(same[0].From)))
	}
}
