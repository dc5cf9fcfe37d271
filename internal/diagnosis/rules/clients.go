package rules

import "github.com/kscope/kscope/internal/diagnosis/model"

// clients returns the clients for which a condition holds, without nodes.
func (q *inquiry) clients(holds func(*model.Client) bool) []*model.Client {
	return where(q.Clients(), func(c *model.Client) bool { return !c.IsNode && holds(c) })
}
