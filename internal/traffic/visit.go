package traffic

import (
	"net/netip"
	"time"

	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/finding"
)

// Visit is the result of connecting to the advertised address of a broker, or of using such a
// connection.
type Visit struct {
	At     time.Time
	Node   int32
	Addr   string         // host and port
	Remote netip.AddrPort // of the last connection that worked; invalid if there was none
	Err    error          // nil if the broker responds
}

// Survey describes what a source with Visits has asked.
type Survey struct {
	Topics    map[string]bool   // the selected ones; nil for all
	Groups    []string          // that the user has named
	Unchecked []string          // sentences about checks that were not possible
	Unseen    []string          // things that are normally out of reach, with the reason for each
	Findings  []finding.Finding // about the controllers, which are asked separately
}

// VisitSink is a Sink that needs Visits.
type VisitSink interface {
	// Visited adds a visit.
	Visited(Visit)
}

// Exchange adds an exchange that the source itself took part in. It gets no number, because
// there is no file in which a user could look it up.
func (f *Feed) Exchange(x *capture.Exchange) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	if f.assembler.Stats.Exchanges++; x.Response.Last.After(f.summary.Now) {
		f.summary.Now = x.Response.Last
	}
	f.exchange(x)
}

// Visit adds a visit.
func (f *Feed) Visit(v Visit) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	each(f, func() string { return "visit of " + v.Addr }, func(to VisitSink) error {
		to.Visited(v)
		return nil
	})
}
