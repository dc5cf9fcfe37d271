package broker

import "slices"

// checkInstance returns the name of an error code if a request has the instance id of another member, or of
// none (KIP-345).
func (g *group) checkInstance(id string, instance any) (code string) {
	if instance == nil || g.kind != classicGroup {
		return ""
	}
	switch i := slices.IndexFunc(g.members, func(m *member) bool { return m.instance == instance }); {
	case i < 0:
		return "UNKNOWN_MEMBER_ID"
	case g.members[i].id != id:
		return "FENCED_INSTANCE_ID"
	}
	return ""
}

// checkSender is like check, for the member id and instance id of a request.
func (g *group) checkSender(r *request, generation int64) (code string) {
	id := r.Body.Get("memberId").Text()
	if code := g.checkInstance(id, nullable(r.Body.Get("groupInstanceId"))); code != "" {
		return code
	}
	return g.check(id, generation)
}

// staleEpochs is the version from which TxnOffsetCommit returns STALE_MEMBER_EPOCH.
const staleEpochs = 6

// missingGroupSince has the first version of each API that returns GROUP_ID_NOT_FOUND for a commit.
var missingGroupSince = map[string]int16{"OffsetCommit": 9, "TxnOffsetCommit": 6}

// checkCommit returns the name of an error code if the sender of an OffsetCommit or TxnOffsetCommit may not
// change the offsets of the group.
func (b *Broker) checkCommit(g *group, r *request) (code string) {
	if g.kind == shareGroup {
		return "GROUP_ID_NOT_FOUND"
	}
	generation, transactional := int64(-1), r.API == "TxnOffsetCommit"
	if v := r.Body.Get("generationIdOrMemberEpoch"); v.Exists() {
		generation = v.Int()
	}
	named := r.Body.Get("memberId").Text() != "" || nullable(r.Body.Get("groupInstanceId")) != nil
	// Producers from before KIP-447 do not name the member for which they commit.
	if generation < 0 && (len(g.members) == 0 || transactional && !named) {
		return ""
	}
	if g.kind == consumerGroup {
		code = b.checkConsumerCommit(g, r, generation)
	} else {
		code = g.checkSender(r, generation)
	}
	switch {
	case g.isUnused() && r.Version >= missingGroupSince[r.API]:
		return "GROUP_ID_NOT_FOUND"
	case g.isUnused():
		return "ILLEGAL_GENERATION"
	case code == rebalancing:
		return "" // members commit before they join again
	case code == staleEpoch && transactional && r.Version < staleEpochs:
		return "ILLEGAL_GENERATION"
	case code == "" && !transactional && g.state() == "CompletingRebalance":
		return rebalancing
	}
	return code
}

// unstable returns the partitions for which an OffsetFetch must be repeated, because it requires stable
// offsets, and an open transaction has some (KIP-447).
func (b *Broker) unstable(r *request, g *group) partitionSet {
	all := partitionSet{}
	if r.Body.Get("requireStable").Bool() {
		for _, x := range b.transactions {
			for p := range x.offsets[g] {
				all[p] = true
			}
		}
	}
	return all
}

// skipsAssignment is the version from which JoinGroup can tell a leader not to assign partitions (KIP-814).
const skipsAssignment = 9

// welcomeBack is the response to a static member that has replaced its predecessor without a rebalance.
func (g *group) welcomeBack(m *member, version int16) object {
	before := g.leader
	if g.member(g.leader) == nil {
		g.leader = m.id
	}
	response := g.welcome(m)
	response["skipAssignment"] = g.leader == m.id
	if version < skipsAssignment { // older members must take themselves for followers
		response["leader"], response["members"] = before, []any{}
	}
	return response
}
