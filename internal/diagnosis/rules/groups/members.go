package groups

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

func leftSeen(m *model.Member) model.Seen { return m.Left.Seen }

// departed adds a finding about members that have left a group in the same way, and returns the last of them.
func departed(q *check.Pass, g *model.Group, all []*model.Member, format string, args ...any) (*check.Draft, *model.Member) {
	v, last := check.SeenAt(lists.Map(all, leftSeen)...), all[len(all)-1]
	f := q.Report(v, last.Client, "%s%s", fmt.Sprintf(format, args...), words.Repeatedly(v.Count)).In(g)
	f.Silence = last.Left.Silence
	listConsumers(f, all)
	signs.SeeMembers(f, g)
	return f, last
}

// identity is what the memberships of one program have in common.
func identity(m *model.Member) string {
	if m.Client != nil {
		return m.Name() + " " + m.Client.Host
	}
	return m.Name()
}

// listConsumers lists the members that ConsumerNames leaves out.
func listConsumers(f *check.Draft, all []*model.Member) {
	if len(lists.GroupBy(all, words.MemberName)) > words.MostNamed {
		f.Say("The consumers are %s", words.MemberNames(all))
	}
}

func failedGroup(x *model.Failure) string { return x.Group }

// groupNamed returns a group, or one with only its name if the source has no messages.
func groupNamed(q *check.Pass, name string) *model.Group {
	return cmp.Or(q.Group(name), &model.Group{Name: name})
}

// readOtherTopics reports whether two members are known to have different subscriptions.
func readOtherTopics(a, b *model.Member) bool {
	return min(len(a.Topics), len(b.Topics)) > 0 && !slices.Equal(a.Topics, b.Topics)
}

func stayOf(m *model.Member) time.Duration { return m.Left.At.Sub(m.Joined.At) }

// cameAndWent reports whether both ends of a membership are known.
func cameAndWent(m *model.Member) bool { return m.Joined.Known() && m.Left.Known() }

// fleetingStay is less than the time between two deployments.
const fleetingStay = 90 * time.Second

func isFleeting(m *model.Member) bool { return cameAndWent(m) && stayOf(m) < fleetingStay }
