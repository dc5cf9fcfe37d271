package apps

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/consumerlag"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

const (
	restoreTime     = 5 * time.Second
	restoreGap      = time.Minute // for which an instance can be busy with the records of one response
	longestEstimate = 1000 * time.Hour
)

var StreamsRestoring = &check.Rule{
	Name:     "streams-restoring",
	Title:    "Kafka Streams restores its state",
	Severity: check.Notice,
	Cause:    "streams-restoring",
	Needs:    check.Requests,
	Doc: check.Doc("An instance of Kafka Streams has read a changelog for %v, "+
		"and has not reached the end that it had at first.", restoreTime),
	Cases: []*check.Case{caseStandby},
	Find:  findStreamsRestoring,
}

var caseStandby = &check.Case{
	Role: check.RoleAside,
	When: check.Doc("The instance has only standby tasks for these partitions."),
}

func findStreamsRestoring(q *check.Pass) {
	isRestoring := func(u *model.Cursor) bool {
		began := u.Began()
		isLong := u.Delivered.Known() && !began.At.IsZero() && restoredUntil(q, u).Sub(began.At) >= restoreTime
		return isLong && began.End-u.Delivered.V > consumerlag.Markers &&
			signs.Roles.Of(q).Client(u.Client).Is("streams", "restore")
	}
	for _, all := range lists.GroupBy(signs.Cursors(q, isRestoring), signs.CursorClient) {
		c := all[0].Client
		v := check.Merged(all, func(u *model.Cursor) *model.Evidence {
			return check.SeenAt(model.Seen{At: u.Began().At}, u.Delivered.Seen, model.Seen{At: restoredUntil(q, u)})
		})
		done := lists.Total(all, func(u *model.Cursor) int64 { return u.Position.V - u.Began().Committed })
		left := lists.Total(all, func(u *model.Cursor) int64 { return u.Began().End - u.Position.V })
		f := q.Report(v, c, "%s {restores|restored} state from %s", words.ClientName(c), signs.ReadPlaces(all))
		f.Say("It {has |}read %s offsets in %s, and %s {remain|remained}", words.Number(done), words.Duration(v.Span()), words.Number(left))
		if done > 0 {
			rest := min(float64(v.Span())*float64(left)/float64(done), float64(longestEstimate))
			f.Say("At that pace, it {needs|needed} %s more", words.Duration(time.Duration(rest)))
		}
		g := signs.Roles.Of(q).Input(c)
		active, standby := tasksFor(q, g, all)
		f.In(g)
		switch {
		case len(active) > 0:
			f.Say("For these partitions, the instance {has|had} the active %s. A task processes no input until its state is complete",
				taskNames(active))
		case len(standby) > 0:
			f.Is(caseStandby)
			f.Say("For these partitions, the instance {has|had} only the standby %s, so no input {waits|waited}", taskNames(standby))
		}
	}
}

// restoredUntil returns the last time at which a restore consumer can have worked on a partition.
func restoredUntil(q *check.Pass, u *model.Cursor) time.Time {
	alive := u.Client.Work.Last
	if u.Client.Open > 0 {
		alive = q.Now
	}
	return slices.MinFunc([]time.Time{alive, u.Delivered.At.Add(restoreGap)}, time.Time.Compare)
}

// tasksFor returns the tasks that the instance of a restore consumer has for the partitions of its cursors.
func tasksFor(q *check.Pass, g *model.Group, all []*model.Cursor) (active, standby []model.Place) {
	if g == nil {
		return nil, nil
	}
	instance := signs.Roles.Of(q).Client(all[0].Client).App
	isRestored := func(task model.Place) bool {
		return slices.ContainsFunc(all, func(u *model.Cursor) bool { return u.Partition.Index == task.Index })
	}
	for _, m := range lists.Where(g.Members(), func(m *model.Member) bool {
		return signs.Roles.Of(q).Client(m.Client).App == instance
	}) {
		active = append(active, lists.Where(m.Tasks.Active, isRestored)...)
		standby = append(standby, lists.Where(m.Tasks.Standby, isRestored)...)
	}
	return active, standby
}
