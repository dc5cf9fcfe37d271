package truth

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"time"
)

// line is one of the output: a finding, an event of a watch, a group, or a record.
type line struct {
	Rule, Cause, EffectOf, State string
	Subject                      struct {
		Group, Topic, Node string
		Partition          *int32
	}
	First, Last         time.Time
	Offset              *int64
	Records             int64
	RecordsIsUpperBound bool
	Offsets             []struct {
		Partition   int32
		First, Last int64
	}
	Extent  struct{ Topics []string }
	Course  course
	History json.RawMessage // a list of events in a finding; the last line of --since has an object

	Event string
	Time  time.Time

	groupLine
	recordLine
	events []event
}

func parseLine(text []byte) (*line, error) {
	l := &line{}
	err := json.Unmarshal(text, l)
	if err == nil && l.Rule != "" && l.History != nil {
		err = json.Unmarshal(l.History, &l.events)
	}
	return l, err
}

// Look is how an output has come about.
type Look struct {
	// Seen contains the last poll of a check. The events of a watch have their own times.
	Seen Span
	// Poll is the longest time between two polls.
	Poll time.Duration
}

// Grade returns the statements in the output of doctor or records --trail, with -o json.
func (g *Grader) Grade(output []byte, look Look) (all Statements, err error) {
	var incidents [][]*line
	number := 0
	for text := range bytes.Lines(output) {
		number++
		l, err := parseLine(text)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		last := len(incidents) - 1
		switch {
		case l.Trail != nil && l.Offset != nil:
			all = append(all, g.gradeTrail(&l.recordLine, *l.Offset, look.Seen)...)
		case l.Rule == "":
			all = append(all, g.gradeGroup(&l.groupLine, look.Seen)...)
		case l.EffectOf != "" && last >= 0 && incidents[last][0].Course == l.Course:
			incidents[last] = append(incidents[last], l)
		default: // the event of an effect can come alone
			incidents = append(incidents, []*line{l})
		}
	}
	for _, findings := range incidents {
		all = append(all, g.newIncident(findings, look).grade()...)
	}
	return all, nil
}

// groupLine has the present state of a group.
type groupLine struct {
	Group string
	Flows []struct {
		Topic            string
		WaitSeconds      *float64
		WaitIsLowerBound bool
	}
	Partitions []struct {
		Place
		Committed, End *int64
	}
}

// gradeGroup returns the statements about the offsets and the waits of a group.
func (g *Grader) gradeGroup(l *groupLine, seen Span) (all Statements) {
	r := g.readers[l.Group]
	late := r.asReturned()
	seen = seen.widened(g.resolution)
	for _, p := range l.Partitions {
		k := r.track(p.Place)
		if k == nil || p.Committed == nil || p.End == nil {
			continue
		}
		first, last := late.track(p.Place).offsetAt(seen.From), k.offsetAt(seen.To)
		least, _ := k.log.endAt(seen.From)
		_, most := k.log.endAt(seen.To)
		all = append(all,
			figure(Record, "committed", *p.Committed, Exact, [2]int64{min(first, last), max(first, last)}),
			figure(Count, "end", *p.End, Exact, [2]int64{least, most}))
	}
	for _, f := range l.Flows {
		flow := r.on(f.Topic)
		if f.WaitSeconds == nil || len(flow.tracks) == 0 {
			continue
		}
		waits := [2]time.Duration{flow.shortestWait(seen) - r.interval - g.resolution, late.on(f.Topic).longestWait(seen) + g.resolution}
		all = append(all, figure(Duration, "waitSeconds", inSeconds(*f.WaitSeconds), AtLeast.when(f.WaitIsLowerBound), waits))
	}
	return all.about(l.Group, "")
}

// about sets the subject and the rule of the statements that have none.
func (all Statements) about(subject, rule string) Statements {
	for i := range all {
		all[i].Subject = cmp.Or(all[i].Subject, subject)
		all[i].Rule = cmp.Or(all[i].Rule, rule)
	}
	return all
}
