package lab

import (
	"testing"

	"github.com/kscope/kscope/internal/testkit/testsize"
)

// Newest is the newest release of Kafka that the tests use.
const Newest = "4.4.0"

// FurtherIfOld calls [testsize.Further] unless a release is [Newest].
func FurtherIfOld(t testing.TB, release string) {
	t.Helper()
	if release != Newest {
		testsize.Further(t)
	}
}
