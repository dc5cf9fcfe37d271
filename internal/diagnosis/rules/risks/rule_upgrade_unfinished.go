package risks

import (
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

var UpgradeUnfinished = &check.Rule{
	Name:     "upgrade-unfinished",
	Title:    "An upgrade was not finalized",
	Severity: check.Notice,
	Cause:    "upgrade-unfinished",
	Needs:    check.Releases | check.Settings,
	Traits:   model.Administration,
	State:    check.OfNodes,
	Doc:      check.Doc("All brokers support a higher metadata.version than the cluster uses."),
	Find:     findUpgradeUnfinished,
}

func findUpgradeUnfinished(q *check.Pass) {
	const name = "metadata.version"
	brokers := signs.Brokers.Of(q)
	if len(brokers) == 0 || !isWhole(q) {
		return // it is not what the user has asked about
	}
	level := slices.Max(lists.Map(brokers, func(n *model.Node) int { return n.Feature(name).Level }))
	most := slices.Min(lists.Map(brokers, func(n *model.Node) int { return n.Feature(name).Most }))
	if level == 0 || level >= most {
		return // the cluster uses ZooKeeper, or has nothing to finalize
	}
	f := q.Report(signs.Present(q), nil, "%s is at level %d, although all brokers support %d", name, level, most)
	f.Say("What the newer releases have added stays off, and a later release can refuse to start")
	for _, x := range brokers[0].Features {
		if x.Name != name && x.Level < x.Most {
			f.Say("%s is at level %d of %d", x.Name, x.Level, x.Most)
		}
	}
}
