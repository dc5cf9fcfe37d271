package incident

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// Baseline has the findings of an earlier report.
type Baseline struct {
	all     finding.Incidents
	byOwner map[identity]finding.Incidents
	groups  map[string]bool // all groups that the baseline names, including healthy groups
	isGone  func(group string) bool
}

// NewBaseline returns a Baseline with the results of finding.ReadJSON.
func NewBaseline(all finding.Incidents, groups ...string) *Baseline {
	b := &Baseline{all: all, byOwner: map[identity]finding.Incidents{}, groups: lists.Set(groups)}
	for _, in := range all {
		b.groups[in.Root().Subject.Group] = true
		id := identityOf(in.Root())
		b.byOwner[id] = append(b.byOwner[id], in)
	}
	return b
}

// Given returns the Baseline for a time at which some of its groups are known to be no longer in use. It is nil if b is.
func (b *Baseline) Given(isGone func(group string) bool) *Baseline {
	if b == nil {
		return nil
	}
	now := *b
	now.isGone = isGone
	return &now
}

// continues reports whether a group is the baseline's group old, or has replaced old under another generated name. The old
// group must be gone, because similar names can also belong to two tenants.
func (b *Baseline) continues(old, group string) bool {
	if old == "" || old == group {
		return true
	}
	return !b.groups[group] && b.isGone != nil && b.isGone(old)
}

// identity is the party of a finding, without the parts of its name that change when a program starts again.
type identity struct{ kind, name string }

var (
	// generatedPart matches a UUID, the suffix of a pod, and a random number.
	generatedPart = lazy.Compile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|` +
		`\b[b-df-hj-np-tv-z2-9]{8,10}-[b-df-hj-np-tv-z2-9]{5}\b|\b[0-9a-f]{5,}\b`)
	// countedPart matches the number of an instance or a thread in a name, and an amount in a text.
	countedPart = lazy.Compile(`\d+([.,]\d+)*`)
)

func withoutGenerated(name string) string { return generatedPart().ReplaceAllString(name, "*") }

func withoutNumbers(name string) string {
	return countedPart().ReplaceAllString(withoutGenerated(name), "*")
}

func identityOf(f *finding.Finding) identity {
	switch s := &f.Subject; {
	case s.Connector != "":
		return identity{"connector", s.Connector}
	case s.Group != "":
		return identity{"group", withoutGenerated(s.Group)}
	case s.Transaction != "":
		return identity{"transaction", withoutNumbers(s.Transaction)}
	case s.Client != s.Host && s.Client != "":
		return identity{"client of " + s.User, withoutNumbers(s.Client)}
	case s.Node != "":
		return identity{"node", s.Node}
	case s.Host != "":
		return identity{kind: "client of " + s.User}
	case len(f.Topics()) > 0:
		return identity{kind: "topic"}
	}
	return identity{}
}

// describes reports whether the text of a finding without a subject, as all of the first releases are, fits another finding.
func describes(old, f *finding.Finding) bool {
	s := &f.Subject
	party := cmp.Or(s.Group, s.Client, s.Topic, s.Node)
	all := strings.FieldsFunc(old.Text, func(r rune) bool { return strings.ContainsRune(` ",()`, r) })
	return slices.Contains(all, party) || strings.EqualFold(withoutNumbers(old.Text), withoutNumbers(f.Text))
}

// Earlier returns the findings of the baseline that describe the same problem of the same flow as a current finding.
func (b *Baseline) Earlier(f *finding.Finding) finding.Incidents {
	if b == nil {
		return nil
	}
	candidates := lists.Where(b.byOwner[identity{}], func(old *finding.Incident) bool {
		return old.Root().Rule == f.Rule && describes(old.Root(), f)
	})
	if id := identityOf(f); id != (identity{}) {
		candidates = append(candidates, b.byOwner[id]...)
	}
	return lists.Where(candidates, func(in *finding.Incident) bool {
		old := in.Root()
		sharesTopic := len(f.Topics()) == 0 || slices.ContainsFunc(f.Topics(), lists.With(old, extendsTo))
		isSameParty := agree(old.Subject.Cluster, f.Subject.Cluster) && b.continues(old.Subject.Group, f.Subject.Group)
		return sharesTopic && isSameParty && isSameProblem(old, f)
	})
}

// extendsTo reports whether a finding includes a topic. The trouble of a node hits whichever topics it has.
func extendsTo(f *finding.Finding, topic string) bool {
	isOfNode := f.Subject.Node != "" && f.Subject.Topic == ""
	return isOfNode || len(f.Topics()) == 0 || slices.Contains(f.Topics(), topic)
}

// agree reports whether two values are equal, as far as they are known.
func agree(a, b string) bool { return cmp.Or(a, b) == cmp.Or(b, a) }

func isSameProblem(old, f *finding.Finding) bool {
	if old.Rule != f.Rule {
		return slices.Contains(showsAs[old.Rule], f.Rule)
	}
	// The cause of harm is an inference that depends on how much was seen.
	hasSameCause := f.Kind == finding.Harm || agree(old.Cause, f.Cause)
	return hasSameCause && agree(old.Extent.Error, f.Extent.Error)
}

// covers reports whether a finding is known. If it has become worse, the change describes the earlier finding.
func (b *Baseline) covers(f *finding.Finding) (isKnown bool, change string) {
	var bounds []*finding.Finding
	for _, old := range b.Earlier(f) {
		isAbandoned := hasNotMoved(old.Root(), f) && f.Extent.Backlog.Members == 0
		if isLossOfRecords(f) && !isAbandoned {
			continue
		}
		if worse := worsening(old, f); worse != "" {
			change = worse
		} else {
			bounds = append(bounds, old.Root())
		}
	}
	if bounds == nil {
		return false, change
	}
	for _, topic := range f.Topics() {
		if !slices.ContainsFunc(bounds, func(old *finding.Finding) bool { return extendsTo(old, topic) }) {
			return false, cmp.Or(change, "it did not include "+topic)
		}
	}
	return true, ""
}

func isLossOfRecords(f *finding.Finding) bool {
	return f.Kind == finding.Damage && !slices.Contains(losslessDamage, f.Rule)
}

// Without returns the findings of the baseline that are not among some results of Earlier, the most severe first.
func (b *Baseline) Without(seen map[*finding.Incident]bool) (gone finding.Incidents) {
	if b == nil {
		return nil
	}
	gone = lists.Where(b.all, func(in *finding.Incident) bool { return !seen[in] })
	return gone.Sorted()
}
