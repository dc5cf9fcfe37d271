package topic

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/node/reach"
	"github.com/kscope/kscope/internal/node/readonly"
	"github.com/kscope/kscope/schema"
	"github.com/kscope/kscope/tape"
)

// The types of groups, as in ListGroups.
const (
	ClassicGroup  = "classic"
	ConsumerGroup = "consumer"
	StreamsGroup  = "streams"
	ShareGroup    = "share"
)

// Group is the state of a group.
type Group struct {
	Name, Type string
	// Protocol is the protocol type of a classic group, such as "consumer" or "connect". It is "" if no member has ever
	// joined, as with consumers that choose their partitions themselves.
	Protocol string
	Members  []Member
	// HidesMembers reports that the coordinator has no API which describes classic groups.
	HidesMembers bool
	// Offsets has the commits by topic and partition. It is empty for a share group.
	Offsets map[string]map[int32]Commit
	// Negative has the partitions of each topic with a committed offset below -1, which Offsets lacks.
	Negative map[string][]int32
	// Operations has a bit for each operation of ACLs that the user may apply to the group. It is 0 if that is unknown.
	Operations int64
}

// Member is a member of a group.
type Member struct{ Client, Host string }

// Commit is the committed offset of a partition.
type Commit struct {
	Offset    int64 // negative if there is only a pending one
	Metadata  string
	IsPending bool // an open transaction has another offset, which replaces this one if it commits
}

// readMembers sets the type and the members of a group. The type stays "" if no API describes it.
func (k *Coordinator) readMembers(ctx context.Context, g *Group) error {
	for _, kind := range []struct{ name, api string }{
		{ClassicGroup, "DescribeGroups"}, {ConsumerGroup, "ConsumerGroupDescribe"},
		{StreamsGroup, "StreamsGroupDescribe"}, {ShareGroup, "ShareGroupDescribe"},
	} {
		if k.conn.Version(kind.api, from(0)) < 0 {
			continue
		}
		v, err := k.describedBy(ctx, k.conn, kind.api)
		if err != nil {
			return err
		}
		if !v.Exists() {
			continue
		}
		g.Type, g.Protocol = kind.name, v.Get("ProtocolType").Text()
		g.Operations = max(v.Get("AuthorizedOperations").Int(), 0)
		for m := range v.Get("Members").Elements() {
			g.Members = append(g.Members, Member{m.Get("ClientId").Text(), strings.TrimPrefix(m.Get("ClientHost").Text(), "/")})
		}
		break
	}
	return nil
}

// describedBy returns the entry of the group in the response of an API. It does not exist for a group of another type.
func (k *Coordinator) describedBy(ctx context.Context, conn *readonly.Conn, api string) (none tape.Value, err error) {
	r, _, err := conn.Ask(ctx, api, conn.Version(api, from(0)), object{
		"groups": []any{k.group}, "groupIds": []any{k.group}, "includeAuthorizedOperations": true,
	})
	if err != nil {
		return none, err
	}
	v := r.Get("Groups").Index(0)
	if !v.Exists() {
		return none, fmt.Errorf("the response to %s lacks the group", api)
	}
	code := k.cluster.errorIn(v)
	if code == "UNSUPPORTED_VERSION" { // the cluster has not enabled this type
		return none, nil
	}
	if code != "" || v.Get("GroupState").Text() == "Dead" {
		return none, k.failure(code)
	}
	return v, nil
}

// mostNamed limits the partitions that a request for offsets names.
const mostNamed = 4096

// offsetRequests returns those for all offsets of the group. There are two, because a stable response has no offset where one
// is pending. They name the partitions of the cluster, as ordinary clients do, because some brokers fail or crash without
// that. A cluster with too many, or with a topic that hides them, is asked for whatever the group has.
func (k *Coordinator) offsetRequests() []readonly.Request {
	all := slices.Collect(maps.Values(k.cluster.topics))
	areKnown := !slices.ContainsFunc(all, func(t *topic) bool { return t.partitions == nil })
	var topics any
	if areKnown && lists.Total(all, func(t *topic) int { return len(t.partitions) }) <= mostNamed {
		topics = append([]any{}, lists.Each(all, func(t *topic) any {
			return object{"name": t.name, "partitionIndexes": lists.Each(t.partitions, func(p *partition) any { return p.index })}
		})...)
	}
	return lists.Each([]bool{false, true}, func(isStable bool) readonly.Request {
		// Earlier versions cannot return all topics, and later ones lack their names.
		return readonly.Request{API: "OffsetFetch", Versions: schema.Versions{Lo: 2, Hi: 9}, Fields: object{
			"groupId": k.group, "topics": topics, "requireStable": isStable,
			"groups": []any{object{"groupId": k.group, "memberId": nil, "topics": topics}},
		}}
	})
}

// readOffsets sets the offsets of a group, given the offsetRequests.
func (k *Coordinator) readOffsets(ctx context.Context, conn *readonly.Conn, requests []readonly.Request, g *Group) error {
	all, err := conn.AskAll(ctx, requests)
	if err != nil {
		return err
	}
	for _, response := range all {
		r := response.Body
		if list := r.Get("Groups"); list.Exists() {
			r = list.Index(0)
		}
		if !r.Exists() {
			return errors.New("the response to OffsetFetch lacks the group")
		}
		if err := k.failure(k.cluster.errorIn(r)); err != nil {
			return err
		}
		for t := range r.Get("Topics").Elements() {
			if err := k.readCommits(g, t); err != nil {
				return err
			}
		}
	}
	return nil
}

// readCommits adds the offsets of a topic in a response.
func (k *Coordinator) readCommits(g *Group, t tape.Value) error {
	name := t.Get("Name").Text()
	for p := range t.Get("Partitions").Elements() {
		index, code := int32(p.Get("PartitionIndex").Int()), k.cluster.errorIn(p)
		commit := Commit{Offset: p.Get("CommittedOffset").Int(), Metadata: p.Get("Metadata").Text()}
		switch earlier, ok := g.Offsets[name][index]; {
		case code == "UNSTABLE_OFFSET_COMMIT":
			if ok {
				commit = earlier
			}
			commit.IsPending = true
		case code == unknown, code == denied: // as in a response with all topics
			continue
		case code != "":
			err := fmt.Errorf("the offset of %s/%d: the broker returned %s", name, index, code)
			if reach.IsPermanentCode(k.cluster.Codec.Catalog, code) {
				return finalError{err}
			}
			return err
		case commit.Offset < -1:
			if g.Negative == nil {
				g.Negative = map[string][]int32{}
			}
			g.Negative[name] = append(g.Negative[name], index)
			continue
		case commit.Offset < 0:
			continue
		}
		if g.Offsets[name] == nil {
			g.Offsets[name] = map[int32]Commit{}
		}
		g.Offsets[name][index] = commit
	}
	return nil
}
