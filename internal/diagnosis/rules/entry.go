package rules

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/cause"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// entry is a finding that is being written.
type entry struct {
	finding.Finding
	rule      *rule
	client    *model.Client   // whose library the remedy is for; may be nil
	outage    *outage         // if the finding is about one
	node      *model.Node     // that has lost its partitions
	apart     bool            // it is no effect, whatever its rule can follow
	aside     bool            // it is no cause either
	certain   bool            // the evidence excludes other explanations, so the remedy has its risky steps
	move      string          // the command for such a step, or ""
	delays    bool            // it is damage that also explains a delay
	borrows   bool            // if it has a cause, only the remedy of that helps
	handover  bool            // a rebalance can explain it
	refines   bool            // it shows more than its cause, whose remedy needs its steps too
	ofPeer    bool            // see blamePeer
	expected  bool            // it happens by design, and so do the warnings that it causes
	tentative bool            // it is a notice that becomes a warning if it begins with a fault
	needsHarm bool            // it costs only time, so it is a notice if records flow as usual; see weighHarm
	excuse    func()          // changes the texts in that case; may be nil
	silence   time.Duration   // of the member that it is about, or the delay of its records
	queued    time.Duration   // the part of silence in a request, where short delays add up
	lifetime  time.Duration   // of the connections that it is about, if something limits it
	input     *model.Group    // whose records its client processes, if it is about the output
	relay     *audit.Relay    // whose input or output it is about, or nil
	others    []*model.Client // that it is about too
	places    []model.Place   // the same
	source    []string        // see Report.Source
	failure   *model.Failure  // that it is about, or nil
	parent    *entry          // its cause
	effects   []*entry
	// traits are what the traffic shows about its party, and select parts of the remedy.
	traits []cause.Platform
	// admits selects its causes among those that its rule can follow; nil for all.
	admits func(cause *entry) bool
}

// add adds a finding of the current rule. The client may be nil.
func (q *inquiry) add(v *model.Evidence, client *model.Client, format string, args ...any) *entry {
	f := &entry{rule: q.rule, client: client, source: q.report.Source, Finding: finding.Finding{
		Rule: q.rule.name, Severity: q.rule.severity, Kind: q.rule.kind, Cause: q.rule.cause, Text: capital(fmt.Sprintf(format, args...)),
		Count: max(v.Count, 1), Exchanges: slices.Sorted(slices.Values(v.Exchanges)), First: v.First, Last: v.Last,
	}}
	if client != nil {
		f.Subject = finding.Subject{Client: client.Name(), Host: client.Host, User: client.User}
	}
	q.found = append(q.found, f)
	return f
}

// say adds a sentence to the evidence.
func (f *entry) say(format string, args ...any) {
	f.Evidence = append(f.Evidence, fmt.Sprintf(format, args...)+".")
}

// in sets the group of the subject. It may be nil.
func (f *entry) in(g *model.Group) *entry {
	if g != nil {
		f.Subject.Group = g.Name
	}
	return f
}

// at sets the partition of the subject.
func (f *entry) at(p model.Place) *entry {
	f.places = []model.Place{p}
	f.Subject.Topic, f.Subject.Partition = p.Topic, json.Number(strconv.Itoa(int(p.Index)))
	return f
}

// on sets the node of the subject.
func (f *entry) on(node string) *entry {
	f.Subject.Node = node
	return f
}

// has adds a trait.
func (f *entry) has(trait cause.Platform) { f.traits = append(f.traits, trait) }

// see adds a command of kscope for the source of the traffic, if that can be read again.
func (f *entry) see(command string, args ...string) {
	if len(f.source) > 0 {
		f.run(slices.Concat([]string{"kscope", command}, f.source, args)...)
	}
}

// run adds a command, unless a name in it could not be shown as it is.
func (f *entry) run(words ...string) {
	command := prose.Command(words...)
	if utf8.ValidString(command) && !strings.ContainsFunc(command, func(r rune) bool { return !unicode.IsPrint(r) }) {
		f.Commands = append(f.Commands, command)
	}
}

// complete adds what all findings have, unless the rule has done so: the client, the remedy and a command.
func (q *inquiry) complete(f *entry) {
	if c, ok := q.report.causes.ByID(f.Cause); ok && f.Remedy == "" {
		f.Remedy, f.Risky = c.Steps(q.libraryOf(f.client), q.platformsOf(f)...)
	}
	if !f.certain {
		f.doubt()
	}
	isInferred := q.topicNamed(f.Subject.Topic).Inferred || q.report.inferred[f.Subject.Topic]
	if isInferred && f.Severity > notice {
		f.say("Some messages have only the id of the topic; its name follows from the commits or the records in others")
	}
	if c := f.client; c != nil && c.Software != "" {
		f.say("%s uses %s, at %s", capital(clientName(c)), c.Software, c.Host)
	} else if c != nil && c.ID != "" && c.Host != "" {
		f.say("%s is at %s", capital(clientName(c)), c.Host)
	}
	hasMessages := q.report.provided&traffic.Messages != 0
	if hasMessages && len(f.Commands) == 0 && len(f.Exchanges) > 0 {
		f.see("capture", "--exchange", strconv.Itoa(f.Exchanges[0]))
	}
}

// doubt removes the risky steps of a finding, and their command.
func (f *entry) doubt() {
	f.certain, f.Risky = false, nil
	f.Commands = slices.DeleteFunc(f.Commands, func(command string) bool { return command == f.move })
}

// libraryOf returns the library of a client, which may be nil.
func (q *inquiry) libraryOf(c *model.Client) cause.Library {
	if c == nil {
		return cause.Unknown
	}
	l := cmp.Or(q.report.causes.Detect(c.Software, c.ID), q.report.causes.DetectAssignor(c.Assignor))
	if l == cause.Java && roles.of(q).Client(c).Is(string(cause.Spring)) {
		return cause.Spring
	}
	return l
}

// hasDefaultID reports whether a client has the id that its library or tool has chosen.
func (q *inquiry) hasDefaultID(c *model.Client) bool {
	return c.ID == "" || c.ID == consoleConsumer || q.report.causes.Detect("", c.ID) != cause.Unknown
}

// platformsOf returns the platforms that the names and addresses around a finding suggest.
func (q *inquiry) platformsOf(f *entry) []cause.Platform {
	names := []string{f.Subject.Client, f.Subject.Host, f.Subject.Node}
	if c := f.client; c != nil {
		names = append(names, c.Learned[:min(len(c.Learned), 1)]...) // all brokers have the same platform
	}
	all := q.report.causes.Platforms(names...)
	role := q.roleOf(f)
	if role.Known() {
		all = append(all, cause.Platform(role.ID()))
	}
	if role.Name == "worker" {
		all = append(all, "connect-worker") // MirrorMaker has such workers too
	}
	if g := q.Group(f.Subject.Group); g != nil {
		all = append(all, cause.Platform(g.Protocol+"-protocol"))
	}
	return append(all, f.traits...)
}

// seenAt returns the evidence of some places.
func seenAt(places ...model.Seen) *model.Evidence {
	v := &model.Evidence{}
	for _, s := range places {
		if s.Known() {
			v.Add(s, 1)
		}
	}
	return v
}

// merged returns the evidence of some items together.
func merged[T any](items []T, of func(T) *model.Evidence) *model.Evidence {
	v := &model.Evidence{}
	for _, item := range items {
		v.Merge(of(item))
	}
	return v
}
