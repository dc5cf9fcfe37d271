package signs

import (
	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/diagnosis/guarantees"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// GeneratedName matches a name with a random part or a time.
var GeneratedName = lazy.Compile(`[0-9a-f]{8}`)

var versionSuffix = lazy.Compile(`(?i)[._-](v\d+|new|blue|green)$`)

// FormerReading returns the reading of the group for which the client of a new group has last followed the partition, or nil.
func FormerReading(r *guarantees.Reading) (last *guarantees.Reading) {
	if !r.IsNew || r.Group == nil {
		return nil
	}
	for _, o := range r.Log.Readings() {
		hasEnded := (o.Client == r.Client || succeeds(r, o)) && o.Fetched().Before(r.Began.At)
		if hasEnded && (last == nil || o.Fetched().After(last.Fetched())) {
			last = o
		}
	}
	if last == nil || last.Commits.All == 0 || !last.WasPrompt {
		return nil // tools and jobs read what is there
	}
	return last
}

// HasOwnGroup reports whether a consumer seems to make up the id of its group.
func HasOwnGroup(r *guarantees.Reading) bool {
	return r.Group != nil && GeneratedName().MatchString(r.Group.Name)
}

// succeeds reports whether a group is another version of one whose members have just left, by its name.
func succeeds(r, old *guarantees.Reading) bool {
	if old.Group == nil || len(old.Group.Members()) > 0 || r.Began.At.Sub(old.Fetched()) > ChangeBefore {
		return false
	}
	return Unversioned(r.Group) == Unversioned(old.Group)
}

// Unversioned returns the name of a group without a suffix such as -v2.
func Unversioned(g *model.Group) string { return versionSuffix().ReplaceAllString(g.Name, "") }
