package stats_test

import (
	"testing"

	"github.com/kscope/kscope/stats"
)

// TestFieldMembers uses the result of Fields as other modules can. Its type is internal, so that
// apidiff does not look into it.
func TestFieldMembers(t *testing.T) {
	for _, f := range stats.Fields() {
		if f.Name == "topics" && f.Singular() == "topic" && f.Type == "texts" && f.About != "" {
			return
		}
	}
	t.Errorf("no field topics in %+v", stats.Fields())
}
