package topic

import (
	"context"

	"github.com/kscope/kscope/internal/node/reach"
)

// Target is what a producer needs to know about a topic.
type Target struct {
	Partitions int
	Settings   map[string]string // empty if the user may not see them
	// Route returns the address to connect to for an advertised one. It is safe for concurrent use.
	Route func(addr string) (string, error)
	// Handshake is the newest version of ApiVersions that the cluster takes, or -1.
	Handshake int16
}

// Target describes a topic that exists.
func (c *Cluster) Target(ctx context.Context, name string) (*Target, error) {
	if err := c.begin(ctx, name); err != nil {
		return nil, err
	}
	t, err := c.find(ctx, name, "Write")
	if err != nil {
		return nil, err
	}
	session := c.Session()
	route := func(addr string) (string, error) { return session.Route(context.WithoutCancel(ctx), addr) }
	for _, p := range t.partitions {
		if b := c.brokers[p.leader]; b != nil && err == nil {
			_, err = route(b.addr)
		}
	}
	return &Target{len(t.partitions), c.settings(ctx, name), route, c.session.Version("ApiVersions", from(0))}, err
}

func (c *Cluster) settings(ctx context.Context, name string) map[string]string {
	const api, topicResource = "DescribeConfigs", 2
	resource := object{"resourceType": topicResource, "resourceName": name, "configurationKeys": nil}
	r, err := c.ask(ctx, reach.Any, api, object{"resources": []any{resource}})
	if err != nil {
		return nil
	}
	all := map[string]string{}
	for setting := range r.Get("Results").Index(0).Get("Configs").Elements() {
		all[setting.Get("Name").Text()] = setting.Get("Value").Text()
	}
	return all
}
