package signs

import (
	"fmt"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// Mixture is why the model can have several clusters, whose nodes and partitions it cannot tell apart, or "".
var Mixture = check.NewSign(func(q *check.Pass) string {
	if len(q.IDs) > 1 {
		return fmt.Sprintf("the traffic has %d clusters that cannot be told apart", len(q.IDs))
	}
	for _, l := range q.Book.Logs() {
		if l.MayBeTwo(q.Router) {
			addrs := lists.Map(l.Conflict(), func(s guarantees.Site) string { return s.Addr.String() })
			return fmt.Sprintf("%s have different logs for %s, and can be two clusters, since no Metadata shows that they are one",
				words.Some(lists.Distinct(addrs)), l.Partition.Place)
		}
	}
	return ""
})

// HasSeveralClusters reports whether the model can mix several clusters; see Mixture.
func HasSeveralClusters(q *check.Pass) bool { return Mixture.Of(q) != "" }

// ClusterName returns the id of a cluster, with an address of it.
func ClusterName(q *check.Pass) string {
	name := "the cluster " + words.Quoted(q.ClusterID)
	if addr := BrokerAddress.Of(q); addr != "" {
		name += " at " + addr
	}
	return name
}

// AllClusters has a pass for each cluster, or none if there is only one.
var AllClusters = check.NewSign(func(q *check.Pass) []*check.Pass {
	if len(q.Router.IDs) < 2 {
		return nil
	}
	return q.Clusters()
})
