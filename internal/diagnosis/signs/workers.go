package signs

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// Workers is a cluster of Connect.
type Workers struct {
	Group *model.Group       // nil if the traffic lacks it
	Jobs  []*model.JobStatus // in their order; none if the traffic lacks the status topic
	// Topic is that one, and name that of the group, also after its workers have stopped during a watch.
	Topic, Name string
}

// ConnectClusters are the status topics and the groups of workers. Both belong together if a status names a member.
var ConnectClusters = check.NewSign(func(q *check.Pass) (all []Workers) {
	groups := lists.Where(q.Groups(), func(g *model.Group) bool { return g.Type == model.ConnectType })
	byWorker, linked := map[string]*model.Group{}, map[*model.Group]bool{}
	for _, g := range groups {
		for _, m := range Members(g) {
			byWorker[WorkerID(m)] = g
		}
	}
	for _, t := range lists.Where(q.Topics(), func(t *model.Topic) bool { return len(t.Jobs) > 0 }) {
		w := Workers{Jobs: slices.SortedStableFunc(maps.Values(t.Jobs), func(a, b *model.JobStatus) int {
			return a.Compare(b.Job)
		})}
		for _, s := range w.Jobs {
			w.Group = cmp.Or(w.Group, byWorker[s.Worker])
		}
		w.Topic = t.Name
		if w.Group != nil {
			w.Name = w.Group.Name
		} else if q.Workers[t.Name] != "" {
			w.Name = q.Workers[t.Name]
			w.Group = q.Group(w.Name)
		}
		all, linked[w.Group] = append(all, w), true
	}
	alone := lists.Where(groups, func(g *model.Group) bool { return !linked[g] })
	return append(all, lists.Map(alone, func(g *model.Group) Workers { return Workers{Group: g, Name: g.Name} })...)
})

// restURL returns the URL of the REST API of a worker without its last slash, or "".
func restURL(m *model.Member) string {
	if m.Worker == nil || !strings.HasPrefix(m.Worker.URL, "http") {
		return ""
	}
	return strings.TrimSuffix(m.Worker.URL, "/")
}

// WorkerID returns the name of a worker in statuses. That of MirrorMaker without a REST API is its client id.
func WorkerID(m *model.Member) string {
	_, addr, _ := strings.Cut(restURL(m), "://")
	return cmp.Or(addr, m.Name())
}

// Running returns the workers that have an assignment.
func (w Workers) Running() []*model.Member {
	if w.Group == nil {
		return nil
	}
	return lists.Where(w.Group.Members(), func(m *model.Member) bool { return m.Worker != nil && m.Worker.Jobs.Known() })
}

// API returns the URL of a connector at a worker, or "" if none is known to have a REST API.
func (w Workers) API(connector string) string {
	if base := w.URL(); base != "" {
		return base + "/connectors/" + url.PathEscape(connector)
	}
	return ""
}

// URL returns the URL of the REST API of a worker, or "".
func (w Workers) URL() string {
	if w.Group == nil {
		return ""
	}
	for _, m := range slices.Backward(slices.Concat(w.Group.Former, w.Group.Members())) { // those that have stayed longest
		if base := restURL(m); base != "" {
			return base
		}
	}
	return ""
}

// TaskClients are the clients of tasks by the names of these. A producer takes precedence, since its errors
// can be the cause of a failure.
var TaskClients = check.NewSign(func(q *check.Pass) map[string]*model.Client {
	all := map[string]*model.Client{}
	for _, prefix := range []string{"connector-consumer-", "connector-producer-"} {
		for _, c := range q.Clients() {
			if name, ok := strings.CutPrefix(c.ID, prefix); ok {
				all[name] = c
			}
		}
	}
	return all
})

// ConcernsSelection reports whether the failure of a connector can explain a problem of the groups and topics that the
// user has named: it runs in such a group, or writes or reads such a topic.
func (w Workers) ConcernsSelection(q *check.Pass, connector string) bool {
	named, sink := q.Summary.Groups, q.Group("connect-"+connector)
	if len(named) == 0 && q.Summary.Related == nil {
		return true // there are no such names
	}
	if slices.Contains(named, w.Name) || slices.Contains(named, "connect-"+connector) {
		return true
	}
	if sink != nil && len(named) > 0 {
		return false // it is only another consumer
	}
	readsSelection := func(u *model.Cursor) bool { return u.Group == sink && q.Covers(u.Partition.Topic) }
	if sink != nil && slices.ContainsFunc(q.Cursors(), readsSelection) {
		return true
	}
	return slices.ContainsFunc(w.Jobs, func(s *model.JobStatus) bool {
		return s.Connector == connector && slices.ContainsFunc(s.Topics, q.Covers)
	})
}
