package forwarded_test

import (
	"slices"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/protocol/forwarded"
)

func TestCatalogHasAllAPIs(t *testing.T) {
	names := forwarded.APIs()
	if !slices.Contains(names, "DescribeQuorum") || slices.Contains(names, "Metadata") {
		t.Errorf("APIs() = %v", names)
	}
	for _, name := range names {
		if api, err := catalog.Builtin().APIByName(name, ""); err != nil || api.Name != name {
			t.Errorf("%s is not the newest name of an API: %v", name, err)
		}
	}
}
