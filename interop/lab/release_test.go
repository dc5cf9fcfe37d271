package lab_test

import (
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/interop/lab"
)

func TestNewest(t *testing.T) {
	releases := catalog.Builtin().Releases()
	if want := releases[len(releases)-1].Patch; lab.Newest != want {
		t.Errorf("lab.Newest is %s, but the catalog ends with %s", lab.Newest, want)
	}
}
