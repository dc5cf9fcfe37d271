package report

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/incident"
	"github.com/kscope/kscope/internal/diagnosis/portrait"
)

// Logs are the logs of applications or brokers, as evidence besides the traffic.
type Logs struct {
	Files     []string
	Lines     int
	Last      []string // the last lines of the logs
	Incidents finding.Incidents
}

// SetLogs must be called before the first event.
func (r *Report) SetLogs(l *Logs) { r.logs = l }

// HasLogs reports whether the user has given some.
func (r *Report) HasLogs() bool { return r.logs != nil }

// withLogs links the findings of the logs with the others.
func (r *Report) withLogs(v *result) *result {
	if r.logs == nil {
		return v
	}
	logged := r.logs.Incidents.Clone()
	named := slices.Compact(r.namedGroups())
	services := portrait.Services(r.settings)
	for f := range logged.Findings() {
		if f.Subject.Group == "" && len(named) == 1 {
			f.Subject.Group = named[0] // most libraries do not log their group
		}
		f.Commands = f.Commands.Map(services.Fill)
		if r.Address != "" {
			f.Commands = ForCluster(f.Commands, r.Address)
		}
	}
	r.completeCommands(logged)
	q := r.inquire()
	q.Rules = r.rules // a log has the facts of the rules that need a capture
	v.incidents = incident.WithLogs(q, v.incidents, logged)
	return v
}

// loggedLibraries returns the library that the problems in the logs show for each group.
func (r *Report) loggedLibraries() map[string]cause.Library {
	if r.logs == nil {
		return nil
	}
	all := map[string]cause.Library{}
	named := slices.Compact(r.namedGroups())
	for f := range r.logs.Incidents.Findings() {
		group := f.Subject.Group
		if group == "" && len(named) == 1 {
			group = named[0]
		}
		if group != "" && all[group] == cause.Unknown {
			all[group] = cause.Library(f.Log.Values.Library)
		}
	}
	return all
}

// ForCluster returns the commands of a problem in a log with the address of its cluster. It leaves out the commands that would
// only check that cluster again.
func ForCluster(commands finding.Commands, addr string) finding.Commands {
	commands = lists.Where(commands, func(c finding.Command) bool { return !strings.HasPrefix(c.Text, "kscope doctor ") })
	return commands.Map(cause.Place{Addr: addr}.Fill)
}
