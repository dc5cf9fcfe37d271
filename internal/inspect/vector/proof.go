package vector

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// confirmed lists the versions of each message whose vectors were confirmed by the
// classes of a Kafka release: they convert the bytes to the JSON and back.
//
//	FetchResponse 4-18 4.4.0
//
// The file is written by an interop test that runs these classes.
//
//go:embed confirmed.txt
var confirmed string

// proofs has the rows of confirmed for each message.
type proofs map[string][]proof

type proof struct {
	versions schema.Versions
	patch    string // full version of the release, such as 4.4.0
	release  catalog.Release
}

func readProofs(c *catalog.Catalog) (proofs, error) {
	all := proofs{}
	for line := range strings.Lines(confirmed) {
		words := strings.Fields(line)
		if len(words) != 3 {
			return nil, fmt.Errorf("confirmed.txt: expected message, versions and release, found %q", strings.TrimSpace(line))
		}
		versions, err := schema.ParseVersions(words[1])
		if err != nil {
			return nil, fmt.Errorf("confirmed.txt: %w", err)
		}
		release, err := c.ParseRelease(words[2])
		if err != nil {
			return nil, fmt.Errorf("confirmed.txt: %w", err)
		}
		all[words[0]] = append(all[words[0]], proof{versions, words[2], release})
	}
	return all, nil
}

// of returns the release that confirmed a message version, or "". Only the newest layout
// of each version was confirmed.
func (p proofs) of(s *message.Spec) string {
	for _, row := range p[s.Name] {
		if row.versions.Has(s.Version) && s.Edition.Has(row.release) {
			return row.patch
		}
	}
	return ""
}
