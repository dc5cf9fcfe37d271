package rules

import (
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var leadersMoved = &rule{
	name:     "leaders-moved",
	title:    "Leaders have moved",
	severity: notice,
	cause:    "leader-moved",
	needs:    traffic.Messages,
	asked:    aboutNodes,
	follows:  []*rule{nodeDown, deadPath},
	doc:      doc("Partitions get another leader. Those that leave a broker within %v are one finding.", waveLength),
	find:     findLeadersMoved,
}

func findLeadersMoved(q *inquiry) {
	if q.hasSeveralClusters() {
		return // their topics can have the same names
	}
	for _, wave := range moves(q.Cluster) {
		same := where(wave, func(x model.LeaderChange) bool { return q.report.covers(x.Topic) })
		if same == nil {
			continue // the topics were not selected
		}
		v := seenAt(slices.Compact(each(same, func(x model.LeaderChange) model.Seen { return x.Seen }))...)
		f := q.add(v, nil, "%s", moveText(same)).on(strconv.Itoa(int(same[0].From)))
		f.node = q.Node(same[0].From)
		f.among(movedPlaces(same)).say("The traffic showed the change %s", moment(same[0].Seen))
	}
}
