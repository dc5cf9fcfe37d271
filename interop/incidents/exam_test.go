package incidents_test

import (
	"bytes"
	"testing"

	"github.com/kscope/kscope/capture/pcap"
	"github.com/kscope/kscope/internal/dev/testkit/feed"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/interop/apps"
	"github.com/kscope/kscope/interop/exam"
	"github.com/kscope/kscope/interop/tool"
)

// exam runs a few cases of make exam. It only compares the counts of damaged records, because a busy
// machine really has the slow brokers that a report may warn of.
func (s *site) exam(t *testing.T) {
	e, err := exam.NewSite(t.Context(), s.cluster)
	tool.Require(t, err)
	defer e.Close()
	cases := []exam.Case{
		{Number: 1, Fault: "offsets-to-latest", Library: apps.Sarama, Place: exam.AtBrokers},
		{Number: 2, Fault: "commits-wrong-offset", Library: apps.KafkaGo, Place: exam.AtClient},
		{Number: 3, Fault: "outbox-replayed", Library: apps.FranzGo, Place: exam.AtOneBroker, Late: true},
		{Number: 4, Fault: "deployment", Library: apps.FranzGo, Place: exam.AtClient, Late: true},
	}
	e.RunAll(cases, len(cases), func(c exam.Case, sheet *exam.Sheet, packets []pcap.Packet, err error) {
		if err != nil {
			t.Errorf("%s: %v", c.Name(), err)
			return
		}
		g, err := sheet.GradeAll(packets, func(packets []pcap.Packet) ([]byte, error) {
			r := report.New(codec, codec.Catalog.Latest())
			feed.Packets(t, codec, packets, r)
			var report bytes.Buffer
			err := finding.WriteJSON(&report, r.Incidents())
			return report.Bytes(), err
		})
		if err != nil || g.Miscounted {
			t.Errorf("%v, error %v", g, err)
		}
	})
}
