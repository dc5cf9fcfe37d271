package finding

import (
	"fmt"
	"time"
)

// Logged is a problem in a log. It is zero for other findings.
type Logged struct {
	File string
	Line int // the first one that shows it
	// Groups are the words that the last lines of the file, whatever they are about, have in the place of a group.
	Groups []string
	// Brief replaces the evidence in the short form. It is nil for an error without a known cause.
	Brief  *Brief
	Values Values
}

// Place returns FILE:LINE, or "".
func (l *Logged) Place() string {
	if l.Line == 0 {
		return ""
	}
	return fmt.Sprintf("%s:%d", l.File, l.Line)
}

// IsLogged reports whether the finding is a problem in a log.
func (f *Finding) IsLogged() bool { return f.Log.Line > 0 }

// Values are what the lines of a problem in a log name besides its group and topics, so that a cluster can be asked about
// it. Each can be zero.
type Values struct {
	Record    *Record  // in its last entry that has one
	Brokers   []string // the ids, or else the addresses, of the brokers that are away at the end of the log; "" for an unknown one
	Codec     string   // in lower case
	User      string   // a principal, such as User:billing
	Connector string
	Role      string // of the client: producer or consumer
	Library   string // a cause.Library
	Platforms []string

	// These are only for an error without a known cause, or one that need not be about Kafka.
	Error, Seen string        // its words, and a sentence with its count and its place
	Age         time.Duration // from its first entry to the end of the log; 0 if that is unknown
	Span        time.Duration // from its first entry to its last one; 0 if that is unknown
	IsFatal     bool          // the problem has ended the process

	IsSpecific   bool // a line shows the cause, and not only a failure that can have it
	IsExact      bool // a line selects one of the situations of the cause
	HasOwnRemedy bool // the remedy is for that line, and not that of the cause
	QuotesReason bool // the quote of its Brief is an exception, and not only the words that something failed
	HasWorked    bool // its client had worked for a while before
	HasCeased    bool // the log goes on without it for longer than it took to recur
}

// Record is the place of a record.
type Record struct {
	Topic     string
	Partition int32
	Offset    int64
}

// String returns the form that kscope records takes: orders/2@41.
func (r Record) String() string { return fmt.Sprintf("%s/%d@%d", r.Topic, r.Partition, r.Offset) }
