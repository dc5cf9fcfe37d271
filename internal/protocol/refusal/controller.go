package refusal

import "slices"

// brokerEpoch refuses a request of a broker that cannot be registered.
func brokerEpoch(r *request) {
	t := r.whole("STALE_BROKER_EPOCH")
	t.ifBelow(r.get("brokerId"), 0)
	t.ifBelow(r.get("brokerEpoch"), 0)
}

// nodeListeners checks the listeners of a registration.
func nodeListeners(r *request) {
	for l := range r.each("listeners") {
		r.whole(unknownError).ifUnknown(l.get("securityProtocol"))
	}
}

func brokerRegistration(r *request) {
	const reservedDirs = 100
	t, dirs := r.whole("INVALID_REGISTRATION"), r.get("logDirs")
	r.whole("INCONSISTENT_CLUSTER_ID").ifEmpty(r.get("clusterId"))
	t.ifEmpty(dirs)
	for id := range r.each("logDirs") {
		if id.isReserved(reservedDirs) {
			t.refuse(id, "has one of the lowest %d uuids, which are reserved", reservedDirs)
		}
	}
	for _, id := range repeated(r.each("logDirs"), by("")) {
		t.refuse(id, "has a uuid more than once")
	}
	if !dirs.Exists() {
		return // only older controllers accept these versions, and their checks differ
	}
	nodeListeners(r)
	isMetadataVersion := func(f field) bool { return f.Get("name").Text() == "metadata.version" }
	if !slices.ContainsFunc(slices.Collect(r.each("features")), isMetadataVersion) {
		t.refuse(r.get("features"), "must include metadata.version")
	}
}

func unregisterBroker(r *request) { r.whole("BROKER_ID_NOT_REGISTERED").ifBelow(r.get("brokerId"), 0) }

func unregisterController(r *request) {
	r.whole("CONTROLLER_ID_NOT_REGISTERED").ifBelow(r.get("controllerId"), 0)
}

func alterPartition(r *request) {
	brokerEpoch(r)
	r.checkPartitionsExist()
	for p := range r.each("topics", "partitions") {
		r.only(p, "FENCED_LEADER_EPOCH").ifBelow(p.get("leaderEpoch"), 0)
		r.only(p, "INVALID_UPDATE_VERSION").ifBelow(p.get("partitionEpoch"), 0)
		isr, ids := p.get("newIsr"), slices.Collect(p.each("newIsr"))
		if !isr.Exists() {
			isr = p.get("newIsrWithEpochs")
			for replica := range p.each("newIsrWithEpochs") {
				ids = append(ids, replica.get("brokerId"))
			}
		}
		t := r.only(p, invalidRequest)
		if !slices.ContainsFunc(ids, func(id field) bool { return id.is(r.Get("brokerId").Int()) }) {
			t.refuse(isr, "must include the sender, which is the leader")
		}
		if len(repeated(slices.Values(ids), by(""))) > 0 {
			t.refuse(isr, "has a broker more than once")
		}
		r.whole(unknownError).ifUnknown(p.get("leaderRecoveryState"))
	}
}

func assignReplicasToDirs(r *request) {
	brokerEpoch(r)
	for topic := range r.each("directories", "topics") {
		for p := range topic.each("partitions") {
			r.checkExistence(topic, field{}, p, p.get("partitionIndex"))
		}
	}
}

func updateFeatures(r *request) {
	t := r.whole("INVALID_UPDATE_VERSION")
	for update := range r.each("featureUpdates") {
		t.ifEmpty(update.get("feature"))
		t.ifUnknown(update.get("upgradeType"))
		t.ifBelow(update.get("maxVersionLevel"), 0)
	}
}

func envelope(r *request) {
	const ipv4Bytes, ipv6Bytes = 4, 16 // package net would enlarge the playground
	t := r.whole("PRINCIPAL_DESERIALIZATION_FAILURE")
	t.ifNull(r.get("requestPrincipal"), "to the principal of the client")
	t.ifEmpty(r.get("requestPrincipal"))
	if f := r.get("clientHostAddress"); f.Len() != ipv4Bytes && f.Len() != ipv6Bytes {
		r.whole(invalidRequest).refuse(f, "has %d bytes, but must have 4 or 16", f.Len())
	}
	r.whole("UNSUPPORTED_VERSION").ifEmpty(r.get("requestData"))
}
