package refusal

func isolationLevel(r *request) { r.whole(unknownError).ifUnknown(r.get("isolationLevel")) }

func fetch(r *request) {
	if r.isQuorumFetch() {
		quorumFetch(r)
		return
	}
	isolationLevel(r)
	if epoch := r.get("sessionEpoch"); r.get("sessionId").is(0) && !epoch.is(joinEpoch) && !epoch.is(leaveEpoch) {
		r.whole("FETCH_SESSION_ID_NOT_FOUND").refuse(epoch, "is %d, but must be 0 or -1 without a sessionId", epoch.Int())
	}
	for topic := range r.each("topics") {
		for p := range topic.each("partitions") {
			r.checkExistence(topic, topic.get("topic"), p, p.get("partition"))
			r.only(p, "OFFSET_OUT_OF_RANGE").ifBelow(p.get("fetchOffset"), 0)
		}
	}
}

// timestampSince has the first version of ListOffsets for each special timestamp.
var timestampSince = map[int64]int16{-1: 0, -2: 0, -3: 7, -4: 8, -5: 9, -6: 11}

func listOffsets(r *request) {
	isolationLevel(r)
	r.checkPartitionsOnce("name", func(p field) target { return r.only(p, invalidRequest) })
	for p := range r.each("topics", "partitions") {
		f, t := p.get("timestamp"), r.only(p, "UNSUPPORTED_VERSION")
		switch since, ok := timestampSince[f.Int()]; {
		case f.Int() < 0 && !ok:
			t.refuse(f, "is %d, which is neither a time nor a special value", f.Int())
		case r.version < since:
			t.refuse(f, "is %d, which needs version %d", f.Int(), since)
		}
	}
	r.checkPartitionsExist()
}
