package rules

import (
	"cmp"
	"net"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// sibling returns the first finding of a rule about the same party at the same time, or nil if this is
// it. The same symptom in several topics or at several brokers is one fault. So is the same error of several
// clients for one group or topic.
func (c *causes) sibling(f *entry) *entry {
	if f.Kind == finding.Damage || f.Kind == finding.Advice {
		return nil // each has its own count or remedy
	}
	keys := []kinship{{rule: f.rule, cause: f.Cause, client: f.client, group: f.Subject.Group}}
	if s := &f.Subject; f.client == nil {
		keys[0].topic, keys[0].node = s.Topic, cmp.Or(s.Node, s.Host)
		if s.Topic == "" && keys[0].node == "" {
			keys = nil
		}
	}
	keys = append(keys, machinesOf(f)...)
	if keys == nil {
		return nil
	}
	apart := changeAfter
	if f.Cause == brokerPauses.cause && f.outage != nil { // whichever rule has found the pause
		keys[0], apart = kinship{cause: f.Cause, endpoint: f.outage.endpoint}, nearby
	}
	if f.Cause == flapping {
		apart = flapsWithin
	}
	keys = append(keys, widerKinships(f)...)
	for _, key := range keys {
		first := c.kin[key]
		if first != nil && !f.First.After(first.Last.Add(apart)) && !first.First.After(f.Last.Add(apart)) {
			c.kin[keys[0]] = first
			return first
		}
	}
	if f.Severity > notice { // so that a notice can join an incident, but does not begin one
		for _, key := range keys {
			c.kin[key] = f
		}
	}
	return nil
}

// widerKinships returns what a finding can have in common with those about other parties.
func widerKinships(f *entry) (keys []kinship) {
	if id := f.Subject.Transaction; id != "" {
		keys = append(keys, kinship{rule: f.rule, cause: f.Cause, transaction: id})
	}
	if f.rule == unanswered && f.Subject.Node != "" {
		keys = append(keys, kinship{rule: f.rule, cause: f.Cause, node: f.Subject.Node})
	}
	if f.rule == unanswered && len(f.clients()) == 1 { // a limit has several ways to leave a request without a response
		keys = append(keys, kinship{rule: f.rule, client: f.clients()[0]})
	}
	if f.rule == unmatchedResponse || f.rule == malformedResponse { // a proxy has a port for each broker
		host, _, _ := net.SplitHostPort(f.Subject.Node)
		keys = append(keys, kinship{rule: unmatchedResponse, node: host})
	}
	if f.Cause == certificateExpires.cause { // brokers often share one
		keys = append(keys, kinship{cause: f.Cause})
	}
	if f.rule == nodeDown && f.outage.isBlip() {
		keys = append(keys, kinship{rule: f.rule, cause: f.Cause})
	}
	if f.lifetime > 0 {
		keys = append(keys, kinship{rule: f.rule, lifetime: f.lifetime})
	}
	if x := f.failure; x != nil && x.Group != "" {
		keys = append(keys, kinship{rule: f.rule, cause: f.Cause, error: x.Error, group: x.Group})
	} else if x != nil && x.Topic != "" {
		keys = append(keys, kinship{rule: f.rule, cause: f.Cause, error: x.Error, topic: x.Topic})
	}
	if f.rule == unknownTopic && f.Subject.Topic != "" { // by its name or its id, in any request
		keys = append(keys, kinship{rule: f.rule, topic: f.Subject.Topic})
	}
	return keys
}

// clients returns the clients that a finding is about.
func (f *entry) clients() []*model.Client {
	if f.client == nil {
		return f.others
	}
	return append([]*model.Client{f.client}, f.others...)
}

// machinesOf returns a kinship for each end of the paths between nodes that have a fault. Nodes connect in both
// directions, so a machine that is cut off is the client on some paths, and the broker on others.
func machinesOf(f *entry) (keys []kinship) {
	if f.outage == nil || f.outage.only != nil {
		return nil
	}
	for _, p := range f.outage.route {
		keys = append(keys, kinship{rule: f.rule, node: p.Host.String()}, kinship{rule: f.rule, node: p.Broker.Addr().String()})
	}
	return keys
}

type kinship struct {
	rule         *rule
	cause, error string
	client       *model.Client
	group, topic string
	node         string
	endpoint     *model.Endpoint
	transaction  string
	lifetime     time.Duration
}
