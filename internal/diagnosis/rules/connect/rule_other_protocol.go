package connect

import (
	"github.com/kscope/kscope/capture"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

var OtherProtocol = &check.Rule{
	Name:     "other-protocol",
	Title:    "A program that is no Kafka client connects to a broker",
	Severity: check.Notice,
	Cause:    "not-kafka",
	Needs:    check.Requests,
	Doc:      check.Doc("A connection to an address that responds as a broker begins with another protocol, such as HTTP."),
	Count: &check.Counter{
		Text:  "{who} {does|did} not speak Kafka's protocol to {nodes}",
		Why:   "It sent {what}. That happened {times}",
		Start: watchOtherProtocol,
	},
}

func watchOtherProtocol(q *check.Pass, t *check.Tally) check.Watcher {
	return check.Watcher{Ended: func(c *capture.Conn) {
		if c.ClientProtocol == "" || !q.Responds(c.Broker) {
			return // other services use the same ports
		}
		host := c.Client.Addr().String()
		v := t.Hit(check.Party{Name: "a program at " + host}, protocolName(c.ClientProtocol), model.Seen{At: c.First}, 1)
		v.At(c.Broker.String(), finding.Subject{Host: host})
	}}
}
