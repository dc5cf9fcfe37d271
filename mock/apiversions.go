package mock

import (
	"maps"
	"slices"
)

// apiVersions is the API key of ApiVersions, with which connections begin.
const apiVersions = 18

// apiVersions returns the response to an ApiVersions request of any version.
func (o Offer) apiVersions(r *Request, handler Handler) map[string]any {
	if len(r.Refusals) > 0 {
		return map[string]any{"errorCode": "INVALID_REQUEST"}
	}
	var keys []any
	for _, key := range slices.Sorted(maps.Keys(o)) {
		keys = append(keys, map[string]any{"apiKey": key, "minVersion": o[key].Lo, "maxVersion": o[key].Hi})
	}
	response := map[string]any{"apiKeys": keys}
	if r.Version != r.response.Version {
		response["errorCode"] = "UNSUPPORTED_VERSION"
	} else if h, ok := handler.(FeatureHandler); ok {
		maps.Copy(response, h.Features(r, o))
	}
	return response
}
