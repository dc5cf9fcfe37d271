package groups

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/framework"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const unevenIdleTime = 30 * time.Second // although there are enough partitions

var IdleMembers = &check.Rule{
	Name:     "idle-members",
	Title:    "Consumers have no work",
	Severity: check.Warning,
	Cause:    "idle-members",
	Needs:    check.Members,
	State:    check.OfClients,
	Doc: check.Doc("A member of a group has no partition and no standby task. It is reported after %v if the group "+
		"has more members than partitions, and otherwise after %v. It is a notice from %v on, and if one member is "+
		"a spare, or fewer than half are.",
		signs.IdleWarningTime,
		unevenIdleTime, signs.IdleNoticeTime),
	Cases: []*check.Case{caseEnoughPartitions, caseFewSpares, caseStandby},
	Find:  findIdleMembers,
}

var (
	caseEnoughPartitions = &check.Case{
		Cause: "uneven-assignment",
		When:  check.Doc("The group has a partition for each member."),
	}
	caseStandby = &check.Case{
		Severity: check.Notice,
		When:     check.Doc("The coordinator reports more members than partitions, and no lag of the group grows."),
	}
	caseFewSpares = &check.Case{
		Severity: check.Notice,
		When: check.Doc("The member is idle for less than %v, or it is the only spare, or fewer than half are spares.",
			signs.IdleWarningTime),
	}
)

func findIdleMembers(q *check.Pass) {
	least := signs.AtMost(q, signs.IdleNoticeTime)
	long := signs.AtMost(q, signs.IdleWarningTime)
	uneven := signs.AtMost(q, unevenIdleTime)
	for _, g := range q.Groups() {
		all := lists.Where(signs.Members(g), func(m *model.Member) bool {
			if q.Book.HasHoles(m.Client, m.Idle) {
				return false // the capture can lack its next assignment
			}
			return signs.Idle(m) >= least && m.Among > 1 && !isNormal(q, signs.Roles.Of(q).Member(g, m))
		})
		if len(all) == 0 || g.Protocol == model.ShareProtocol {
			continue // a share group can have more members than partitions
		}
		m := slices.MaxFunc(all, func(a, b *model.Member) int { return cmp.Compare(signs.Idle(a), signs.Idle(b)) })
		partitions := lists.Total(m.Topics, func(name string) int { return q.TopicNamed(name).Partitions.V })
		sharesTopic := func(o *model.Member) bool {
			return len(o.Topics) == 0 || slices.ContainsFunc(o.Topics, func(name string) bool {
				return slices.Contains(m.Topics, name)
			})
		}
		among := m.Among - len(lists.Where(g.Members(), func(o *model.Member) bool { return !sharesTopic(o) }))
		if partitions == 0 || partitions >= among && signs.Idle(m) < uneven {
			continue // its topics are missing, or it waits for the next rebalance
		}
		if partitions >= among && awaitsRevocation(g, m) {
			continue // long-rebalance names the member that keeps its partitions
		}
		v := check.SeenAt(m.Assigned.Seen, model.Seen{At: m.Idle.From}, model.Seen{At: m.Idle.To})
		v.Count = 1
		f := q.Report(v, m.Client, "%s of %s got no partition", words.ConsumerNames(all), words.GroupName(g)).In(g)
		listConsumers(f, all)
		f.Say("The group {has|had} %s for the %s of %s",
			words.Count(max(among, 1), "member"), words.Count(partitions, "partition"), signs.TopicsOf(m))
		f.Note("Consumer %s was idle for %s", words.MemberName(m), signs.Lasted(q, g, m.Idle.From, signs.Idle(m)))
		signs.SeeLag(q, f, g)
		if partitions >= among {
			f.Is(caseEnoughPartitions)
		} else if g.OnlyDescribed() && !fallsBehind(q, g) {
			f.Is(caseStandby)
		} else if fallsBehind(q, g) {
			f.Remedy = "Add partitions, which moves keys, or make each member faster. Further members cannot help."
		}
		if hasFewSpares := partitions < among && among <= max(2*partitions-1, partitions+1); hasFewSpares ||
			signs.Idle(m) < long {
			f.Is(caseFewSpares)
		}
	}
}

// awaitsRevocation reports whether another member was late to give up partitions while a member was idle.
func awaitsRevocation(g *model.Group, idle *model.Member) bool {
	return slices.ContainsFunc(signs.LateRevokers(g), func(m *model.Member) bool {
		return m.Revocation.Told.At.Before(idle.Idle.To) && m.Revocation.Until.At.After(idle.Idle.From)
	})
}

func fallsBehind(q *check.Pass, g *model.Group) bool {
	return slices.ContainsFunc(signs.GroupCursors.Of(q)[g], func(u *model.Cursor) bool { return signs.Declines(q, u) })
}

// isNormal reports whether the current rule has nothing to report about a role. A rule that combines
// several members in a finding asks for each.
func isNormal(q *check.Pass, role framework.Role) bool {
	h := role.Habit(q.Rule.Name)
	return h != nil && !h.Noted
}
