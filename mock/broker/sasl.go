package broker

import "slices"

// mechanisms are the SASL mechanisms in which the client sends a single message.
var mechanisms = []string{"PLAIN", "OAUTHBEARER"}

func saslHandshake(r *request) object {
	response := object{"mechanisms": mechanisms}
	// After version 0, tokens come without a request header.
	if r.Version == 0 || !slices.Contains(mechanisms, r.Body.Get("mechanism").Text()) {
		r.unsupported("UNSUPPORTED_SASL_MECHANISM", "this kind of SASL login").in(response)
	}
	return response
}

// saslAuthenticate accepts all credentials.
func saslAuthenticate(*request) object { return object{"authBytes": []byte{}} }
