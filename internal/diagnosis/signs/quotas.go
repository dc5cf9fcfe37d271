package signs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/check"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// QuotasFor returns the quotas that can apply to a client id, in the order in which brokers try them.
func QuotasFor(q *check.Pass, id string) []model.Quota {
	all := lists.Where(q.Quotas, func(v model.Quota) bool { return v.Client.Kind != model.NamedQuota || v.Client.Name == id })
	slices.SortStableFunc(all, func(a, b model.Quota) int {
		return cmp.Or(cmp.Compare(b.User.Kind, a.User.Kind), cmp.Compare(b.Client.Kind, a.Client.Kind))
	})
	if i := slices.IndexFunc(all, func(v model.Quota) bool { return v.User.Kind != model.NamedQuota }); i >= 0 {
		return all[:i+1]
	}
	return all
}

// QuotaEntity returns whose quota it is, in words and as arguments of kafka-configs.sh.
func QuotaEntity(v model.Quota) (text string, args []string) {
	var parts []string
	add := func(n model.QuotaName, noun, kind string) {
		switch n.Kind {
		case model.NamedQuota:
			parts, args = append(parts, noun+" "+words.Quoted(n.Name)), append(args, "--entity-type", kind, "--entity-name", n.Name)
		case model.DefaultQuota:
			parts, args = append(parts, "the default "+noun), append(args, "--entity-type", kind, "--entity-default")
		}
	}
	add(v.User, "user", "users")
	add(v.Client, "client id", "clients")
	return strings.Join(parts, " with "), args
}
