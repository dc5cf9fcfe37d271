package refusal

func saslHandshake(r *request) { r.whole("UNSUPPORTED_SASL_MECHANISM").ifEmpty(r.get("mechanism")) }

func createToken(r *request) {
	if r.get("ownerPrincipalName").Len() > 0 {
		r.whole(unknownError).ifNull(r.get("ownerPrincipalType"), "if there is an ownerPrincipalName")
	}
	for renewer := range r.each("renewers") {
		if f := renewer.get("principalType"); f.Text() != "User" {
			r.whole("INVALID_PRINCIPAL_TYPE").refuse(f, "is %s, but must be User", f.quoted())
		}
	}
}

func changeToken(r *request) { r.whole("DELEGATION_TOKEN_NOT_FOUND").ifEmpty(r.get("hmac")) }

func pushTelemetry(r *request) {
	const reservedIDs = 2
	if id := r.get("clientInstanceId"); id.isReserved(reservedIDs) {
		r.whole(invalidRequest).refuse(id, "is reserved, but must be the id from GetTelemetrySubscriptions")
	}
}

func listConfigResources(r *request) {
	for kind := range r.each("resourceTypes") {
		r.whole("UNSUPPORTED_VERSION").ifUnknown(kind)
	}
}

func offsetFetch(r *request) {
	for topic := range r.each("groups", "topics") {
		if id := topic.get("topicId"); id.Exists() && !id.hasID() && topic.get("partitionIndexes").Len() > 0 {
			r.only(topic, "UNKNOWN_TOPIC_ID").refuse(id, "is zero, but this version needs the id from Metadata")
		}
	}
}
