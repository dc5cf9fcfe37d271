package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

var RecordsWaiting = &check.Rule{
	Name:     "records-waiting",
	Title:    "A consumer has stopped reading",
	Severity: check.Warning,
	Kind:     finding.Harm,
	Cause:    "consumer-gone",
	Needs:    check.Requests,
	Role:     check.RoleRemainder,
	Doc: check.Doc("Records have waited for %v at the end of the traffic, and their consumer does not fetch them. "+
		"The consumer is the member that has their partition, or a client that fetched earlier records promptly for "+
		"%v.",
		signs.WaitingNoticeTime, signs.SteadyTime),
	Cases: []*check.Case{
		caseOtherCluster, caseStillThere, caseOwnerClosed, caseStaticOwner, caseUnsubscribed, caseUncertain,
	},
	Find: findRecordsWaiting,
}

var (
	caseOtherCluster = &check.Case{
		Severity: check.Notice, Cause: "group-moved",
		When: check.Doc("The group has gone on in another cluster."),
	}
	caseStillThere = &check.Case{
		Cause: "consumer-stalled",
		When:  check.Doc("The consumer is still a member, or its connection is open."),
	}
	caseUncertain = &check.Case{
		Severity: check.Notice,
		When: check.Doc("The records have waited less than %v, the capture can lack another consumer, or the group id is "+
			"generated and other such groups go on.", signs.WaitingWarningTime),
	}
)

// backlog is the records that wait for a consumer in a partition.
type backlog struct {
	signs.Damaged
	age   time.Duration
	owner *model.Member // nil unless it is still in its group
}

func findRecordsWaiting(q *check.Pass) {
	for _, same := range signs.Readings.Of(q) {
		all := lists.Where(lists.Map(same, lists.With(q, backlogOf)), func(b backlog) bool {
			return b.age >= signs.WaitingNoticeTime
		})
		if len(all) == 0 {
			continue
		}
		oldest := slices.MaxFunc(all, func(a, b backlog) int { return cmp.Compare(a.age, b.age) })
		list := lists.Map(all, func(b backlog) signs.Damaged { return b.Damaged })
		f := signs.Damage(q, list, "%s {does|did} not read %s: %s waited for up to %s",
			signs.ReaderOf(oldest.Reading), signs.DamagedPlaces(list),
			words.Count(lists.Total(list, signs.Damaged.Size), "record"), words.Duration(oldest.age))
		f.Head("%s {leaves|left} %s of %s unread for up to %s", signs.ReaderOf(oldest.Reading),
			words.Count(f.Records, "record"), signs.DamagedPlaces(list), words.Duration(oldest.age))
		f.Records, f.Silence = 0, oldest.age // they can still be read
		if cluster := movedTo(q, oldest.Reading.Group); cluster != "" {
			f.Is(caseOtherCluster)
			f.Show("The group has gone on in %s. Whether it resumed at the same records there is not checked", cluster)
			continue
		}
		isCertain := sayAbsence(q, f, oldest)
		if oldest.age < signs.WaitingWarningTime || !isCertain {
			f.Is(caseUncertain)
		}
		if g := oldest.Reading.Group; g != nil {
			signs.SeeLag(q, f, g)
		}
	}
}

// backlogOf returns the records that wait because their consumer does not ask for them. Its age is 0 if there are none.
func backlogOf(q *check.Pass, r *guarantees.Reading) backlog {
	offsets, owner := r.Waiting(), owners.Of(q)[groupPlace{r.Group, signs.ReadingPlace(r)}]
	isSteady := r.WasPrompt && r.Fetched().Sub(r.FirstReceived.At) >= signs.SteadyTime
	if len(offsets) == 0 || owner == nil && !isSteady {
		return backlog{} // jobs and tools read what is there, and end
	}
	isStillMember := r.Group != nil && r.Group.Heard.At.Sub(r.Fetched()) >= signs.WaitingNoticeTime
	mayHaveMoved := owner == nil && isStillMember && !signs.SeesAllHosts.Of(q)
	if mayHaveMoved && !isDropped(r) {
		return backlog{} // a member on another host can have the partition now
	}
	since, client := model.Later(r.Fetched(), r.Received.At), r.Client
	if owner != nil {
		since, client = model.Later(since, owner.Assigned.At), owner.Client
	}
	if r.IsRedirected() || r.Log.Partition.IsReplaced() || !r.IsComplete(model.Period{From: since, To: q.Now}) {
		return backlog{} // the capture can lack its requests
	}
	if slices.ContainsFunc(r.Log.Readings(), func(o *guarantees.Reading) bool { return mayReplace(o, r) }) {
		return backlog{} // it has handed the partition over
	}
	age, _ := r.Log.Partition.Age(offsets[0].From, q.Now)
	if held := r.Log.Partition.Released; r.AwaitsCommits() && held.V <= offsets[0].From {
		since = model.Later(since, held.At) // an open transaction has kept the records from it until then
	}
	age = min(age, q.Now.Sub(since))
	v := check.SeenAt(model.Seen{At: q.Now.Add(-age), Exchange: r.Position.Exchange}, r.Log.Partition.End.Seen)
	return backlog{
		signs.Damaged{
			Damage: guarantees.Damage{Evidence: *v, Records: offsets.Len(), Offsets: offsets, Client: client}, Log: r.Log, Reading: r,
		}, age, owner,
	}
}

// mayReplace reports whether a reading began after another one, and is of the same client, or can be of the same group
// because one is unknown, or has taken over its committed offset.
func mayReplace(later, r *guarantees.Reading) bool {
	isUnknown := later.Group == nil || r.Group == nil
	goesOn := later.Began.At.After(r.Fetched()) && later.Began.V == r.Commits.Offset.V &&
		later.Began.V > r.Log.Partition.Start.V
	isSuccessor := isUnknown || goesOn || later.Client == r.Client
	return later.Began.At.After(r.Began.At) && isSuccessor
}

// sayAbsence adds what has become of the consumer of a backlog. It reports whether the capture would show another one.
func sayAbsence(q *check.Pass, f *check.Draft, b backlog) (isCertain bool) {
	r := b.Reading
	if r.Position.Known() {
		f.Show("The last Fetch for %s was at %s", b.Place(), words.Clock(r.Fetched()))
	} else {
		f.Show("The traffic has no Fetch for %s", b.Place())
	}
	switch {
	case b.owner != nil:
		f.Is(caseStillThere)
		sayOwner(f, b.owner)
		return true
	case isDropped(r):
		sayDropped(f, r.Group)
		return true
	case r.IsConnected() && r.Polled().Sub(r.Fetched()) >= signs.WaitingNoticeTime:
		f.Is(caseStillThere)
		f.Show("%s {goes|went} on fetching other partitions, so it {has|had} paused this one, or {has|had} lost it",
			words.Capital(words.ClientName(r.Client)))
	case r.IsConnected():
		f.Is(caseStillThere)
		f.Show("The connection of %s {is|was} still open", words.ClientName(r.Client))
	default:
		f.Show("The connection of %s has ended, and no other consumer has taken its place", words.ClientName(r.Client))
		readsOn := func(o *guarantees.Reading) bool { return signs.HasOwnGroup(o) && o.IsConnected() }
		if signs.HasOwnGroup(r) && slices.ContainsFunc(r.Log.Readings(), readsOn) {
			f.Show("Its group id seems to be generated, and other such groups go on, as when each instance of a service gets all records")
			return false
		}
	}
	if !signs.SeesAllHosts.Of(q) {
		f.Show("The capture would not show a consumer on another host")
	}
	return signs.SeesAllHosts.Of(q)
}

type groupPlace struct {
	group *model.Group
	place model.Place
}

// owners has the member that has each partition, if the traffic has its requests up to the end.
var owners = check.NewSign(func(q *check.Pass) map[groupPlace]*model.Member {
	all := map[groupPlace]*model.Member{}
	for _, g := range q.Groups() {
		for _, m := range lists.Where(g.Members(), func(m *model.Member) bool {
			return q.Now.Sub(m.Heard.At) < signs.WaitingNoticeTime
		}) {
			for _, p := range m.Assigned.V {
				all[groupPlace{g, p}] = m
			}
		}
	}
	return all
})
