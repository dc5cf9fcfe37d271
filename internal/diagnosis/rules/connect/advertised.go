package connect

import (
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
)

// advertising returns advertised.listeners of a broker with another address for the listener that kscope uses, and the
// other listeners as they are. It is "" if the name of that listener is unknown, because a wrong one locks clients out.
func advertising(n *model.Node, addr string) string {
	return readvertised(n.Settings.Text("advertised.listeners"), n.Settings.Text("listeners"), n.Visit.Addr, addr)
}

func readvertised(advertised, listeners, from, to string) string {
	ending := "://" + from
	if advertised == "" { // the broker advertises its listeners then, with its own name for those without a host
		advertised, ending = listeners, from[max(strings.LastIndex(from, ":"), 0):]
	}
	entries := lists.Map(strings.Split(advertised, ","), strings.TrimSpace)
	i := slices.IndexFunc(entries, func(entry string) bool { return strings.HasSuffix(entry, ending) })
	if i < 0 {
		return ""
	}
	name, _, _ := strings.Cut(entries[i], "://")
	entries[i] = name + "://" + to
	return strings.Join(entries, ",")
}
