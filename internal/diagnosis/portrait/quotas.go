package portrait

import (
	"slices"
	"strconv"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/signs"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

// addQuotas adds the quotas that can apply to the members of the groups, or else to the writers of the topics. The principals are
// those that ACLs allow. Without any, each user can be the one of the application.
func (t *sheet) addQuotas(principals []string) {
	key := "consumer_byte_rate"
	var all []model.Quota
	for _, m := range lists.Flat(t.Groups, (*model.Group).Members) {
		all = lists.AppendNew(all, signs.QuotasFor(t.q, m.Client.ID)...)
	}
	if t.Groups == nil {
		key, all = "producer_byte_rate", t.q.WriteQuotas
	}
	all = lists.Where(all, func(v model.Quota) bool {
		isForAll := v.User.Kind != model.NamedQuota || principals == nil || slices.Contains(principals, "User:*")
		return isForAll || slices.Contains(principals, "User:"+v.User.Name)
	})
	if all == nil {
		return
	}
	texts := lists.Map(all, func(v model.Quota) string {
		entity, _ := signs.QuotaEntity(v)
		return entity + " to " + key + "=" + strconv.FormatFloat(v.Rate, 'f', -1, 64)
	})
	t.add(Config, weightIf(!t.Onset.IsZero(), Odd), "A quota limits %s", words.Some(texts))
}
