package incident

import (
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/testkit/state"
	"github.com/kscope/kscope/internal/testkit/variant"
	"github.com/kscope/kscope/internal/traffic"
)

func TestAbortExplainsOnlyTheStallThatEndsWithIt(t *testing.T) {
	var cause, stall finding.Finding
	var a traffic.Abort
	vary(t, func() {
		cause, stall = ended("transaction-timeout", 100, 200), ended("stalled", 95, 204)
		cause.Subject, stall.Subject.Topic = finding.Subject{Transaction: "pay"}, "orders"
		a = traffic.Abort{ID: "pay", At: cause.Last.UnixMilli(), Topics: []string{"refunds", "orders"}}
	}, func() any {
		producers := [][]finding.Finding{{cause}}
		rest := HeldBack([][]finding.Finding{{stall}}, producers, []traffic.Abort{a})
		return variant.Join(len(rest), len(producers[0]))
	}, "0 2", variants{
		"1 1: it goes on":      func() { stall.Triage.State = finding.Ongoing },
		"1 1: no link":         func() { stall.Rule = "no-members" },
		"1 1: began before":    func() { stall.First = state.At(50) },
		"1 1: began after":     func() { stall.First = state.At(201) },
		"1 1: ended before":    func() { stall.Last = state.At(150) },
		"1 1: ended far later": func() { stall.Last = state.At(300) },
		"1 1: another topic":   func() { a.Topics = a.Topics[:1] },
		"1 1: another id":      func() { a.ID = "ship" },
		"1 1: a later series":  func() { cause.Last = state.At(110) },
	})
}
