package rules

import (
	"slices"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

var bootstrapFailed = &rule{
	name:     "bootstrap-failed",
	severity: failure,
	cause:    "connection-refused",
	needs:    traffic.Messages,
	doc:      doc("Connections fail to one of Kafka's usual ports at which nothing ever responds."),
	find:     findBootstrapFailed,
}

func findBootstrapFailed(q *inquiry) {
	for _, e := range q.dead() {
		port := e.Addr.Port()
		if clients, _ := q.learned(e); clients != nil || port%10000 < 9092 || port%10000 > 9098 || q.NodeAt(e) != nil {
			continue
		}
		if slices.ContainsFunc(responding.of(q), func(o *model.Endpoint) bool {
			return o.Addr.Port() == port && o.Addr.Addr().Is4() != e.Addr.Addr().Is4()
		}) {
			continue // its name has addresses of both families
		}
		f := q.add(&e.Refusals, nil, "connections from %s to %s fail", some(e.RefusedHosts), e.Addr).on(e.Addr.String())
		if attempts(f, e); e.Silent {
			f.Cause = "connect-timeout"
		}
		if len(responding.of(q)) > 0 {
			f.Severity = notice
			f.say("Other brokers respond, so it may be one entry of a bootstrap list")
		}
	}
}
