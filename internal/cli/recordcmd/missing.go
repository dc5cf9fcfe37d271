package recordcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/internal/base/places"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/row/content"
	"github.com/kscope/kscope/internal/sink/recordlist"
	"github.com/kscope/kscope/internal/sink/sets"
	"github.com/kscope/kscope/internal/source/topic"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/internal/traffic/batch"
)

// counterparts is the state of --missing-in: the other topic, and the printed records whose counterparts can have expired or can
// still arrive.
type counterparts struct {
	topic      string
	own, other sets.Fields
	index      *sets.Index

	recent int64 // the timestamp from which a record can be on its way
	// expired is the timestamp before which the other topic can have deleted a counterpart, and limit names it.
	expired  int64
	limit    string
	new, old examples
}

// onItsWay is the time that a record can take to reach the other topic. A note counts the newer records, because their
// counterparts can still arrive.
const onItsWay = time.Minute

// examples counts some records, and keeps the oldest and the newest.
type examples struct {
	count          int
	oldest, newest batch.Place
}

func (e *examples) add(p batch.Place) {
	if e.count == 0 || p.Timestamp < e.oldest.Timestamp {
		e.oldest = p
	}
	if e.count == 0 || p.Timestamp >= e.newest.Timestamp {
		e.newest = p
	}
	e.count++
}

func placeName(p batch.Place) string {
	return fmt.Sprintf("%s@%d", partitionName(p.Topic, p.Partition), p.Offset)
}

// newCounterparts checks --missing-in and --on. It returns nil without them.
func (f *recordsFlags) newCounterparts(cmd *cobra.Command) (c *counterparts, err error) {
	m := placeSyntax().FindStringSubmatch(f.missingIn)
	switch isGiven := cmd.Flags().Changed("missing-in"); {
	case !isGiven && cmd.Flags().Changed("on"):
		return nil, errors.New("--on needs --missing-in with the other topic")
	case !isGiven:
		return nil, nil
	case m == nil || m[1] != m[0]:
		return nil, fmt.Errorf("--missing-in: expected a topic, or several with commas, found %q", f.missingIn)
	case f.follow:
		return nil, errors.New("expected either --missing-in or --follow")
	case f.ui.Given():
		return nil, errors.New("--missing-in prints its records, and has no page")
	}
	c = &counterparts{topic: f.missingIn}
	c.own, c.other, err = sets.ParsePairs(f.on)
	if err != nil {
		return nil, fmt.Errorf("--on: %w", err)
	}
	return c, f.checkKeep()
}

// readCounterparts reads the other topic of --missing-in. It first fixes the ends of the query, because a record that arrives
// later would seem to be missing.
func (r *topicReading) readCounterparts(ctx context.Context, cluster *topic.Cluster, f *recordsFlags) error {
	c := r.counterparts
	c.recent = time.Now().Add(-onItsWay).UnixMilli()
	own, err := cluster.Read(ctx, topic.Query{Topic: r.Topic, Partition: r.Partition, Window: batch.Everything(), FromEnd: true, Count: topic.All}, r.scan)
	if err != nil {
		return err
	}
	r.Ends = own.LogEnds()

	c.index = sets.NewIndex(c.other, r.scan.decoder, f.keep<<20)
	oldest := map[places.Place]int64{}
	o := recordlist.ScanOptions{Format: recordlist.Format{Collector: c.index}}
	o.OnWrite = func(p batch.Place) {
		part := places.Of(p.Topic, p.Partition)
		if _, ok := oldest[part]; !ok {
			oldest[part] = p.Timestamp
		}
	}
	other := &topicReading{app: r.app, scan: r.scan.diverted(o)}
	other.Query = topic.Query{
		Topic: cluster.ExpandTopics(ctx, c.topic), Partition: topic.All, Window: batch.Everything(), Count: topic.All, Committed: true,
		Progress: func(done, total int64) { r.scan.bar.Show(done, total, "offsets of "+c.topic) },
	}
	other.Result, err = cluster.Read(ctx, other.Query, other.scan)
	r.scan.bar.Clear()
	if err != nil {
		return fmt.Errorf("--missing-in: %w", err)
	}
	if text, n := other.places(other.Unstable); n > 0 {
		r.Note("an open transaction hides %s, which can have counterparts: %s", prose.Count(n, "offset"), text)
	}
	other.Unstable = nil
	if cmp.Or(other.tellGaps(), other.scan.damage) != nil || other.Unread != nil {
		r.Tell("kscope: " + c.topic + " was not read completely, so the missing records are unknown")
		return env.ErrReported
	}
	c.findExpired(other.Logs, oldest, cluster.Retention(ctx, other.Topics))
	return r.checkCounterparts(other.scan)
}

// checkCounterparts reports the records of the other topic that lack the fields.
func (r *topicReading) checkCounterparts(scan *storedScan) error {
	c := r.counterparts
	if c.index.Lacking == 0 {
		return nil
	}
	r.NoteUndecoded(scan.Added.Undecoded)
	if c.index.Lacking == c.index.Records {
		return fmt.Errorf("none of the %s in %s has %s; --on names the fields to compare, as in --on key=value.id",
			prose.Count(c.index.Records, "record"), c.topic, c.other)
	}
	r.Note("%s of %s in %s %s no %s that can be read", prose.Number(c.index.Lacking), prose.Count(c.index.Records, "record"), c.topic,
		verbFor(c.index.Lacking, "has", "have"), c.other)
	return nil
}

func verbFor(count int, one, many string) string {
	if count == 1 {
		return one
	}
	return many
}

// findExpired sets the time before which counterparts can be deleted. It gets the logs of the other topic, the timestamps of their
// first records, and the retention, which is 0 if it is unlimited or unknown.
func (c *counterparts) findExpired(logs []topic.Gap, oldest map[places.Place]int64, retention time.Duration) {
	c.expired = math.MinInt64
	if retention > 0 {
		c.expired = time.Now().Add(-retention).UnixMilli()
		c.limit = fmt.Sprintf("the retention of %s (%s)", c.topic, prose.Duration(retention))
	}
	for _, log := range slices.DeleteFunc(slices.Clone(logs), func(g topic.Gap) bool { return g.Offsets.From == 0 }) {
		first, ok := oldest[places.Of(log.Topic, log.Partition)]
		if !ok { // all records are deleted, and the time of the last one is unknown
			first = c.recent
		}
		if first > c.expired {
			c.expired = first
			c.limit = "all that retention or a deletion has left in " + partitionName(log.Topic, log.Partition)
		}
	}
}

// lacks is a recordlist.Condition that selects the records without a counterpart.
func (c *counterparts) lacks(r *content.Record) recordlist.Verdict {
	switch c.index.Find(c.own, r) {
	case sets.NoFields:
		return recordlist.Undecided
	case sets.Missing:
		return recordlist.Selected
	case sets.Deleted:
		return recordlist.Doubted
	}
	return recordlist.Rejected
}

// add notes a record that was printed.
func (c *counterparts) add(p batch.Place) {
	switch {
	case p.Timestamp >= c.recent:
		c.new.add(p)
	case p.Timestamp >= 0 && p.Timestamp < c.expired:
		c.old.add(p)
	}
}

// noteCounterparts prints how many of the records that were seen have no counterpart, and which of these are doubtful.
func (r *topicReading) noteCounterparts(seen recordlist.Tally, scope string) {
	c, printed := r.counterparts, r.scan.Added.Selected
	switch {
	case printed == r.Count && r.HasMore:
		r.Note("%s without a counterpart in %s; without -n, all are shown", prose.Count(printed, "record"), c.topic)
	case printed == 0:
		r.Note("nothing is missing in %s among %s", c.topic, scope)
	default:
		r.Note("%s of %s %s missing in %s", prose.Number(printed), scope, verbFor(printed, "is", "are"), c.topic)
	}
	if n := c.new.count; n > 0 {
		r.Note("%s of them %s newer than %s, and can be on the way to %s; the oldest is %s", prose.Number(n), verbFor(n, "is", "are"),
			prose.Duration(onItsWay), c.topic, placeName(c.new.oldest))
	}
	if n := c.old.count; n > 0 {
		r.Note("%s of them %s older than %s, so a counterpart can be deleted; the newest is %s", prose.Number(n), verbFor(n, "is", "are"),
			c.limit, placeName(c.old.newest))
	}
	if n := seen.Doubted; n > 0 {
		r.Note("%s not counted as missing, although %s counterpart in %s ends with a tombstone or a delete",
			prose.CountOf(n, "record is", "records are"), verbFor(n, "its", "their"), c.topic)
	}
	if n := seen.Undecided; n > 0 {
		r.Note("%s no %s that can be read, and %s left out", prose.CountOf(n, "record has", "records have"), c.own, verbFor(n, "was", "were"))
	}
}
