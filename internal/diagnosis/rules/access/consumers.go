package access

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/acl"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// stoppedGroup is a group that makes no progress in some topics, although it is expected to.
type stoppedGroup struct {
	*model.Group
	topics     []string
	cursors    []*model.Cursor // of these
	hasMembers bool
	hasOffsets bool // in these topics
	isStopped  bool // it has paused for longer than is normal for it
}

func (s *stoppedGroup) evidence() *model.Evidence {
	return check.SeenAt(model.Seen{At: s.Status.First}, s.Status.Seen, s.Polled)
}

// isUnassigned reports whether members have none of the partitions, as if they could not see the topics.
func (s *stoppedGroup) isUnassigned() bool {
	return s.hasMembers && !slices.ContainsFunc(s.cursors, isOwned)
}

func isOwned(u *model.Cursor) bool { return u.Owner != nil }

// cursorsOf has the cursors of each group, also for the partitions without an offset.
var cursorsOf = check.NewSign(func(q *check.Pass) map[*model.Group][]*model.Cursor {
	all := maps.Clone(signs.GroupCursors.Of(q))
	for _, g := range q.Groups() {
		all[g] = signs.WithUncommitted(q, g, all[g])
	}
	return all
})

func byTopic(all []*model.Cursor) [][]*model.Cursor {
	return lists.GroupBy(all, func(u *model.Cursor) string { return u.Partition.Topic })
}

var standstills = check.NewSign(func(q *check.Pass) (all []*stoppedGroup) {
	for _, g := range q.Groups() {
		s := &stoppedGroup{Group: g, hasMembers: signs.HasMembers(g)}
		subscribed := signs.SubscribedBy(g)
		for _, same := range byTopic(cursorsOf.Of(q)[g]) {
			isRead := slices.ContainsFunc(same, isOwned) || slices.Contains(subscribed, same[0].Partition.Topic)
			if isRead || !s.hasMembers { // offsets outlast a subscription
				s.add(q, same)
			}
		}
		if s.topics != nil {
			all = append(all, s)
		}
	}
	return all
})

// add adds the cursors of a topic if the group stands still there.
func (s *stoppedGroup) add(q *check.Pass, all []*model.Cursor) {
	i := slices.IndexFunc(all, func(u *model.Cursor) bool { return !u.FromStart && signs.HasOffset(u) })
	var state *signs.Standing
	if i >= 0 {
		state = signs.StandingOf(q, all[i])
	}
	waits := slices.ContainsFunc(all, hasWork)
	hasPaused := state != nil && state.IsStanding() && !state.IsGone()
	stands := i < 0 || hasPaused && !goesOnElsewhere(q, state)
	isLeftOut := s.Status.State == "Stable" && !slices.ContainsFunc(all, isOwned)
	if !isLeftOut && !(waits && stands) {
		return
	}
	s.topics, s.cursors = append(s.topics, all[0].Partition.Topic), append(s.cursors, all...)
	s.hasOffsets = s.hasOffsets || i >= 0
	s.isStopped = s.isStopped || state != nil && state.State == consumerlag.Stopped
}

// goesOnElsewhere reports whether the hosts of the partitions that stand still commit other ones of the topic. That
// needs the permissions on both the group and the topic, and ACLs do not tell partitions apart.
func goesOnElsewhere(q *check.Pass, s *signs.Standing) bool {
	works := func(u *model.Cursor) bool { return !s.Concerns(u) && q.Now.Sub(u.Commits.Last) < s.Pause/2 }
	working := lists.Map(lists.Where(s.Cursors, works), hostOf)
	isApart := func(u *model.Cursor) bool { return !slices.Contains(working, hostOf(u)) }
	return working != nil && !slices.ContainsFunc(s.Concerned(), isApart)
}

// hostOf returns the host of the member that has a partition, or "" if that is unknown.
func hostOf(u *model.Cursor) string {
	if u.Owner == nil || u.Owner.Client == nil {
		return ""
	}
	return u.Owner.Client.Host
}

func hasWork(u *model.Cursor) bool {
	return signs.Waiting(u) > 0 || u.FromStart && u.Partition.End.V > u.Partition.Start.V
}

// hosts returns the addresses of the members that stand still, or "" for any.
func (s *stoppedGroup) hosts() (all []string) {
	members := lists.Map(lists.Where(s.cursors, isOwned), func(u *model.Cursor) *model.Member { return u.Owner })
	for _, m := range lists.Where(lists.Or(members, s.Members()), func(m *model.Member) bool { return m.Client != nil }) {
		if _, err := netip.ParseAddr(m.Client.Host); err == nil {
			all = lists.AppendNew(all, m.Client.Host)
		}
	}
	if all == nil {
		return []string{""}
	}
	return all
}

// usersOf returns the principals that a group can have. They are only a guess if no ACL names the group.
func (p *permissions) usersOf(s *stoppedGroup) (users []string, isNamed bool) {
	named, users := p.grantees(acl.Read, group(s.Name))
	if named != nil {
		return named, true
	}
	isShared := slices.ContainsFunc(users, func(principal string) bool { return !isUser(principal) })
	for _, name := range s.topics {
		readers, general := p.grantees(acl.Read, topic(name))
		if isShared { // anybody can be a member
			readers = append(readers, general...)
		}
		for _, user := range readers {
			if isShared || !p.hasOtherGroup(user) {
				users = lists.AppendNew(users, user)
			}
		}
	}
	return users, false
}

func (p *permissions) hasOtherGroup(user string) bool {
	return slices.ContainsFunc(p.meantFor(user, acl.Group), func(a *acl.ACL) bool { return a.Covers(acl.Read) && !a.IsWildcard() })
}

// lockout is a stopped group in which no user of the group may do all that a consumer does.
type lockout struct {
	*stoppedGroup
	users    []string
	isNamed  bool       // see usersOf
	refusals []*refusal // of the most likely user
}

var lockouts = check.NewSign(func(q *check.Pass) (all []*lockout) {
	p := permissionsOf.Of(q)
	if p == nil {
		return nil
	}
	for _, s := range standstills.Of(q) {
		l := &lockout{stoppedGroup: s}
		l.users, l.isNamed = p.usersOf(s)
		for _, host := range s.hosts() {
			l.refusals = p.leastRefused(s, l.users, host)
			if l.refusals != nil {
				all = append(all, l)
				break
			}
		}
	}
	return all
})

// leastRefused returns the refusals of the user that comes closest to working from a host. It is nil if one works.
func (p *permissions) leastRefused(s *stoppedGroup, users []string, host string) []*refusal {
	var all [][]*refusal
	for _, user := range users {
		own := p.refusalsOf(s, user, host)
		if own == nil {
			return nil
		}
		all = append(all, own)
	}
	if all == nil {
		return nil
	}
	unexplained := func(own []*refusal) int { return len(own) - len(lists.Where(own, (*refusal).isExplained)) }
	return slices.MinFunc(all, func(a, b []*refusal) int {
		return cmp.Or(cmp.Compare(unexplained(a), unexplained(b)), cmp.Compare(len(a), len(b)))
	})
}

func (p *permissions) refusalsOf(s *stoppedGroup, user, host string) (all []*refusal) {
	for _, r := range append([]acl.Resource{group(s.Name)}, lists.Map(s.topics, topic)...) {
		// Read includes Describe, which a consumer needs to find its coordinator and its leaders, but a DENY can take that away.
		read := acl.Request{Resource: r, Principal: user, Host: host, Operation: acl.Read}
		describe := acl.Request{Resource: r, Principal: user, Host: host, Operation: acl.Describe}
		if x := cmp.Or(p.refusalOf(read), p.refusalOf(describe)); x != nil {
			all = append(all, x)
		}
	}
	mayJoin := all == nil || all[0].Kind != acl.Group
	if mayJoin && !s.hasMembers && len(all) < len(s.topics) {
		return nil // it may have stopped reading the other topics on purpose
	}
	return all
}

// isLockedOut reports whether the rule about groups has a finding about a user.
func isLockedOut(q *check.Pass, user string) bool {
	return slices.ContainsFunc(lockouts.Of(q), func(l *lockout) bool { return l.refusals[0].Principal == user })
}

// readers has the topics that groups have offsets for or subscribe to, and whether one of these has members.
var readers = check.NewSign(func(q *check.Pass) map[string]bool {
	all := map[string]bool{}
	for g, cursors := range cursorsOf.Of(q) {
		for _, u := range cursors {
			all[u.Partition.Topic] = all[u.Partition.Topic] || u.Owner != nil && signs.HasMembers(g)
		}
	}
	return all
})
