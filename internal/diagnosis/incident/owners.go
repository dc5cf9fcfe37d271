package incident

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
)

// This file decides to which group, and to which of its stops, an error in a log belongs.

// assignGroups gives the problems of a log their group if several groups are in trouble. Most libraries do not name the
// group in an error, but in other lines, and a log is often named after its service.
func assignGroups(all, logged finding.Incidents) {
	groups := troubledGroups(all)
	if len(groups) < 2 {
		return
	}
	for f := range logged.Findings() {
		if f.Subject.Group != "" {
			continue
		}
		own := lists.Where(groups, func(group string) bool { return slices.Contains(f.Log.Groups, group) })
		if len(own) != 1 {
			own = lists.Where(groups, func(group string) bool { return isNamedAfter(f.Log.File, group) })
		}
		if len(own) == 1 {
			f.Subject.Group = own[0]
		}
	}
}

// troubledGroups returns the groups that some warnings or errors are about.
func troubledGroups(all finding.Incidents) (groups []string) {
	for _, in := range all {
		if group := in.Lead().Subject.Group; group != "" && in.Severity() > finding.Notice {
			groups = lists.AppendNew(groups, group)
		}
	}
	return groups
}

// isNamedAfter reports whether the name of a file, without its folder, has the words of a group in a row.
func isNamedAfter(file, group string) bool {
	spaced := func(name string) string {
		isSeparator := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
		return " " + strings.Join(strings.FieldsFunc(name, isSeparator), " ") + " "
	}
	return strings.Contains(spaced(filepath.Base(file)), spaced(group))
}

// isSuperseded reports whether an incident is over, and its group has had another one since. The log is about the newest.
func isSuperseded(past *finding.Incident, all finding.Incidents) bool {
	group := past.Lead().Subject.Group
	return past.IsOver() && group != "" && slices.ContainsFunc(all, func(in *finding.Incident) bool {
		isOfGroup := in.Lead().Subject.Group == group && in.Severity() > finding.Notice && !in.Root().IsLogged()
		return isOfGroup && (!in.IsOver() || in.Lead().First.After(past.Lead().Last))
	})
}

// quoteInStop gives an error of the application to the only stop of its group with which it can have begun, and reports
// whether there is one. The log ends before now, so its age needs no common clock. A known cause that other software has
// too, such as a refused connection, is one of the application if the consumers get as far as their records.
//
// A stop that is over only gets an error that has ended the process, or that has recurred for as long as it lasted.
func quoteInStop(q *check.Pass, all finding.Incidents, own *finding.Incident) bool {
	logged := own.Root()
	v := &logged.Log.Values
	named := lists.Where(logged.Log.Groups, func(name string) bool { return q.Group(name) != nil })
	stops := lists.Where(all, func(in *finding.Incident) bool {
		f := in.Lead()
		if named != nil && !slices.Contains(named, f.Subject.Group) {
			return false // the log belongs to another group, which may work well
		}
		isOfGroup := slices.Contains(bareStops, f.Rule) && agree(f.Subject.Group, logged.Subject.Group) && isLogOf(q, logged, f)

		isUnexplained := in.Severity() > finding.Notice && (lacksCause(in) || f.Offset != nil)
		hasBegunWithIt := v.IsFatal || v.Age <= q.Now.Sub(cmp.Or(in.Course.History.Start, f.Onset.Time))+recoveryTime
		hasEndedWithIt := !in.IsOver() || (v.IsFatal || hasLasted(f, v.Span)) && !isSuperseded(in, all)
		isOwnError := logged.Cause == "" || !isDeserted(f) || f.Offset != nil
		// A logged error only explains a stop of the same group that lacks a cause and matches the error in time.
		return isOfGroup && isUnexplained && hasBegunWithIt && hasEndedWithIt && isOwnError
	})
	if present := lists.Where(stops, func(in *finding.Incident) bool { return !in.IsOver() }); present != nil {
		stops = present
	}
	if v.Error == "" || own.Triage.Folded || len(stops) != 1 { // with several stops, the error could belong to any stop
		return false
	}
	hasLogAlready := stops[0].Has((*finding.Finding).IsLogged)
	if hasLogAlready || !canPrecede(logged, stops[0].Lead()) {
		return false
	}
	f := stops[0].Lead()
	f.Excerpt = finding.Excerpt{Text: "> " + v.Error}
	f.Evidence = f.Evidence.WithFirst(v.Seen)
	if f.NamesCause { // the record matters more than the count
		f.Evidence[0], f.Evidence[1] = f.Evidence[1], f.Evidence[0]
	} else {
		f.NamesCause = true
		f.Steps = finding.Steps{Remedy: "Correct the cause of that error. The group then reads the records that wait."}
	}
	join(stops[0], f, own)
	return true
}

// isLogOf reports whether a log belongs to the group of a stop: the user has named that group, or the log names the group, one of
// its clients or its topic.
func isLogOf(q *check.Pass, logged, stop *finding.Finding) bool {
	group := stop.Subject.Group
	isNamed := slices.ContainsFunc(q.Named, func(pattern string) bool { return signs.Matches(pattern, []string{group}) })
	if isNamed || logged.Subject.Group == group || isNamedAfter(logged.Log.File, group) {
		return true
	}
	names := append(stop.Topics(), group)
	if g := q.Group(group); g != nil {
		names = append(names, lists.Map(signs.Members(g), (*model.Member).Name)...)
	}
	return slices.ContainsFunc(names, logged.Log.Words.Has)
}

// hasLasted reports whether a stop was about as long as the span of an error. That can be shorter by the pauses between restarts.
func hasLasted(stop *finding.Finding, span time.Duration) bool {
	length := stop.Last.Sub(stop.Onset.Time)
	return span > length/2 && span <= length+recoveryTime
}
