package rules

import (
	"slices"
	"time"

	"github.com/kscope/kscope/internal/diagnosis/audit"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/traffic"
)

// consumedSince is how long after its last write a client must have got records.
const consumedSince = 5 * time.Second

var flowEnded = &rule{
	name:     "flow-ended",
	title:    "A topic gets no more records",
	severity: notice,
	kind:     finding.Harm,
	cause:    "producer-silent",
	needs:    traffic.Messages,
	follows:  slices.Concat([]*rule{taskFailed, unreadTopic, stuck, slowPoll, openTransaction}, writeFaults()),
	doc: doc("The last producer of a topic, which had written %v batches over %v, is silent for %v and for %v times its longest pause. "+
		"Consumers still wait, or its client has gone on receiving records for %v. One of several counts after %v on an open connection.",
		steadyBatches, steadyTime, silentTime, silentPauses, consumedSince, waitingWarningTime),
	find: findFlowEnded,
}

func findFlowEnded(q *inquiry) {
	input := map[*model.Client]*audit.Reading{} // the one that got records last
	for _, same := range readings.of(q) {
		for _, r := range same {
			if last := input[r.Client]; last == nil || r.Received.At.After(last.Received.At) {
				input[r.Client] = r
			}
		}
	}
	for _, flow := range flows.of(q) {
		u, r := uses.of(q)[flow.Topic.Name], input[flow.Client]
		if !q.hasEnded(flow) {
			continue
		}
		isOneOfSeveral := u.lastWrite().After(flow.Last)
		if isOneOfSeveral && !q.hasDroppedOut(flow, u) {
			continue // another producer has its work
		}
		if slices.ContainsFunc(dropping.of(q), func(r *audit.Relay) bool { return r.Output == flow.Topic && r.Drop == audit.Onward }) {
			continue // records-dropped has the count
		}
		waits := slices.ContainsFunc(u.readings, func(r *audit.Reading) bool { return r.Fetched().Sub(flow.Last) >= silentTime })
		hasInput := r != nil && r.Log.Topic != flow.Topic && !r.DropsLast()
		consumes := hasInput && r.Received.At.Sub(flow.Last) >= consumedSince
		isMissed := waits && (isOneOfSeveral || !q.getsRecords(u, flow.Last))
		if !consumes && !isMissed {
			continue // nobody misses them, or they come from elsewhere
		}
		v := seenAt(model.Seen{At: flow.Last}, model.Seen{At: q.Now})
		f := q.add(v, flow.Client, "%s stopped writing to %s at %s", clientName(flow.Client), quoted(flow.Topic.Name), clock(flow.Last))
		f.Subject.Topic, f.borrows = flow.Topic.Name, true
		f.admits = func(cause *entry) bool { return cause.rule != openTransaction || cause.Cause == markersMissing }
		f.say("It had sent %s records/s, and then nothing for %s", perSecond(float64(flow.Records)/flow.Span().Seconds()), duration(v.Span()))
		switch {
		case consumes:
			f.say("It still receives records of %s, so it drops them, or its output is blocked", quoted(r.Log.Topic.Name))
		case flow.Client.Connections.Last.Sub(flow.Last) >= silentTime:
			f.say("It still opens connections, last at %s, but sends no records: it has none, or ends without flushing them",
				clock(flow.Client.Connections.Last))
		case isOneOfSeveral:
			f.say("Its connection is still open, and the other producers of the topic go on")
		case flow.IsConnected():
			f.say("Its connection is still open. The consumers wait, and are not at fault")
		default:
			f.say("Its connection was closed. The consumers wait, and are not at fault")
		}
	}
}

// hasDroppedOut reports whether a producer has long been silent on an open connection, and no other one has begun in its place.
func (q *inquiry) hasDroppedOut(flow *audit.Flow, u topicUse) bool {
	isNewer := func(o *audit.Flow) bool { return flow.Last.Sub(o.First) < steadyTime }
	isOver := q.Now.Sub(u.lastWrite()) >= silentTime
	isSilent := flow.IsConnected() && q.Now.Sub(flow.Last) >= waitingWarningTime
	return isSilent && !isOver && !slices.ContainsFunc(u.flows, isNewer)
}

// getsRecords reports whether the log of a topic that consumers read has grown long after a time.
func (q *inquiry) getsRecords(u topicUse, after time.Time) bool {
	return slices.ContainsFunc(u.readings, func(r *audit.Reading) bool {
		p := r.Log.Partition
		age, _ := p.Age(p.End.V-1, q.Now)
		return q.Now.Add(-age).Sub(after) >= consumedSince
	})
}
