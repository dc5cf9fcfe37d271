package refusal

// checkIndexes checks that the partitions of a request exist, for topics that list their partitions as an array of numbers.
func (r *request) checkIndexes(name, indexes string, path ...string) {
	for topic := range r.each(path...) {
		for index := range topic.each(indexes) {
			r.checkExistence(topic, topic.get(name), index, index)
		}
	}
}

func offsetForLeaderEpoch(r *request) {
	for topic := range r.each("topics") {
		for p := range topic.each("partitions") {
			r.checkExistence(topic, topic.get("topic"), p, p.get("partition"))
		}
	}
}

func writeTxnMarkers(r *request) { r.checkIndexes("name", "partitionIndexes", "markers", "topics") }

func alterReplicaLogDirs(r *request) {
	for dir := range r.each("dirs") {
		r.only(dir, "LOG_DIR_NOT_FOUND").ifEmpty(dir.get("path"))
	}
}

func electLeaders(r *request) {
	controllerTimeout(r)
	r.whole(invalidRequest).ifUnknown(r.get("electionType"))
	r.checkIndexes("topic", "partitions", "topicPartitions")
}

func alterPartitionReassignments(r *request) {
	controllerTimeout(r)
	r.checkPartitionsExist()
	for p := range r.each("topics", "partitions") {
		t := r.only(p, invalidAssignment)
		t.ifEmpty(p.get("replicas"))
		for id := range p.each("replicas") {
			t.ifBelow(id, 0)
		}
		for _, id := range repeated(p.each("replicas"), by("")) {
			t.refuse(id, "has broker %d more than once", id.Int())
		}
	}
}
