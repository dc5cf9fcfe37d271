package logline

import (
	"strings"
	"testing"
)

func TestAdviceForThePlatformOfTheLog(t *testing.T) {
	const denied = "ERROR GroupAuthorizationException: Not authorized to access group: billing\n"
	explain := explainer()
	for log, want := range map[string]bool{
		denied: false,
		denied + "INFO Discovered group coordinator b-2.shop.kafka.eu-west-1.amazonaws.com:9098\n": true,
	} {
		if got := texts(explain(log)); strings.Contains(got, "MSK") != want {
			t.Errorf("%s: got %s", log, got)
		}
	}
}
