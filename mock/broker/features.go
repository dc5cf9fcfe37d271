package broker

import (
	"cmp"

	"github.com/kscope/kscope/internal/protocol/defaults"
	"github.com/kscope/kscope/mock"
)

// zeroLevels is the version from which ApiVersions can list a feature whose lowest level is 0.
const zeroLevels = 4

// Features implements mock.FeatureHandler. It returns the features of the request's release, at the levels that the
// broker and the offer support.
func (b *Broker) Features(r *mock.Request, offer mock.Offer) map[string]any {
	var supported, finalized []any
	for _, f := range defaults.Of(cmp.Or(r.Release, b.codec.Catalog.Latest())) {
		if f.Kind != defaults.Feature {
			continue
		}
		if f.Min > 0 || r.Version >= zeroLevels {
			supported = append(supported, object{"name": f.Name, "minVersion": f.Min, "maxVersion": f.Max})
		}
		if level := b.featureLevel(f, offer); level > 0 {
			finalized = append(finalized, object{"name": f.Name, "minVersionLevel": level, "maxVersionLevel": level})
		}
	}
	if len(finalized) == 0 {
		return nil
	}
	return object{"supportedFeatures": supported, "finalizedFeatures": finalized, "finalizedFeaturesEpoch": 1}
}

// featureLevel returns the finalized level of a feature. Clients choose their requests by it, so it must not promise
// a version that the offer lacks.
func (b *Broker) featureLevel(f defaults.Entry, offer mock.Offer) int16 {
	offers := func(name string, version int16) bool {
		api, err := b.codec.Catalog.APIByName(name, "")
		if err != nil {
			return false
		}
		versions, ok := offer[int16(api.Key)]
		return ok && versions.Hi >= version
	}
	switch f.Name {
	case "streams.version":
		return 0
	case "group.version":
		if !offers("ConsumerGroupHeartbeat", 0) {
			return 0
		}
	case "share.version":
		if !offers("ShareGroupHeartbeat", 0) {
			return 0
		}
		return max(f.Level, 1) // Kafka 4.1 disables share groups by default
	case "transaction.version":
		hasNewProtocol := offers("Produce", implicitProduce) && offers("TxnOffsetCommit", implicitOffsets) && offers("EndTxn", newEpoch)
		if !hasNewProtocol {
			return min(f.Level, 1)
		}
	}
	return f.Level
}
