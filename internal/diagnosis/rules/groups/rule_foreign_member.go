package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// stemLength is the number of bytes with which the client ids of the replicas of a program begin alike.
const stemLength = 3

// guestTime is for how long two programs must share a group.
const guestTime = 30 * time.Second

var ForeignMember = &check.Rule{
	Name:     "foreign-member",
	Title:    "Another program takes records from a group",
	Severity: check.Warning,
	Kind:     finding.Damage,
	Fate:     "taken by another member",
	Cause:    "borrowed-group",
	Needs:    check.Members | check.Commits,
	Doc: check.Doc("The console consumer takes over partitions of a member that stays in the group, and commits their " +
		"records."),
	Cases: []*check.Case{caseOtherProgram, caseOnlyListed},
	Find:  findForeignMember,
}

var caseOtherProgram = &check.Case{
	Severity: check.Notice, Role: check.RoleSuspect,
	When: check.Doc("It is not the console consumer, but a program whose client id, and library if that is known, differ " +
		"from those of the member."),
}

var caseOnlyListed = &check.Case{
	Kind: new(finding.Problem), Role: check.RoleAside,
	When: check.Doc("Both are members with the same topics for %v, and the records that it takes are not counted.", guestTime),
}

func findForeignMember(q *check.Pass) {
	isCounted := map[*model.Group]bool{}
	for _, same := range signs.Readings.Of(q) {
		var last guarantees.Visit
		all := signs.DamagedReadings(same, func(r *guarantees.Reading) (d guarantees.Damage) {
			if i := slices.IndexFunc(r.Visits(), isForeign); i >= 0 {
				last = r.Visits()[i]
				d.Evidence, d.Client = *check.SeenAt(model.Seen{At: last.Period.From}, model.Seen{At: last.Period.To}), last.Guest
				d.Records, d.Offsets = last.Len(), guarantees.Ranges{last.Range}
			}
			return d
		})
		if len(all) == 0 {
			continue
		}
		f := signs.Damage(q, all, "%s took %s of %s from %s",
			words.ClientName(last.Guest), words.Count(lists.Total(all, signs.Damaged.Size), "record"),
			signs.DamagedPlaces(all), signs.ReaderOf(all[0].Reading))
		f.Say("It joined the group and committed these offsets, so %s skips them", words.ClientName(last.Host))
		if last.Guest.ID != signs.ConsoleConsumer {
			f.Is(caseOtherProgram) // a program can be replaced by one in another language
		}
		isCounted[all[0].Reading.Group] = true
	}
	for _, g := range q.Groups() {
		if !isCounted[g] {
			listedGuest(q, g)
		}
	}
}

// isForeign reports whether another program than its host has made a visit, while the host stayed in its group.
func isForeign(v guarantees.Visit) bool {
	if v.Host == nil || v.Range.From < 0 || !v.Host.Outlives(v.Period) {
		return false
	}
	library := func(c *model.Client) string { return strings.Fields(c.Software + " ?")[0] }
	if v.Guest.ID == signs.ConsoleConsumer {
		return v.Host.ID != signs.ConsoleConsumer
	}
	if v.Host.Software == "" { // the capture began later than its connections
		return stem(v.Guest) != stem(v.Host) && !signs.GeneratedName().MatchString(v.Host.ID)
	}
	return stem(v.Guest) != stem(v.Host) && library(v.Guest) != library(v.Host)
}

func stem(c *model.Client) string { return strings.ToLower(c.ID[:min(len(c.ID), stemLength)]) }

// settledMembers returns the members of a group that have kept their assignments for guestTime, and the evidence of that.
func settledMembers(q *check.Pass, g *model.Group) ([]*model.Member, *model.Evidence) {
	if signs.IsSettled(q, g, guestTime) {
		return g.Members(), check.SeenAt(model.Seen{At: g.StableSince()}, g.Status.Seen)
	}
	all := lists.Where(g.Members(), func(m *model.Member) bool {
		isInTraffic := !q.Asked && m.Client != nil
		return isInTraffic && m.Assigned.Known() && m.Heard.At.Sub(m.Assigned.At) >= guestTime
	})
	seen := lists.Flat(all, func(m *model.Member) []model.Seen { return []model.Seen{m.Assigned.Seen, m.Heard} })
	return all, check.SeenAt(seen...)
}

// listedGuest adds a group that has the members of two programs.
func listedGuest(q *check.Pass, g *model.Group) {
	members, evidence := settledMembers(q, g)
	if len(members) < len(g.Members()) {
		return // one program can be replacing the other
	}
	isTool := func(m *model.Member) bool { return m.Client.ID == signs.ConsoleConsumer }
	programs := lists.GroupBy(members, isTool)
	if len(programs) == 1 {
		named := lists.Where(members, func(m *model.Member) bool { return !signs.GeneratedName().MatchString(m.Client.ID) })
		programs = lists.GroupBy(named, func(m *model.Member) string { return stem(m.Client) })
	}
	if len(programs) != 2 {
		return // it has one program, or each instance has a name of its own
	}
	host, guest := programs[0][0], programs[1][0]
	if isTool(host) || !isTool(guest) && len(programs[0]) < len(programs[1]) {
		host, guest = guest, host
	}
	taken := lists.Where(guest.Assigned.V, func(p model.Place) bool { return host.Topics.Has(p.Topic) })
	if taken == nil {
		return // it takes nothing from the other one
	}
	f := q.Report(evidence, guest.Client,
		"%s {shares|shared} %s with %s, and {takes|took} the records of %s",
		words.ClientName(guest.Client), words.GroupName(g), words.MemberName(host), words.FewPlaces(taken))
	f.In(g).Among(taken).Is(caseOnlyListed)
	f.Say("Their client ids suggest two programs, and each record goes to only one member of a group")
	if !isTool(guest) {
		f.Is(caseOtherProgram)
	}
}
