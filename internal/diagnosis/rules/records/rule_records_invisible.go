package records

import (
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var RecordsInvisible = &check.Rule{
	Name:     "records-invisible",
	Title:    "Consumers cannot see stored records",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "watermark-stands",
	Needs:    check.Requests,
	Doc: check.Doc("The high watermark that consumers get stays below acknowledged records for %v. Or a group stalls before records with "+
		"acks=1 although it keeps fetching, in a session from before the capture that does not show the watermark.",
		signs.InvisibleTime),
	Cases: []*check.Case{caseStaleFollower},
	Find:  findRecordsInvisible,
}

var caseStaleFollower = &check.Case{
	Cause: "stale-follower",
	When:  check.Doc("The consumers fetch from a follower."),
}

func findRecordsInvisible(q *check.Pass) {
	for _, same := range signs.ByReader(q, func(u *model.Cursor) bool { return signs.UnseenBy(q, u).Records > 0 }) {
		all := lists.Map(same, lists.With(q, signs.UnseenBy))
		f := signs.Damage(q, all, "%s {gets|got} none of %s of %s, although it {keeps|kept} fetching", signs.Reader(same[0]),
			words.Count(lists.Total(all, signs.Damaged.Size), "acknowledged record"), signs.DamagedPlaces(all)).In(same[0].Group)
		f.Records = 0
		f.Say("They were written with acks=1, and no message shows that they have become visible, so the high watermark may stand")
		f.Say("The consumer can also have paused the partition: the capture lacks the beginning of its fetch session")
		f.Run("kscope", "doctor", all[0].Log.WrittenAt().String(), "--topic="+all[0].Log.Topic.Name)
	}
	for _, all := range signs.InvisibleRecords.Of(q) {
		n := lists.Total(all, signs.Damaged.Size)
		f := signs.Damage(q, all, "consumers {cannot|could not} see %s of %s",
			words.Count(n, "acknowledged record"), signs.DamagedPlaces(all))
		f.Records = 0 // they can still arrive
		if signs.ReadsFromFollower(q, all[0].Log) {
			addr := all[0].Log.ReadAt()
			f.Is(caseStaleFollower)
			f.On(addr.String()).Say("They {fetch|fetched} from %s, which {has |}had no new records for %s",
				signs.BrokerAt(q, addr), words.Duration(all[0].Span()))
			f.Say("That is a follower: producers write to %s", signs.BrokerAt(q, all[0].Log.WrittenAt()))
			continue
		}
		f.Say("The high watermark {has|had} not moved for %s, so the followers {have|had} not replicated them. The consumers {are|were} not at fault",
			words.Duration(all[0].Span()))
	}
}
