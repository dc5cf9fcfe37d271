package shop_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kscope/kscope/interop/shop"
)

// finding has the members of a line of doctor -o json that the law is about.
type finding struct {
	Rule, Severity, State, EffectOf string
	Text, Evidence, Remedy          string
	Risky                           []struct{ Step string }
	Offset                          json.Number
	Subject                         struct {
		Group, Topic string
		Partition    json.Number
	}
	Event, Time  string // only in a watch, like the ids
	ID, Incident int
}

func (f finding) isSerious() bool { return f.Severity == "warning" || f.Severity == "error" }

// record returns the record that a finding names, or "".
func (f finding) record() string {
	if f.Offset == "" {
		return ""
	}
	return fmt.Sprintf("%s/%s@%s", f.Subject.Topic, f.Subject.Partition, f.Offset)
}

func parse(output string) (all []finding, err error) {
	for line := range strings.Lines(output) {
		var f finding
		if err := json.Unmarshal([]byte(line), &f); err != nil {
			return nil, fmt.Errorf("parse %q: %w", line, err)
		}
		if f.Rule != "" { // the other lines have groups, facts and curves
			all = append(all, f)
		}
	}
	return all, nil
}

// outline returns a short line for each finding. It returns other output than JSON unchanged.
func outline(output string) string {
	all, err := parse(output)
	if err != nil {
		return output
	}
	var b strings.Builder
	for _, f := range all {
		if f.Event != "" {
			fmt.Fprintf(&b, "%s %s id=%d incident=%d ", f.Time, f.Event, f.ID, f.Incident)
		}
		fmt.Fprintf(&b, "%s [%s] state=%s effectOf=%s record=%s: %s\n", f.Severity, f.Rule, f.State, f.EffectOf, f.record(), f.Text)
	}
	return b.String()
}

// incident has a cause and its effects, or all their events in a watch.
type incident []finding

// incidents groups findings by their member incident. Outside a watch, effects follow their cause.
func incidents(findings []finding) (all []incident) {
	for _, f := range findings {
		i := -1
		if f.Event != "" {
			i = slices.IndexFunc(all, func(in incident) bool { return in[0].Incident == f.Incident })
		} else if f.EffectOf != "" {
			i = len(all) - 1
		}
		if i < 0 {
			i, all = len(all), append(all, nil)
		}
		all[i] = append(all[i], f)
	}
	return all
}

func (in incident) goesOn() bool {
	return slices.ContainsFunc(in, func(f finding) bool { return f.isSerious() && f.State != "over" })
}

// ends returns the number of polls after which an incident had lost its last warning or error, and whether it has one now.
func (in incident) ends() (n int, isOpen bool) {
	open := map[int]bool{}
	for i, f := range in {
		delete(open, f.ID)
		if f.Event != "end" && f.isSerious() {
			open[f.ID] = true
		}
		if i+1 < len(in) && in[i+1].Time == f.Time {
			continue // one finding can replace another within a poll
		}
		if isOpen && len(open) == 0 {
			n++
		}
		isOpen = len(open) > 0
	}
	return n, isOpen
}

// law judges the outputs for a shop and its poison pill.
type law struct {
	shop.Variant
	partition int32
	offset    int64
}

func (l law) record() string { return fmt.Sprintf("%s/%d@%d", l.Topic(), l.partition, l.offset) }

// isNamedIn reports whether a text names the poison pill. Without one, there is nothing to name.
func (l law) isNamedIn(text string) bool {
	if !l.HasPill() {
		return true
	}
	return regexp.MustCompile(regexp.QuoteMeta(l.record()) + `\b`).MatchString(text)
}

func (l law) concerns(f finding) bool {
	return f.Subject.Group == l.Group() || f.Subject.Topic == l.Topic()
}

// serious returns the incidents of the shop that have a warning or an error.
func (l law) serious(output string) ([]incident, error) {
	all, err := parse(output)
	return slices.DeleteFunc(incidents(all), func(in incident) bool {
		return !slices.ContainsFunc(in, l.concerns) || !slices.ContainsFunc(in, finding.isSerious)
	}), err
}

// only returns the one serious incident.
func (l law) only(output string) (incident, error) {
	all, err := l.serious(output)
	if err != nil {
		return nil, err
	}
	if len(all) != 1 {
		return nil, fmt.Errorf("%d incidents have a warning or an error, want 1", len(all))
	}
	return all[0], nil
}

// checkRecord returns an error unless an incident names the poison pill, and has no other record as its cause.
func (l law) checkRecord(in incident) error {
	if !l.HasPill() {
		return l.checkNoPill(in)
	}
	for _, f := range in {
		if f.EffectOf == "" && f.record() != "" && f.record() != l.record() {
			return fmt.Errorf("the incident names %s, want %s", f.record(), l.record())
		}
	}
	switch {
	case slices.ContainsFunc(in, func(f finding) bool { return f.record() == l.record() }):
		return nil
	case slices.ContainsFunc(in, func(f finding) bool { return l.isNamedIn(f.Evidence) }):
		return fmt.Errorf("the incident has %s in its evidence, but not in subject and offset", l.record())
	}
	return fmt.Errorf("the incident does not name %s", l.record())
}

// checkNoPill returns an error if an incident blames a record, although all are valid.
func (l law) checkNoPill(in incident) error {
	for _, f := range in {
		if strings.Contains(f.Text, "poison pill") {
			return fmt.Errorf("all records are valid, but a finding says %q", f.Text)
		}
	}
	return nil
}

// hasRecord returns an error unless there is one incident, which names the poison pill.
func (l law) hasRecord(output string) error {
	in, err := l.only(output)
	if err != nil {
		return err
	}
	// A loss can have many records, so that its finding has no offset.
	if !slices.ContainsFunc(in, func(f finding) bool { return l.isNamedIn(f.Evidence) }) {
		return fmt.Errorf("the incident does not name %s", l.record())
	}
	return nil
}

// atRest returns an error if a group without waiting records has stopped.
func (l law) atRest(output string) error {
	for line := range strings.Lines(output) {
		var row struct {
			Group string
			Flows []struct{ State string }
		}
		if err := json.Unmarshal([]byte(line), &row); err != nil {
			return fmt.Errorf("parse %q: %w", line, err)
		}
		if row.Group == l.Group() && slices.ContainsFunc(row.Flows, func(f struct{ State string }) bool { return f.State == "stopped" }) {
			return fmt.Errorf("no records wait, but the group has stopped: %s", line)
		}
	}
	if l.Reaction == shop.Releases {
		return nil // the dropped record is still reported
	}
	return l.afterRepair(output)
}

func (l law) duringFault(output string) error {
	in, err := l.only(output)
	if err != nil {
		return errors.Join(err, l.checkFixes(output))
	}
	if !in.goesOn() {
		err = errors.New("the incident is over before the repair")
	}
	return errors.Join(err, l.checkRecord(in), l.checkFixes(output))
}

// checkFixes returns an error if a fix says to start consumers that run or keep starting. It may say to stop them first.
func (l law) checkFixes(output string) error {
	if l.Reaction == shop.Exits || l.Reaction == shop.Leaves {
		return nil
	}
	verb := regexp.MustCompile(`(?i)\b(stop|start) (the|its|a|one of its) (consumer|member)`)
	all, err := parse(output)
	for _, f := range all {
		fixes := []string{f.Remedy}
		for _, risky := range f.Risky {
			fixes = append(fixes, risky.Step)
		}
		for _, fix := range fixes {
			if m := verb.FindStringSubmatch(fix); m != nil && l.concerns(f) && strings.EqualFold(m[1], "start") {
				return fmt.Errorf("the consumer %s, but a fix is %q", l.Reaction, fix)
			}
		}
	}
	return err
}

func (l law) afterRepair(output string) error {
	all, err := l.serious(output)
	// Shops that have stopped at the same time share an incident, and are repaired one by one.
	goesOn := func(in incident) bool {
		return slices.DeleteFunc(slices.Clone(in), func(f finding) bool { return !l.concerns(f) }).goesOn()
	}
	if slices.ContainsFunc(all, goesOn) {
		return errors.New("an incident needs attention after the repair")
	}
	return err
}

func (l law) inPostMortem(output string) error {
	in, err := l.only(output)
	if err == nil {
		err = l.checkRecord(in)
	}
	return errors.Join(err, l.afterRepair(output))
}

// isOpen reports whether a watch has one incident, which has not ended yet.
func (l law) isOpen(events string) bool {
	in, _ := l.only(events) // inEvents reports the error
	_, isOpen := in.ends()
	return isOpen
}

// inEvents judges the JSON of a watch, up to the repair and in all.
func (l law) inEvents(before, all string) error {
	early, err := l.only(before)
	if err != nil {
		return fmt.Errorf("before the repair: %w", err)
	}
	if n, _ := early.ends(); n > 0 {
		return errors.New("the incident ends before the repair")
	}
	in, err := l.only(all)
	if err != nil {
		return fmt.Errorf("after the repair: %w", err)
	}
	if n, isOpen := in.ends(); n != 1 || isOpen {
		return fmt.Errorf("the incident ends %d times, want once; it is still open: %t", n, isOpen)
	}
	return cmp.Or(l.checkRecord(early), l.checkRecord(in))
}

// news returns the lines of a watch that concern the shop, without their times.
func (l law) news(output string) (all []string) {
	for _, m := range regexp.MustCompile(`(?m)^\S+ \S+ +((warning|error|over) .*)`).FindAllStringSubmatch(output, -1) {
		if strings.Contains(m[1], l.Group()) || strings.Contains(m[1], l.Topic()) {
			all = append(all, m[1])
		}
	}
	return all
}

// inLines judges the text of a watch, up to the repair and in all.
func (l law) inLines(before, all string) error {
	isOver := func(line string) bool { return strings.HasPrefix(line, "over ") }
	if early := l.news(before); slices.ContainsFunc(early, isOver) {
		return errors.New("a line says over before the repair")
	} else if !slices.ContainsFunc(early, l.isNamedIn) {
		return fmt.Errorf("no line names %s before the repair", l.record())
	}
	lines := l.news(all)
	if slices.IndexFunc(lines, isOver) != len(lines)-1 {
		return errors.New("want one line that says over, as the last")
	}
	// The cause never changes in a shop, so a further line can only add the record, or explain it in a new way.
	// Other figures or another name of a rule are no new explanation.
	incidental, seen := regexp.MustCompile(`\d[\d,.:]*( (s|min)\b)?|\[[a-z-]+\]$`), map[string]bool{}
	for i, line := range lines[:len(lines)-1] {
		// A poll between the move of the offset and the start of the consumer finds a group that only lacks members.
		if i >= len(l.news(before)) && l.Reaction == shop.Exits && strings.Contains(line, " has no consumers") {
			continue
		}
		explanation := incidental.ReplaceAllString(line, "")
		if seen[explanation] || i > 0 && !l.isNamedIn(line) || i > 0 && !l.HasPill() {
			return fmt.Errorf("this line is no new explanation of the record: %s", line)
		}
		seen[explanation] = true
	}
	return nil
}
