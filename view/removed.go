package view

import (
	"fmt"
	"slices"
	"sync"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
)

// builtin is shared by all pages, because a new catalog reads its index again.
var builtin = sync.OnceValue(catalog.Builtin)

// removal returns the sentences about a version of an API that the newest release no longer has, or "".
func removal(s *message.Spec) string {
	c := builtin()
	api, err := c.API(s.APIKey)
	if err != nil || !s.IsAPI() || !slices.Contains(api.Names, s.Schema.APIName()) {
		return ""
	}
	last, ok := api.Request.With(s.Version)
	if !ok || last.Last == c.Latest() {
		return ""
	}
	releases := c.Releases()
	next := releases[1+slices.IndexFunc(releases, func(r catalog.ReleaseInfo) bool { return r.Release == last.Last })].Release
	newest, ok := api.Request.At(c.Latest())
	if !ok {
		return fmt.Sprintf("This API was removed in Kafka %s. Kafka %s refuses all of its versions.", next, c.Latest())
	}
	return fmt.Sprintf("Version %d was removed in Kafka %s. Kafka %s refuses it, and has %s.", s.Version, next, c.Latest(), "v"+newest.Versions.String())
}
