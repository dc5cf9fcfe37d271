package town

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// The goals.
const (
	mostLines = 40
	worstRank = 4 // or one more than the number of faults
)

// Row is the grade of one output.
type Row struct {
	Name    string
	Passed  bool
	Extra   bool // it has no goal
	Result  string
	Details []string // a line for each fault and incident
}

// String returns the row without its details.
func (r Row) String() string {
	mark := "FAIL"
	if r.Extra {
		mark = "-"
	} else if r.Passed {
		mark = "ok"
	}
	return fmt.Sprintf("%-4s  %-28s  %s", mark, r.Name, r.Result)
}

// Grade judges the outputs in a folder. The row of an output that is missing or invalid has failed.
func Grade(dir string) ([]Row, error) {
	t, err := readTruth(dir)
	if err != nil {
		return nil, err
	}
	var rows []Row
	ofJSON := t.ofJSON
	add := func(name, output string, grade func([]byte) Row) {
		var row Row
		if data, err := readOutput(dir, output); err != nil {
			row.Result = err.Error()
		} else {
			row = grade(data)
		}
		row.Name = name
		rows = append(rows, row)
	}
	quiet := func(allowed int) func([]byte) Row {
		return ofJSON(func(all []finding) Row { return t.gradeHealthy(all, allowed) })
	}
	faults := func(hasTraffic bool) func([]byte) Row {
		return ofJSON(func(all []finding) Row { return t.gradeFaults(all, hasTraffic) })
	}
	for _, command := range []string{"report", "doctor"} {
		add(command+", healthy", command+"-healthy.json", quiet(1))
		add(command+", healthy, text", command+"-healthy.txt", gradeLines)
		add(command+", healthy, baseline", command+"-healthy-baseline.json", quiet(0))
		add(command+", faults", command+"-faults.json", faults(command == "report"))
		add(command+", faults, baseline", command+"-faults-baseline.json", faults(command == "report"))
	}
	add("--since, healthy", "doctor-healthy-since.json", quiet(1))
	add("--since, faults", "doctor-faults-since.json", faults(false))
	add("--watch, healthy", "watch.json", ofJSON(func(events []finding) Row {
		return t.gradeHealthy(watched(events, Span{t.Learned, t.Healthy.To}), 0)
	}))
	add("--watch, faults", "watch.json", ofJSON(t.gradeWatch))
	add("--watch, alerts", "watch.json", ofJSON(t.gradeAlerts))
	for _, check := range []struct{ name, suffix string }{{"saved check", ""}, {"saved --since", "-since"}} {
		add(check.name+", healthy", "saved-healthy"+check.suffix+".json", quiet(1))
		add(check.name+", faults", "saved-faults"+check.suffix+".json", faults(false))
	}
	for _, r := range t.readings() {
		add("error, "+r.name, r.output(), func(output []byte) Row { return t.gradeLogs(r, output) })
	}
	add("report, healthy, with doctor", "report-with-doctor.json", quiet(1))
	add("report, faults, late start", "report-late.json", faults(true))
	rows[len(rows)-1].Extra = true // such a capture cannot show each fault
	return append(rows, gradeStatements(dir)), nil
}

// ofJSON leaves out the interrupted groups after the healthy time, because their outages are none of the faults.
func (t *Truth) ofJSON(grade func([]finding) Row) func([]byte) Row {
	return func(output []byte) Row {
		all, err := parseFindings(output)
		if err != nil {
			return Row{Result: "invalid JSON: " + err.Error()}
		}
		return grade(slices.DeleteFunc(all, t.isAboutInterruption))
	}
}

func gradeLines(text []byte) Row {
	n := linesBeforeGroups(string(text))
	return Row{Passed: n <= mostLines, Result: fmt.Sprintf("%d lines before the groups (at most %d)", n, mostLines)}
}

func (t *Truth) gradeHealthy(findings []finding, allowed int) (row Row) {
	count := map[verdict]int{}
	for _, in := range incidents(findings) {
		v := t.judge(in, Span{t.Healthy.middle(), t.Healthy.To})
		count[v]++
		row.Details = append(row.Details, fmt.Sprintf("%s: %s", v, t.describe(in)))
	}
	slices.Sort(row.Details)
	row.Passed = count[needless] <= allowed && count[untrue] == 0
	row.Result = fmt.Sprintf("%d needless (at most %d), %d untrue; %d true about slow brokers",
		count[needless], allowed, count[untrue], count[reallySlow])
	return row
}

func (t *Truth) gradeFaults(findings []finding, hasTraffic bool) Row {
	row := Row{Passed: true}
	ranks, rank := map[string][]int{}, 0
	var slow, results []string
	for _, in := range incidents(findings) {
		if t.judge(in, Span{t.Healthy.To, t.End}) == reallySlow {
			slow = append(slow, fmt.Sprintf("%s: %s", reallySlow, t.describe(in)))
			continue
		}
		rank++
		owner := t.owner(in)
		ranks[owner] = append(ranks[owner], rank)
		row.Details = append(row.Details, fmt.Sprintf("%d. %s: %s", rank, t.label(owner, in[0]), t.describe(in)))
	}
	named, expected := 0, 0
	for _, fault := range t.Faults {
		result, isNamed, passed := t.placeOf(fault, ranks[fault.Name], findings)
		switch {
		case fault.needsTraffic() && !hasTraffic:
			result = "not visible"
		case !t.isDue(fault):
			result += " (not due)"
		default:
			expected++
			if isNamed {
				named++
			}
			row.Passed = row.Passed && passed
		}
		results = append(results, fault.Name+": "+result)
	}
	row.Details = append(row.Details, slow...)
	row.Result = fmt.Sprintf("%d of %d named, %d other; %s", named, expected, len(ranks[""]), strings.Join(results, "; "))
	return row
}

// placeOf describes where an output has a fault, which heads the incidents with some ranks.
func (t *Truth) placeOf(fault Fault, ranks []int, findings []finding) (result string, isNamed, passed bool) {
	about := slices.DeleteFunc(slices.Clone(findings), func(f finding) bool { return !f.names(fault) })
	switch {
	case len(ranks) > 0:
		result, passed = t.rankOf(fault, ranks, about)
		return result, true, passed
	case len(about) == 0:
		return "no warning", false, false
	case about[0].EffectOf != "":
		return "effect of " + about[0].EffectOf, false, false
	case !about[0].warns():
		return "notice", true, true
	}
	return "shares an incident", false, false
}

// rankOf describes a fault that heads incidents. A fault of several groups must be one incident that has them all.
func (t *Truth) rankOf(fault Fault, ranks []int, about []finding) (result string, passed bool) {
	result, passed = fmt.Sprint("rank ", ranks[0]), ranks[0] <= max(worstRank, len(t.Faults)+1)
	if len(ranks) > 1 {
		result += fmt.Sprintf(", split in %d", len(ranks))
	}
	if len(fault.Groups) < 2 {
		return result, passed
	}
	missing := slices.DeleteFunc(slices.Clone(fault.Groups), func(group string) bool {
		return slices.ContainsFunc(about, func(f finding) bool { return f.isAbout(Fault{Parties: []string{group}}) })
	})
	if len(missing) > 0 {
		result += ", without " + strings.Join(missing, " and ")
	}
	return result, passed && len(ranks) == 1 && len(missing) == 0
}

// label returns the name of a fault, with the time that --watch has needed for a finding.
func (t *Truth) label(owner string, f finding) string {
	i := slices.IndexFunc(t.Faults, func(fault Fault) bool { return fault.Name == owner })
	switch {
	case i < 0:
		return "other"
	case f.Time.IsZero():
		return owner
	}
	return fmt.Sprint(owner, " after ", f.Time.Sub(t.Faults[i].Began).Round(time.Second))
}

// describe returns the headline of an incident, with the role of its subject.
func (t *Truth) describe(in incident) string {
	text := in[0].String()
	if s := t.service(in[0]); s != nil {
		text = fmt.Sprintf("(%s, %s) %s", s.Role, s.Library, text)
	}
	if len(in) > 1 {
		text += fmt.Sprintf(" and %d more", len(in)-1)
	}
	return text
}
