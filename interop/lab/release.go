package lab

import (
	"testing"

	"github.com/kscope/kscope/interop/tool"
)

// Newest is the newest release of Kafka that the tests use.
const Newest = "4.4.0"

// FurtherIfOld calls [tool.Further] unless a release is [Newest].
func FurtherIfOld(t testing.TB, release string) {
	t.Helper()
	if release != Newest {
		tool.Further(t)
	}
}
