package groupreplay

import (
	"cmp"
	"maps"
)

// vacancies returns the times in which the group is known to have had no members. The last one can go on.
func (r *Replay) vacancies() (all []span) {
	members := maps.Clone(r.members)
	var since int64
	for i := range r.Changes {
		c := &r.Changes[i]
		apply(c, members)
		onlyStores := c.Whole && c.Type == ""
		if len(members) == 0 && !onlyStores {
			since = cmp.Or(since, max(c.At, r.Complete))
		} else if since != 0 {
			all = append(all, span{since, c.At - 1})
			since = 0
		}
	}
	if since != 0 {
		all = append(all, span{since, r.history.to})
	}
	return all
}
