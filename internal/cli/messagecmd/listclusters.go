package messagecmd

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/kscope/kscope/internal/cli/env"
)

// listClusters prints the named clusters. A file with an error does not hide the others.
func (a *app) listClusters(output string) error {
	all, err := env.Clusters()
	if err != nil {
		return err
	}
	folder, _ := env.ClusterFolder() // it was just read
	pattern := filepath.Join(folder, "NAME.properties")
	if len(all) == 0 {
		a.Note("no cluster has a name; save the configs of a client, with bootstrap.servers, as %s", pattern)
		return nil
	}
	r := &env.RowSet{Columns: env.Columns("CLUSTER", "name", "DEFAULT", "default", "ADDRESSES", "addresses",
		"PROTOCOL", "protocol", "SASL", "mechanism", "REGISTRY", "registry")}
	var damage error
	for _, c := range all {
		s, err := c.Summary()
		if err != nil {
			a.Tell("kscope: " + err.Error())
			s, damage = env.ClusterSummary{}, env.ErrDamage
		}
		isDefault := c.Name == os.Getenv(env.ClusterVariable)
		r.Add(c.Name, isDefault, orNull(s.Addresses), orNull(s.Protocol), orNull(s.Mechanism), orNull(s.Registry))
	}
	defer a.Note("the configs are in %s", pattern)
	return cmp.Or(a.writeRows(r, output), damage)
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}
