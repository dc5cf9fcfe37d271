package refusal

import "slices"

const invalidTopology = "STREAMS_INVALID_TOPOLOGY"

func streamsGroupHeartbeat(r *request) {
	t, epoch, topology := r.whole(invalidRequest), r.get("memberEpoch"), r.get("topology")
	tasks := []field{r.get("activeTasks"), r.get("standbyTasks"), r.get("warmupTasks")}
	t.ifEmpty(r.get("memberId"))
	r.checkHeartbeat(tasks...)
	if epoch.is(joinEpoch) {
		t.ifNull(topology, "with memberEpoch 0")
	}
	if slices.ContainsFunc(tasks, field.isSet) {
		for _, f := range tasks {
			t.ifNull(f, "if another kind of tasks is")
		}
	}
	if !epoch.is(joinEpoch) && topology.isSet() {
		t.refuse(topology, "must be null unless memberEpoch is 0")
	}
	for part := range topology.each("subtopologies") {
		r.checkSubtopology(part)
	}
}

func (r *request) checkSubtopology(part field) {
	for topic := range part.each("stateChangelogTopics") {
		if f := topic.get("partitions"); !f.is(0) {
			r.whole(invalidTopology).refuse(f, "is %d, but must be 0 for a changelog", f.Int())
		}
	}
	if f := part.get("sourceTopicRegex"); f.Len() > 0 {
		r.whole(invalidRequest).refuse(f, "must be empty, because Kafka does not support patterns yet")
	}
	for name := range part.each("sourceTopics") {
		if !IsTopicName(name.Text()) {
			r.whole(invalidTopology).refuse(name, "has %s, which no topic can have", name.quoted())
		}
	}
}

func topologyDescriptionUpdate(r *request) {
	r.whole(invalidRequest).ifEmpty(r.get("memberId"), r.get("groupId"))
}
