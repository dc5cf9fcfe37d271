package finding

import (
	"cmp"
	"encoding/json"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause/risk"
	"github.com/kscope/kscope/internal/text/prose"
)

// Absent is a name that no cluster is expected to have. Doctor asks for it to test its permissions, so
// errors for it are no findings.
const Absent = "kscope-doctor-permission-check"

// UnexplainedError is the rule of a finding for an error in a log that has no known cause.
const UnexplainedError = "unexplained-error"

// Severity is the importance of a Finding.
type Severity int

// The severities.
const (
	Notice  Severity = iota // a setting that could be better
	Warning                 // it costs time, or data in some cases
	Error                   // requests fail, or will fail
)

// String returns the name of the severity.
func (s Severity) String() string { return [...]string{"notice", "warning", "error"}[s] }

// Kind is the role of a Finding in its incident.
type Kind int

// The kinds. An incident is shown by its finding with the last of them.
const (
	Advice  Kind = iota - 1 // for any client with such settings; it explains nothing
	Problem                 // a cause, or the party that is responsible
	Harm                    // records are late or do not arrive
	Damage                  // records are lost, skipped, duplicated or reordered
)

// String returns the name of the kind.
func (k Kind) String() string { return [...]string{"advice", "problem", "harm", "damage"}[k-Advice] }

// Subject is what a finding is about. Fields that do not apply are empty.
type Subject struct {
	Client      string      `json:"client,omitempty"` // the client id, or else its host
	Host        string      `json:"host,omitempty"`   // of the client
	User        string      `json:"user,omitempty"`
	Group       string      `json:"group,omitempty"`
	Transaction string      `json:"transaction,omitempty"` // the transactional id
	Topic       string      `json:"topic,omitempty"`
	Partition   json.Number `json:"partition,omitempty"`
	Node        string      `json:"node,omitempty"`    // its address, or else its id
	Cluster     string      `json:"cluster,omitempty"` // its id, if the traffic has several
	Connector   string      `json:"connector,omitempty"`
	Tasks       string      `json:"tasks,omitempty"` // of the connector: "0, 2"
}

// Range is a range of offsets in a partition, including both ends.
type Range struct {
	Partition int32 `json:"partition"`
	First     int64 `json:"first"`
	Last      int64 `json:"last"`
}

// Period is the time of an incident that the history of a cluster shows. It has no End while it goes on.
type Period struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end,omitzero"`
}

// MaxExchanges is the number of exchanges that a finding cites.
const MaxExchanges = 5

// Reason is a step on the way to the severity of a finding.
type Reason struct {
	Severity Severity
	Text     string // a sentence
}

// Finding is a problem.
type Finding struct {
	Rule     string
	Title    string // of the rule; may be ""
	Severity Severity
	Why      []Reason // the last one has the severity
	Kind     Kind
	Subject  Subject
	Offset   *int64 // of the record in the partition of the subject that it is about, or nil
	Text     string // what is wrong, in about 80 characters without a full stop
	// Headline is the form of Text for a reader who has to act, or "" if that is Text. It has the name of the subject.
	Headline string
	// Because is a clause with the cause, for the case that no other finding has that. It can be "".
	Because string
	// NamesCause reports that Headline says why, and IsTimed that the duration of the incident follows it.
	NamesCause, IsTimed bool
	// Past has these texts for the time after its end. They are "" if they do not change.
	Past     struct{ Text, Headline, Because string }
	OwnText  string // replaces a Text about several findings when this one ends; "" otherwise
	Evidence Evidence
	// Excerpt is a sentence that quotes records, which outputs for other readers leave out.
	Excerpt string
	// IsExcerptOfLog reports that Excerpt is a line of a log, which only confirms the evidence.
	IsExcerptOfLog bool
	Steps
	Cause string // the id in package cause, or ""
	// Commands show more, or carry out the remedy. They are for a POSIX shell, and the first one is the most useful.
	Commands []string
	Repairs  []Repair // those of Commands that change something
	// LeadCommands are those of Commands that show a record which may be at fault.
	LeadCommands []string
	// Writes are the lines that the remedy puts into a file of configs. Line is the one there with the mistake, or 0.
	Writes []string
	Line   int
	Move   Move
	// Records is the number of records that are damaged, or 0 if that is unknown.
	Records int64
	Offsets []Range // of the first ones, in the topic of the subject
	// Unchecked are the checks that the problem has prevented.
	Unchecked []Unchecked
	Extent    Extent
	Accepted  Acceptance

	// Count is the number of exchanges that show the problem, with their weights, or of
	// connections if Exchanges is empty. It is 0 for findings that are not about traffic.
	Count       int64
	Exchanges   []int     // numbers of the first ones
	First, Last time.Time // of the evidence

	EffectOf string // the rule of the finding that caused this one, or ""
	// Keys name the parts of what it is about. A finding of the same rule that shares one at a later time continues it.
	// Without any, that one needs the same subject.
	Keys []string
	// IsState reports that it is the state of a flow. Such findings continue each other whatever their rules, so that
	// one fault is one alert while its explanation changes.
	IsState bool
	// Onset is when the judge dates the stop or the decline of that flow, or zero.
	Onset time.Time
	// Prelude is the past headline of another state with which its incident has begun, or "".
	Prelude string
	// IsUndated reports that it only shows in a sample or a config, so that First is not its beginning.
	IsUndated bool
	// Halt is when a whole flow has stopped without a known cause, or zero.
	Halt    time.Time
	Episode Episode
	Peaks   Peaks // of the flows that it harms
	// IsRepair reports that it is the data loss by which someone has ended a stall.
	IsRepair bool
	// IsAftermath reports a state that can be what is left of a stop, which then explains the incident better.
	IsAftermath bool

	Course Course
	Triage Triage
	Period Period // of its incident; zero without a history
	// Leads reports that it is the title of its incident, unless that has little else than damage which is an error.
	Leads bool
	// Explains reports that it can be the reason for what the user has asked about. Its incident comes first, and is
	// not folded.
	Explains bool
	// Log is the file and line in which a log first shows it, or "" if it is not from a log.
	Log string
	// Brief replaces the evidence in the short form of a problem in a log. It is nil for other findings.
	Brief *Brief
	// Values are those in the lines of such a problem.
	Values Values
}

// Cited lists the exchanges of a finding: "exchanges 1, 5 and 7 more". It is "" if there are none.
func (f *Finding) Cited() string {
	if len(f.Exchanges) == 0 {
		return ""
	}
	var numbers []string
	for _, n := range f.Exchanges {
		numbers = append(numbers, strconv.Itoa(n))
	}
	if more := int(f.Count) - len(numbers); more > 0 && len(numbers) == MaxExchanges {
		numbers = append(numbers, prose.Number(more)+" more")
	}
	if len(numbers) == 1 {
		return "exchange " + numbers[0]
	}
	return "exchanges " + prose.List(numbers)
}

// AllCommands returns the commands, followed by the one that moves offsets.
func (f *Finding) AllCommands() []string {
	if f.Move.Command == "" {
		return f.Commands
	}
	return append(slices.Clip(f.Commands), f.Move.String())
}

// PutInPast changes the texts to those for the time after its end. It does not change the evidence of copies.
func (f *Finding) PutInPast() {
	f.Text, f.Headline = cmp.Or(f.Past.Text, f.Text), cmp.Or(f.Past.Headline, f.Headline)
	f.Because = cmp.Or(f.Past.Because, f.Because)
	f.Evidence = lists.Each(f.Evidence, func(x Fact) Fact { return Fact{Plain(x.Past), x.Rank, Plain(x.Short.Past), x.IsLead} })
	f.Evidence = slices.DeleteFunc(f.Evidence, func(x Fact) bool { return x.Now == "" })
}

// DropLeads removes the facts and commands that point to a record, for a finding whose cause is not the record. They stay
// if the headline blames it. DropLeads does not change copies.
func (f *Finding) DropLeads() {
	if f.NamesCause {
		return
	}
	f.Evidence = lists.Where(f.Evidence, func(x Fact) bool { return !x.IsLead })
	f.Commands = lists.Where(f.Commands, func(c string) bool { return !slices.Contains(f.LeadCommands, c) })
}

// SetText replaces the text and the headline in both tenses, and removes the clause with the cause.
func (f *Finding) SetText(text, headline Phrase) {
	f.Text, f.Past.Text = text.Now, text.Past
	f.Headline, f.Past.Headline = headline.Now, headline.Past
	f.Because, f.Past.Because = "", ""
}

// SetLogTitle sets the texts of a problem in a log, given the title of its cause.
func (f *Finding) SetLogTitle(title string) {
	file := f.Log[:max(strings.LastIndex(f.Log, ":"), 0)]
	f.Title, f.Headline, f.Text = title, title, title+", according to "+file
}

// JSON returns the value that represents a finding in JSON.
func (f *Finding) JSON() any {
	exchanges := f.Exchanges
	if f.Count > 0 && exchanges == nil {
		exchanges = []int{}
	}
	return struct {
		Count     int64       `json:"count,omitzero"`
		Exchanges []int       `json:"exchanges,omitzero"`
		Evidence  string      `json:"evidence,omitzero"`
		Remedy    string      `json:"remedy"`
		Rule      string      `json:"rule"`
		Severity  string      `json:"severity"`
		Text      string      `json:"text"`
		Subject   Subject     `json:"subject,omitzero"`
		Cause     string      `json:"cause,omitzero"`
		EffectOf  string      `json:"effectOf,omitzero"`
		First     time.Time   `json:"first,omitzero"`
		Last      time.Time   `json:"last,omitzero"`
		Kind      string      `json:"kind"`
		Records   int64       `json:"records,omitzero"`
		Offsets   []Range     `json:"offsets,omitzero"`
		Commands  []string    `json:"commands,omitzero"`
		Unchecked []Unchecked `json:"unchecked,omitzero"`
		Risky     []risk.Step `json:"risky,omitzero"`
		Offset    *int64      `json:"offset,omitempty"`
		Excerpt   string      `json:"excerpt,omitempty"` // the end of the evidence, which quotes records
		State     State       `json:"state,omitzero"`
		Reason    string      `json:"stateReason,omitzero"`
		Folded    bool        `json:"folded,omitzero"`
		Extent    Extent      `json:"extent,omitzero"`
		Accepted  Acceptance  `json:"accepted,omitzero"`
		Period    Period      `json:"period,omitzero"`
		Explains  bool        `json:"explainsComplaint,omitzero"`
		Log       string      `json:"log,omitzero"`
		Writes    []string    `json:"write,omitzero"`
		Line      int         `json:"line,omitzero"`
		Course    Course      `json:"course,omitzero"`
	}{
		f.Count, exchanges, strings.TrimSpace(f.Evidence.String() + " " + f.Excerpt), f.WholeRemedy(), f.Rule, f.Severity.String(), f.Text,
		f.Subject, f.Cause, f.EffectOf, f.First.UTC(), f.Last.UTC(), f.Kind.String(), f.Records, f.Offsets, f.AllCommands(),
		f.Unchecked, f.Risky, f.Offset, f.Excerpt, f.Triage.State, f.Triage.Reason, f.Triage.Folded && !f.Explains,
		f.Extent, f.Accepted, f.Period, f.Explains, f.Log, f.Writes, f.Line, f.Course,
	}
}

// WriteJSON writes an object on a line for each finding.
func WriteJSON(w io.Writer, all []Finding) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	for i := range all {
		if err := e.Encode(all[i].JSON()); err != nil {
			return err
		}
	}
	return nil
}

// HasErrors reports whether one of the findings is an error.
func HasErrors(all []Finding) bool {
	return slices.ContainsFunc(all, func(f Finding) bool { return f.Severity == Error })
}

// HasWarnings reports whether one of the findings is a warning or an error.
func HasWarnings(all []Finding) bool {
	return slices.ContainsFunc(all, func(f Finding) bool { return f.Severity > Notice })
}

// SortBySeverity moves the most severe findings to the front, and keeps the order otherwise.
func SortBySeverity(all []Finding) {
	slices.SortStableFunc(all, func(a, b Finding) int { return cmp.Compare(b.Severity, a.Severity) })
}

// Source has the current findings. It is safe for concurrent use.
type Source interface {
	// Findings returns the findings, the most severe incidents first.
	Findings() []Finding
}
